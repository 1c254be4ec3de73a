/**
 * The requests that members leave. They are replicated, so that a new leader goes on with them. A request expires at
 * its deadline, or when the process that it was made for exits: a member that has restarted stays.
 */

import { checkLeave, type HoldReason, type Plan } from '@understudy/membership';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import type { LeaveMark } from '../records/ladder-requests.js';
import { formatId } from '../records/member-id.js';
import { unknownMember } from '../runtime/errors.js';
import { repeat } from '../runtime/repeat.js';
import { hasLeft } from '../tables/has-left.js';
import type { CurrentPolicy } from './current-policy.js';
import type { LadderExecutor } from './executor.js';
import { isInForce } from './leave-mark.js';
import { RefusedChange } from './member-commands.js';

/** A removed member waits until one that stays confirms its removal. That takes up to so many election timeouts. */
const CONFIRMATION_TIMEOUTS = 3;

export interface LeaveRequest extends Pick<LeaveMark, 'stops'> {
  readonly id: number;
  readonly timeoutMs: number;
}

export class Departures<Call extends TimeLimit = TimeLimit> {
  readonly stop: () => void;
  readonly #member: LocalMember;
  readonly #policy: CurrentPolicy;
  readonly #executor: Pick<LadderExecutor, 'view' | 'plan'>;
  /** The time of the last removal, on the clock of `performance.now()`. */
  #removalAtMs = Number.NEGATIVE_INFINITY;

  constructor(member: LocalMember, policy: CurrentPolicy, executor: Pick<LadderExecutor, 'view' | 'plan'>) {
    this.#member = member;
    this.#policy = policy;
    this.#executor = executor;
    this.stop = repeat(member, member.config.electionTimeoutMs, () => this.#clearExpired());
    let members = member.state.members.list().length;
    member.state.on('members', () => {
      const before = members;
      members = member.state.members.list().length;
      if (members < before) this.#removalAtMs = performance.now();
    });
  }

  /** Runs on the leader. Resolves with what the member waits for; with null if it has left. Throws RefusedChange. */
  async leave({ id, timeoutMs, stops }: LeaveRequest, call: Call): Promise<string | null> {
    const { state, config } = this.#member;
    if (hasLeft(id, state)) return null;
    const record = state.members.get(id);
    if (record === undefined) throw this.#member.convertError(unknownMember(formatId(id)));
    const known = state.ladder.leaveOf(id);
    const check = checkLeave(this.#executor.view(), id, this.#policy.policy, performance.now());
    if (!check.ok) {
      const isNeeded = performance.now() - this.#removalAtMs < CONFIRMATION_TIMEOUTS * config.electionTimeoutMs;
      if (isNeeded && stops) return 'it is the last voter, and confirms to the others that they have left';
      if (known !== undefined) await this.#set(id, null, call);
      throw new RefusedChange(check.reason, check.text);
    }
    const sinceMs = Date.now();
    if (known === undefined || !isInForce(known, record, sinceMs) || (stops && !known.stops)) {
      const bootCount = record.life?.bootCount ?? 1;
      await this.#set(id, { bootCount, sinceMs, untilMs: sinceMs + timeoutMs, stops }, call);
    }
    return hasLeft(id, state) ? null : waitOf(this.#executor.plan(), id);
  }

  async #set(id: number, mark: LeaveMark | null, call?: Call): Promise<void> {
    await this.#member.changeTable('setLeave', { id, mark }, call);
  }

  /** Clears expired requests by the leader's clock, so that all members agree on whether a removal was asked for. */
  #clearExpired(): void {
    const { node, state, logger } = this.#member;
    if (!node.isLeader) return;
    for (const record of state.members.list()) {
      const mark = state.ladder.leaveOf(record.id);
      if (mark === undefined || isInForce(mark, record, Date.now())) continue;
      this.#set(record.id, null).catch((err: unknown) => logger.debug({ err }, 'a request to leave was not cleared'));
    }
  }
}

const GLOBAL_HOLDS: readonly HoldReason[] = [
  'paused',
  'leadership-unconfirmed',
  'nothing-committed',
  'config-in-flight',
];

/** What stops the whole plan, or else what holds this member, or else what the leader does next. */
function waitOf({ holds, actions }: Plan, id: number): string {
  const general = holds.find(({ reason }) => GLOBAL_HOLDS.includes(reason));
  const own = holds.filter(({ memberId }) => memberId === id).map(({ text }) => text);
  return general?.text ?? (own.join('; ') || `the leader is about to ${actions.at(-1)?.text ?? 'remove it'}`);
}
