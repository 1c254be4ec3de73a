/** One member's part in the automation of membership: the policy, the leader's executor, and an operator's commands. */

import type { TimeLimit } from '../member/local-member.js';
import type { CurrentPolicy } from './current-policy.js';
import { Departures } from './departures.js';
import { type ExecutorDeps, LadderExecutor, type MachineInspector } from './executor.js';
import { MemberCommands } from './member-commands.js';
import { PolicyChanges } from './policy-changes.js';
import { handOverWhenSlow } from './slow-handover.js';

export interface Automation<Call extends TimeLimit = TimeLimit, Inspector extends MachineInspector = MachineInspector> {
  readonly policy: CurrentPolicy;
  readonly changes: PolicyChanges<Call>;
  readonly executor: LadderExecutor<Inspector>;
  readonly commands: MemberCommands<Call>;
  readonly departures: Departures<Call>;
}

/** The caller stops `executor` and `departures`. */
export function startAutomation<Inspector extends MachineInspector>(
  deps: ExecutorDeps<Inspector>,
): Automation<TimeLimit, Inspector> {
  const { member, policy, replicaSet } = deps;
  const executor = new LadderExecutor(deps);
  handOverWhenSlow(member, executor, policy);
  return {
    policy,
    changes: new PolicyChanges(member, policy, replicaSet),
    executor,
    commands: new MemberCommands({ member, policy, executor }),
    departures: new Departures(member, policy, executor),
  };
}
