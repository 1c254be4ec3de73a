/** The parts of one member's automation: the policy, the leader's executor, an operator's commands, the version. */
import type { Member } from '../member/member.js';
import type { LadderMetrics } from '../telemetry/ladder-metrics.js';
import { CurrentPolicy } from './current-policy.js';
import { Departures } from './departures.js';
import { LadderExecutor } from './executor.js';
import { MemberCommands } from './member-commands.js';
import { PolicyChanges } from './policy-changes.js';
import type { ReplicaSet } from './replica-set.js';
import { RolloutAnswers } from './rollout-answers.js';
import type { StandbyRegistry } from './standbys/standby-registry.js';
import { VersionRaiser } from './version-raiser.js';

export interface Ladder {
  readonly policy: CurrentPolicy;
  readonly changes: PolicyChanges;
  readonly executor: LadderExecutor;
  readonly commands: MemberCommands;
  readonly departures: Departures;
  readonly rollout: RolloutAnswers;
  readonly version: VersionRaiser;
}

/** Throws ConfigError if the flags have an invalid policy. */
export function openLadder(
  member: Member,
  standbys: StandbyRegistry,
  metrics: LadderMetrics,
  replicaSet?: ReplicaSet,
): Ladder {
  const policy = new CurrentPolicy(member);
  const executor = new LadderExecutor({ member, policy, standbys, metrics, replicaSet });
  return {
    policy,
    changes: new PolicyChanges(member, policy, replicaSet),
    executor,
    commands: new MemberCommands({ member, policy, executor }),
    departures: new Departures(member, policy, executor),
    rollout: new RolloutAnswers(member, policy, executor),
    version: new VersionRaiser(member),
  };
}
