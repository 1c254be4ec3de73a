/** The leader's answers to machines that have just started, and ask whether a rollout may go on. */

import { type Automation, answeredWithin } from '@understudy/cluster/internal/ladder';
import type { TimeLimit } from '@understudy/cluster/internal/machine';
import { type ClusterView, checkRollout } from '@understudy/membership';
import type { Member } from '../member/member.js';
import type { Inspector } from './inspection/inspector.js';

type Executor = Pick<Automation<TimeLimit, Inspector>['executor'], 'view' | 'inspector'>;

/** A member that has not asked for so long is taken to be ready. Longer than the usual interval of probes. */
const WAITING_MS = 30_000;
/** A voter that has missed more heartbeats than this may just have stopped. */
const MISSED_HEARTBEATS = 2;

export class RolloutAnswers {
  readonly #member: Member;
  readonly #policy: Automation['policy'];
  readonly #executor: Executor;
  /** When each member was last told to wait, on the clock of `performance.now()`. */
  readonly #heldAtMs = new Map<number, number>();

  constructor(member: Member, policy: Automation['policy'], executor: Executor) {
    this.#member = member;
    this.#policy = policy;
    this.#executor = executor;
  }

  /** Why it must wait; null if it need not. `memberId` is 0 for a standby. */
  answer(memberId: number, unconnectedIds: readonly number[]): string | null {
    const { node, state } = this.#member;
    if (!node.isLeader) return 'the leader is changing';
    const nowMs = performance.now();
    for (const [id, atMs] of this.#heldAtMs)
      if (id === memberId || nowMs - atMs > WAITING_MS) this.#heldAtMs.delete(id);
    const question = { memberId, unconnectedIds, waitingIds: [...this.#heldAtMs.keys()] };
    const check = checkRollout(this.#strictView(), question, this.#policy.policy, nowMs);
    if (check.ok) return null;
    if (state.members.get(memberId) !== undefined) this.#heldAtMs.set(memberId, nowMs);
    return check.text;
  }

  /** The same for a standby that names its registration. */
  answerStandby(registrationId: number): string | null {
    if (!this.#member.node.isLeader) return 'the leader is changing';
    const view = this.#strictView();
    const check = checkRollout(
      view,
      { memberId: 0, registrationId, waitingIds: [] },
      this.#policy.policy,
      performance.now(),
    );
    if (check.ok) return null;
    const standby = view.standbys.find((one) => one.registrationId === registrationId);
    if (standby !== undefined) this.#executor.inspector?.hurry(view, standby);
    return check.text;
  }

  /** A machine that is told to wait asks again, so a doubt costs little. */
  #strictView(): ClusterView {
    const { node, config } = this.#member;
    return answeredWithin(this.#executor.view(), node, MISSED_HEARTBEATS * config.heartbeatIntervalMs);
  }
}
