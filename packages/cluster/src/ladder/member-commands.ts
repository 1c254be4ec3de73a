/**
 * An operator's commands on members, which the leader carries out. The checks of `membership` are applied to its
 * present view, and then the change is proposed. The services translate refusals. If another change is under way, or a
 * leader has just been elected, the command waits and is checked again.
 */

import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import {
  type CheckOptions,
  type CheckResult,
  type ClusterView,
  checkAddMember,
  checkDrain,
  checkDrainCancel,
  checkPromote,
  checkRemoveMember,
  checkReplace,
  checkReplaceByStandby,
  checkTransfer,
  checkUpdate,
  type MemberRole,
  pickTransferTarget,
  type RefusalReason,
} from '@understudy/membership';
import { type SizingCommand, sizeAfter } from '@understudy/membership/internal';
import { RaftNodeError } from '@understudy/raft-node';
import { withTimeout } from '@understudy/waiting';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { formatId } from '../records/member-id.js';
import type { MemberRecord } from '../records/member-record.js';
import { unknownMember } from '../runtime/errors.js';
import type { CurrentPolicy } from './current-policy.js';
import { setActiveSize } from './execute-action.js';
import type { LadderExecutor } from './executor.js';
import { type NewMember, type OperatorCommand, operatorChange } from './operator-change.js';
import { SYSTEM_ID_AND_CLOCK, unusedId } from './planned-change.js';

/** How long a command waits for a change that is under way, unless its caller has less time. */
const WAIT_MS = 5000;

/** A check refused the command. */
export class RefusedChange extends Error {
  override readonly name = 'RefusedChange';
  readonly reason: RefusalReason;

  constructor(reason: RefusalReason, text: string) {
    super(text);
    this.reason = reason;
  }
}

export interface MemberCommandsDeps {
  readonly member: LocalMember;
  readonly policy: CurrentPolicy;
  readonly executor: Pick<LadderExecutor, 'view' | 'suspendDuring' | 'decisions'>;
}

export class MemberCommands<Call extends TimeLimit = TimeLimit> {
  readonly #deps: MemberCommandsDeps;
  readonly #options: CheckOptions;

  constructor(deps: MemberCommandsDeps) {
    this.#deps = deps;
    this.#options = { strict: deps.member.config.strictReconfigCheck };
  }

