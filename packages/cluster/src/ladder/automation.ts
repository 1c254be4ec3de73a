/** One member's part in the automation of membership: the policy, the leader's executor, and an operator's commands. */

import { pickTransferTarget } from '@understudy/membership';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';
import { CommandQueue } from './command-queue.js';
import type { CurrentPolicy } from './current-policy.js';
import { Departures } from './departures.js';
import { type ExecutorDeps, LadderExecutor, type MachineInspector } from './executor.js';
import { MemberCommands } from './member-commands.js';
import { PolicyChanges } from './policy-changes.js';
import { type SlowFinding, SlowLeader } from './slow-leader.js';
import { VersionRaiser } from './version-raiser.js';

export interface Automation<Call extends TimeLimit = TimeLimit, Inspector extends MachineInspector = MachineInspector> {
  readonly policy: CurrentPolicy;
  readonly changes: PolicyChanges<Call>;
  readonly executor: LadderExecutor<Inspector>;
  readonly commands: MemberCommands<Call>;
  readonly departures: Departures<Call>;
  readonly version: VersionRaiser;
}

/** The caller stops `executor`, `departures` and `version`. */
export function startAutomation<Inspector extends MachineInspector>(
  deps: ExecutorDeps<Inspector>,
): Automation<TimeLimit, Inspector> {
  const { member, policy, replicaSet } = deps;
  const executor = new LadderExecutor(deps);
  const queue = new CommandQueue(member, executor);
  handOverWhenSlow(member, executor, policy);
  return {
    policy,
    changes: new PolicyChanges(member, policy, queue, replicaSet),
    executor,
    commands: new MemberCommands({ member, policy, executor, queue }),
    departures: new Departures(member, policy, executor, queue),
    version: new VersionRaiser(member),
  };
}

/** Hands leadership over when `SlowLeader` says so, and records why. */
function handOverWhenSlow(member: LocalMember, executor: LadderExecutor, policy: CurrentPolicy): void {
  const { node, config, state } = member;
  const slowLeader = new SlowLeader(config.electionTimeoutMs);

  async function handOver({ behindMs, fasterIds }: SlowFinding): Promise<void> {
    const view = executor.view();
    const excluded = view.members.filter(({ id, draining, leaving }) => !fasterIds.includes(id) || draining || leaving);
    const target = pickTransferTarget(
      view,
      excluded.map(({ id }) => id),
    );
    if (!target.ok) return;
    const cause = `the disk of ${config.name} stores entries ${behindMs} ms after a quorum of its followers`;
    const text = `transfer leadership to ${nameById(state, target.id)}: ${cause}`;
    const decision = {
      timeMs: Date.now(),
      term: view.term,
      type: 'transfer-leadership',
      text,
      configIndex: 0,
    } as const;
    try {
      await node.transferLeadership(target.id);
      executor.decisions.add({ ...decision, outcome: 'done', detail: '' });
    } catch (error) {
      executor.decisions.add({ ...decision, outcome: 'failed', detail: (error as Error).message });
    }
  }

  node.on('tick', () => {
    if (!node.isLeader) {
      if (node.leader !== 0) slowLeader.follows(node.leader, performance.now());
      return;
    }
    const finding = slowLeader.observe(node.status(), performance.now());
    if (finding === null || policy.policy.paused) return;
    handOver(finding).catch((error: unknown) => member.logger.error({ err: error }, 'could not hand over leadership'));
  });
}
