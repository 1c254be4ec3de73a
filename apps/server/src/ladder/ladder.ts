/** The parts of one member's automation: the policy, the leader's executor, an operator's commands, the version. */

import type { CurrentPolicy } from './current-policy.js';
import { Departures } from './departures.js';
import { type ExecutorDeps, LadderExecutor } from './executor.js';
import { MemberCommands } from './member-commands.js';
import { PolicyChanges } from './policy-changes.js';
import { RolloutAnswers } from './rollout-answers.js';
import { handOverWhenSlow } from './slow-handover.js';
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

export function assembleLadder(deps: ExecutorDeps): Ladder {
  const { member, policy, replicaSet } = deps;
  const executor = new LadderExecutor(deps);
  handOverWhenSlow(member, executor, policy);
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