  /** The id of the new member. */
  async add(given: NewMember, call: Call): Promise<number> {
    const { member, policy } = this.#deps;
    const id = unusedId(member.state.members, SYSTEM_ID_AND_CLOCK);
    await this.#attempt(call, async () => {
      const { role, peerUrls, replaces = 0 } = given;
      this.#validate((view) =>
        replaces === 0
          ? checkAddMember(view, { id, role, peerUrls }, policy.policy, this.#options)
          : checkReplace(view, { id, peerUrls, replaces }, policy.policy),
      );
      await this.#change({ ...given, type: 'add', id, addedAtMs: Date.now() }, call);
    });
    return id;
  }

  remove(id: number, call: Call): Promise<void> {
    return this.#attempt(call, async () => {
      this.#requireMember(id);
      this.#validate((view) => checkRemoveMember(view, id, this.#options));
      if (id === this.#deps.member.id) await this.#handOver();
      await this.#withSize('remove', id, () => this.#change({ type: 'remove', id }, call));
    });
  }

  update(id: number, peerUrls: readonly string[], call: Call): Promise<void> {
    return this.#attempt(call, async () => {
      this.#requireMember(id);
      this.#validate((view) => checkUpdate(view, id, peerUrls));
      await this.#change({ type: 'update', id, peerUrls }, call);
    });
  }

  promote(id: number, call: Call): Promise<void> {
    return this.#attempt(call, async () => {
      const { policy } = this.#deps;
      this.#requireMember(id);
      this.#validate((view) => checkPromote(view, id, policy.policy, this.#options));
      await this.#change({ type: 'promote', id }, call);
    });
  }

  /** The voter stays as a learner that only a command promotes. */
  demote(id: number, call: Call): Promise<void> {
    return this.#attempt(call, async () => {
      this.#requireMember(id);
      // Demoting a voter removes a vote, exactly as removing the voter does.
      this.#validate((view) => checkRemoveMember(view, id, this.#options));
      if (id === this.#deps.member.id) await this.#handOver();
      await this.#withSize('remove', id, () => this.#change({ type: 'demote', id }, call));
    });
  }

  /** Adds a learner that replaces a voter: it is promoted when it is in sync, and then the voter is removed. */
  replace(id: number, given: Pick<MemberRecord, 'peerUrls' | 'zone' | 'addedAs'>, call: Call): Promise<number> {
    this.#requireMember(id);
    return this.add({ role: 'join', ...given, replaces: id }, call);
  }

  /** Replaces a voter by a standby or by an existing learner. */
  async replaceByStandby(id: number, call: Call): Promise<void> {
    this.#requireMember(id);
    this.#validate((view) => checkReplaceByStandby(view, id, this.#deps.policy.policy));
    this.#validate((view) => checkDrain(view, id, this.#deps.policy.policy));
    await this.#markDraining(id, true, call);
  }

  /** Marks a member to be replaced and removed automatically, or removes the mark. */
  async drain(id: number, draining: boolean, call: Call): Promise<void> {
    const { policy } = this.#deps;
    this.#requireMember(id);
    this.#validate((view) => (draining ? checkDrain(view, id, policy.policy) : checkDrainCancel(view, id)));
    await this.#withSize(draining ? 'drain' : 'cancel-drain', id, () => this.#markDraining(id, draining, call));
  }

  /** Rejects if leadership must not go to this voter. A link of a voter that has just started gets time to come up. */
  async validateTransfer(id: number): Promise<void> {
    const { member, executor } = this.#deps;
    if (!this.#options.strict || checkTransfer(executor.view(), id).ok) return;
    await setTimeout(member.config.electionTimeoutMs);
    if (!member.node.isLeader) throw this.#notLeader();
    this.#validate((view) => checkTransfer(view, id));
  }

  roleOf(id: number): MemberRole | undefined {
    return this.#deps.executor.view().members.find((member) => member.id === id)?.role;
  }

  /**
   * A leader is removed by its successor: if it were the only one to know that its removal is committed, the others
   * could not elect a leader without it. Throws `not leader` after the transfer; nothing was applied then.
   */
  async #handOver(): Promise<never> {
    try {
      await this.#deps.member.node.transferLeadership(this.#successor());
    } catch (error) {
      throw this.#deps.member.convertError(error);
    }
    throw this.#notLeader();
  }

  /** The node knows best which voter is up, but does not know the links between them. */
  #successor(): number | 'any' {
    const view = this.#deps.executor.view();
    const target = pickTransferTarget(view);
    return target.ok && view.members.some(({ id }) => !checkTransfer(view, id).ok) ? target.id : 'any';
  }

  /**
   * Retries the command while another change of members is under way, or while a new leader has not applied an entry of
   * its own term.
   */
  async #attempt(call: Call, command: () => Promise<void>): Promise<void> {
    const { node } = this.#deps.member;
    const untilMs = performance.now() + Math.min(call.timeoutMs ?? WAIT_MS, WAIT_MS);
    for (;;) {
      // The listener is added before the attempt, since the change may end while the attempt is refused.
      const waiting = new AbortController();
      const applied = once(node, 'conf-change', { signal: waiting.signal }).catch(() => undefined);
      try {
        this.#throwIfJoint();
        return await command();
      } catch (error) {
        const leftMs = untilMs - performance.now();
        if (error instanceof RefusedChange) throw error;
        const { code } = error as { code?: string };
        if (leftMs <= 0 || (code !== 'conf-change-pending' && code !== 'not-ready'))
          throw this.#deps.member.convertError(error);
        if (code === 'not-ready') await this.#ready(leftMs);
        else await withTimeout(applied, leftMs);
      } finally {
        waiting.abort();
      }
    }
  }

  /** During a joint step the voters are not final, and no check could decide. */
  #throwIfJoint(): void {
    if (this.#deps.member.node.status().confState.votersOutgoing.length === 0) return;
    throw new RaftNodeError('conf-change-pending', 'the last change of the voters is not finished yet');
  }

  /** Waits until this leader has applied an entry of its own term. The next attempt reports other errors. */
  async #ready(timeoutMs: number): Promise<void> {
    await this.#deps.member.node.readBarrier({ timeoutMs }).catch(() => undefined);
  }

  /**
   * Makes the change, and the change of the size that follows from it. A size is raised first and lowered last: if the
   * leader fails in between, the size is one too high, which costs no voter.
   */
  #withSize(command: SizingCommand, id: number, change: () => Promise<void>): Promise<void> {
    const { member, policy, executor } = this.#deps;
    const before = executor.view();
    const resize = async (): Promise<void> => {
      const size = sizeAfter(before, policy.policy, command, id);
      if (size === undefined) return;
      await setActiveSize(member, size);
      const text = `set activeSize to ${size}: it follows an operator's command`;
      const result = { outcome: 'done', detail: '', configIndex: 0 } as const;
      executor.decisions.add({ timeMs: Date.now(), term: before.term, type: 'fix-active-size', text, ...result });
    };
    return executor.suspendDuring(async () => {
      if (command === 'cancel-drain') return resize().then(change);
      await change();
      await resize().catch((err: unknown) =>
        member.logger.warn({ err }, `activeSize may not have been lowered; check it, and use ${member.advice.setSize}`),
      );
    });
  }

  async #markDraining(id: number, draining: boolean, call: Call): Promise<void> {
    const { member } = this.#deps;
    const outcome = await member.changeTable('setDrain', { id, draining }, call);
    if (!outcome.ok) throw member.convertError(unknownMember(formatId(id)));
  }

  async #change(command: OperatorCommand, call: Call): Promise<void> {
    const options = call.timeoutMs === undefined ? {} : { timeoutMs: call.timeoutMs };
    const { node, state } = this.#deps.member;
    await node.changeMembership(operatorChange(command, state), options);
  }

  #validate(check: (view: ClusterView) => CheckResult): void {
    const result = check(this.#deps.executor.view());
    if (result.ok) return;
    this.#deps.member.logger.info({ reason: result.reason }, `refused a change of members: ${result.text}`);
    throw new RefusedChange(result.reason, result.text);
  }

  #notLeader(): Error {
    return this.#deps.member.convertError(new RaftNodeError('not-leader', 'this member no longer leads'));
  }

  #requireMember(id: number): void {
    const { member } = this.#deps;
    if (member.state.members.get(id) === undefined) throw member.convertError(unknownMember(formatId(id)));
  }
}
