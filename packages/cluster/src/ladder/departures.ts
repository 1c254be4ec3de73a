/**
 * The requests that members leave. They are replicated, so that a new leader goes on with them. A request expires at
 * its deadline, or when the process that it was made for exits: a member that has restarted stays. An operator may also
 * withdraw it.
 */

import { type CheckResult, checkLeave, type HoldReason, type Plan } from '@understudy/membership';
import { RaftNodeError } from '@understudy/raft-node';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';
import type { LeaveMark } from '../records/ladder-requests.js';
import { formatId } from '../records/member-id.js';
import { unknownMember } from '../runtime/errors.js';
import { repeat } from '../runtime/repeat.js';
import { hasLeft } from '../tables/has-left.js';
import type { CommandQueue } from './command-queue.js';
import type { CurrentPolicy } from './current-policy.js';
import type { LadderExecutor } from './executor.js';
import { isInForce } from './leave-mark.js';
import { RefusedChange } from './member-commands.js';
import { RollCall } from './roll-call.js';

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
  readonly #queue: Pick<CommandQueue, 'run'>;
  /** New requests that wait for their roll call, and are not replicated yet. */
  readonly #pending = new Set<{ readonly id: number; isCancelled: boolean }>();
  /** The time of the last removal, on the clock of `performance.now()`. */
  #removalAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    member: LocalMember,
    policy: CurrentPolicy,
    executor: Pick<LadderExecutor, 'view' | 'plan'>,
    queue: Pick<CommandQueue, 'run'>,
  ) {
    this.#member = member;
    this.#policy = policy;
    this.#executor = executor;
    this.#queue = queue;
    this.stop = repeat(member, member.config.electionTimeoutMs, () => this.#clearExpired());
    let members = member.state.members.list().length;
    member.state.on('members', () => {
      const before = members;
      members = member.state.members.list().length;
      if (members < before) this.#removalAtMs = performance.now();
    });
  }

  /** Runs on the leader. Resolves with what the member waits for; with null if it has left. Throws RefusedChange. */
  async leave(request: LeaveRequest, call: Call): Promise<string | null> {
    const { id, timeoutMs, stops } = request;
    const { state, config } = this.#member;
    const isNew = !stops && this.#markInForce(id) === undefined;
    const rollCall = isNew && state.confState.voters.includes(id) ? await this.#callRoll(id) : null;
    if (hasLeft(id, state)) return null;
    const record = state.members.get(id);
    if (record === undefined) throw this.#member.convertError(unknownMember(formatId(id)));
    // A request that was accepted waits for voters that fail later, as one of a machine that stops does.
    const check = this.#check(id, !isNew, rollCall);
    if (!check.ok) {
      const isNeeded = performance.now() - this.#removalAtMs < CONFIRMATION_TIMEOUTS * config.electionTimeoutMs;
      if (isNeeded && stops) return 'it is the last voter, and confirms to the others that they have left';
      if (state.ladder.leaveOf(id) !== undefined) await this.#set(id, null, call);
      throw new RefusedChange(check.reason, check.text);
    }
    const known = this.#markInForce(id);
    if (known === undefined || (stops && !known.stops)) {
      const [sinceMs, bootCount] = [Date.now(), record.life?.bootCount ?? 1];
      await this.#set(id, { bootCount, sinceMs, untilMs: sinceMs + timeoutMs, stops }, call);
    }
    return hasLeft(id, state) ? null : waitOf(this.#executor.plan(), id);
  }

  /** The member stays, and no request is in force: it has expired or was withdrawn, or there never was one. */
  isStaying(id: number): boolean {
    return !hasLeft(id, this.#member.state) && this.#markInForce(id) === undefined;
  }

  /**
   * Withdraws the request, if there is one. Resolves with false if that is too late, since the member has left. Throws
   * RefusedChange if its machine is stopping.
   */
  async cancel(id: number, call: Call): Promise<boolean> {
    const { state } = this.#member;
    for (const pending of this.#pending) if (pending.id === id) pending.isCancelled = true;
    // The queue applies a removal that is under way, and lets the automation propose no other.
    return this.#queue.run(call, async () => {
      if (hasLeft(id, state)) return false;
      if (state.members.get(id) === undefined) throw this.#member.convertError(unknownMember(formatId(id)));
      const { voters, learners, learnersNext } = state.confState;
      if (![...voters, ...learners, ...learnersNext].includes(id)) return false;
      if (this.#markInForce(id)?.stops)
        throw new RefusedChange('stopping', `${nameById(state, id)} leaves because its own process is stopping`);
      if (state.ladder.leaveOf(id) !== undefined) await this.#set(id, null, call);
      return true;
    });
  }

  /** Resolves as soon as the answers show that the voter can be spared, or when the missing ones are overdue. */
  async #callRoll(id: number): Promise<RollCall> {
    const rollCall = new RollCall(this.#member);
    const pending = { id, isCancelled: false };
    this.#pending.add(pending);
    await rollCall.until(() => !this.#mayWait(id, rollCall)).finally(() => this.#pending.delete(pending));
    if (!rollCall.isValid)
      throw this.#member.convertError(new RaftNodeError('not-leader', 'this member no longer leads'));
    if (pending.isCancelled) throw new RefusedChange('withdrawn', 'the request to leave was withdrawn');
    return rollCall;
  }

  /** Whether more answers could turn a refusal into an acceptance. */
  #mayWait(id: number, rollCall: RollCall): boolean {
    const check = this.#check(id, false, rollCall);
    return !check.ok && check.reason === 'needed';
  }

  #check(id: number, waits: boolean, rollCall: RollCall | null): CheckResult {
    const view = this.#executor.view();
    return checkLeave(rollCall?.applyTo(view, id) ?? view, id, this.#policy.policy, performance.now(), waits);
  }

  #markInForce(id: number): LeaveMark | undefined {
    const { ladder, members } = this.#member.state;
    const [mark, record] = [ladder.leaveOf(id), members.get(id)];
    return mark !== undefined && record !== undefined && isInForce(mark, record, Date.now()) ? mark : undefined;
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
  const next = actions.at(-1);
  return (
    general?.text ??
    (own.join('; ') ||
      (next === undefined ? 'the leader has planned no step yet' : `the leader is about to ${next.text}`))
  );
}
