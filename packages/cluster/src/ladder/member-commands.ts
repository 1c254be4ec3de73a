/**
 * An operator's commands on members, which the leader carries out. The checks of `membership` are applied to its
 * present view, and then the change is proposed. The services translate refusals. If another change is under way, or a
 * leader has just been elected, the command waits and is checked again. A command that changes the voters at once must
 * also pass its check by a roll call. The others only mark a member, and the executor makes the roll call for each step.
 */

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
  checkTransfer,
  checkUpdate,
  pickTransferTarget,
  type RefusalReason,
} from '@understudy/membership';
import { checkReplaceBySpare, type SizingCommand, sizeAfter } from '@understudy/membership/internal';
import { RaftNodeError } from '@understudy/raft-node';
import { withTimeout } from '@understudy/waiting';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { formatId } from '../records/member-id.js';
import type { MemberRecord } from '../records/member-record.js';
import { unknownMember } from '../runtime/errors.js';
import type { CommandQueue } from './command-queue.js';
import type { CurrentPolicy } from './current-policy.js';
import type { LadderExecutor } from './executor.js';
import { type NewMember, type OperatorCommand, operatorChange } from './operator-change.js';
import { SYSTEM_ID_AND_CLOCK, unusedId } from './planned-change.js';
import { RollCall } from './roll-call.js';

/** How long a command waits for a change that is under way, unless its caller has less time. */
const WAIT_MS = 5000;

type Check = (view: ClusterView) => CheckResult;
type VoteCommand = 'promote' | 'demote' | 'remove';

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
  readonly executor: Pick<LadderExecutor, 'view'>;
  readonly queue: CommandQueue;
}

export class MemberCommands<Call extends TimeLimit = TimeLimit> {
  readonly #deps: MemberCommandsDeps;
  readonly #options: CheckOptions;
  /** All commands share it, since removing a listener takes time linear in their number. */
  #nextChange: Promise<void> | null = null;

  constructor(deps: MemberCommandsDeps) {
    this.#deps = deps;
    this.#options = { strict: deps.member.config.strictReconfigCheck };
  }

  /** The id of the new member. */
  async add(given: NewMember, call: Call): Promise<number> {
    const { member, policy, queue } = this.#deps;
    const id = unusedId(member.state.members, SYSTEM_ID_AND_CLOCK);
    const add = async (): Promise<void> => {
      const { role, peerUrls, replaces = 0 } = given;
      const check: Check = (view) =>
        replaces === 0
          ? checkAddMember(view, { id, role, peerUrls }, policy.policy, this.#options)
          : checkReplace(view, { id, peerUrls, replaces }, policy.policy);
      this.#validate(check);
      // The new voter cannot answer before it is added.
      if (role === 'voter') this.#validate(await this.#byRollCall(check, member.state.confState.voters));
      await this.#change({ ...given, type: 'add', id, addedAtMs: Date.now() }, call);
    };
    await this.#attempt(call, given.role === 'voter' ? () => queue.run(call, add) : add);
    return id;
  }

  async remove(id: number, call: Call): Promise<void> {
    await this.#changeVote('remove', id, call, (view) => checkRemoveMember(view, id, this.#options));
  }

  async update(id: number, peerUrls: readonly string[], call: Call): Promise<void> {
    await this.#attempt(call, async () => {
      this.#requireMember(id);
      this.#validate((view) => checkUpdate(view, id, peerUrls));
      await this.#change({ type: 'update', id, peerUrls }, call);
    });
    await this.#forgetStandbyAt(peerUrls, call);
  }

  /** False if the member is a voter already. */
  promote(id: number, call: Call): Promise<boolean> {
    const { policy } = this.#deps;
    return this.#changeVote('promote', id, call, (view) => checkPromote(view, id, policy.policy, this.#options));
  }

  /** The voter stays as a learner that only a command promotes. False if the member is no voter. */
  demote(id: number, call: Call): Promise<boolean> {
    // Demoting a voter removes a vote, exactly as removing the voter does.
    return this.#changeVote('demote', id, call, (view) => checkRemoveMember(view, id, this.#options));
  }

  /** Adds a learner that replaces a voter: it is promoted when it is in sync, and then the voter is removed. */
  replace(id: number, given: Pick<MemberRecord, 'peerUrls' | 'zone' | 'addedAs'>, call: Call): Promise<number> {
    this.#requireMember(id);
    return this.add({ role: 'join', ...given, replaces: id }, call);
  }

  /** Replaces a voter by a standby or by an existing learner. */
  replaceByStandby(id: number, call: Call): Promise<void> {
    const { policy, queue } = this.#deps;
    return queue.run(call, async () => {
      this.#requireMember(id);
      this.#validate((view) => checkReplaceBySpare(view, id, policy.policy));
      this.#validate((view) => checkDrain(view, id, policy.policy));
      await this.#markDraining(id, true, call);
    });
  }

  /** Marks a member to be replaced and removed automatically, or removes the mark. */
  drain(id: number, draining: boolean, call: Call): Promise<void> {
    const { policy, queue } = this.#deps;
    const check: Check = (view) => (draining ? checkDrain(view, id, policy.policy) : checkDrainCancel(view, id));
    return queue.run(call, async () => {
      this.#requireMember(id);
      this.#validate(check);
      await this.#withSize(draining ? 'drain' : 'cancel-drain', id, check, () =>
        this.#markDraining(id, draining, call),
      );
    });
  }

  /** Rejects if leadership must not go to this voter. A link of a voter that has just started gets time to come up. */
  async validateTransfer(id: number): Promise<void> {
    const { member, executor } = this.#deps;
    if (!this.#options.strict || checkTransfer(executor.view(), id).ok) return;
    await setTimeout(member.config.electionTimeoutMs);
    if (!member.node.isLeader) throw this.#notLeader();
    this.#validate((view) => checkTransfer(view, id));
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
  async #attempt<T>(call: Call, command: () => Promise<T>): Promise<T> {
    const untilMs = performance.now() + Math.min(call.timeoutMs ?? WAIT_MS, WAIT_MS);
    for (;;) {
      // The wait begins before the attempt, since the change may end while the attempt is refused.
      const applied = this.#whenChanged();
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
      }
    }
  }

  /** Resolves when the next change of members is applied. */
  #whenChanged(): Promise<void> {
    this.#nextChange ??= new Promise((resolve) => {
      this.#deps.member.node.once('conf-change', () => {
        this.#nextChange = null;
        resolve();
      });
    });
    return this.#nextChange;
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

  /** False if nothing is left to do when the earlier commands have ended. */
  #changeVote(type: VoteCommand, id: number, call: Call, check: Check): Promise<boolean> {
    const { member, queue } = this.#deps;
    return this.#attempt(call, () =>
      queue.run(call, async () => {
        this.#throwIfJoint();
        this.#requireMember(id);
        const isVoter = member.state.confState.voters.includes(id);
        if (type === (isVoter ? 'promote' : 'demote')) return false;
        this.#validate(check);
        const fresh = await this.#freshCheck(type, id, check);
        this.#validate(fresh);
        if (id === member.id) await this.#handOver();
        await this.#withSize(type, id, fresh, () => this.#change({ type, id }, call));
        return true;
      }),
    );
  }

  async #freshCheck(type: VoteCommand, id: number, check: Check): Promise<Check> {
    const { voters } = this.#deps.member.state.confState;
    const others = voters.filter((voter) => voter !== id);
    if (type === 'promote') return this.#byRollCall(check, [...others, id]);
    return voters.includes(id) ? this.#byRollCall(check, others, id) : check;
  }

  /**
   * Makes a roll call, and returns the check that rests on it: only members that have answered count, and they must be a
   * quorum of `voters`. Resolves as soon as that check passes, or when the missing answers are overdue.
   */
  async #byRollCall(check: Check, voters: readonly number[], leavingId = 0): Promise<Check> {
    if (!this.#options.strict) return check;
    const { member, executor } = this.#deps;
    const rollCall = new RollCall(member);
    const fresh: Check = (view) => {
      if (!rollCall.isValid) throw this.#notLeader();
      const text = rollCall.whyNoQuorum(voters);
      return text === null ? check(rollCall.applyTo(view, leavingId)) : { ok: false, reason: 'unhealthy', text };
    };
    await rollCall.until(() => rollCall.whyNoQuorum(voters) === null && fresh(executor.view()).ok);
    return fresh;
  }

  /** Makes the change together with the change of the size that follows from it. `check` is repeated after a wait. */
  #withSize(command: SizingCommand, id: number, check: Check, change: () => Promise<void>): Promise<void> {
    const { policy, executor, queue } = this.#deps;
    const size = sizeAfter(executor.view(), policy.policy, command, id);
    if (size === undefined) return change();
    return queue.withSize({ command, id, size }, () => {
      this.#validate(check);
      return change();
    });
  }

  /**
   * A machine at a member's peer URLs is no standby. Applying an addition ends its registration. Applying an update must
   * not, since stored entries would then replay with another result.
   */
  async #forgetStandbyAt(peerUrls: readonly string[], call: Call): Promise<void> {
    const { member } = this.#deps;
    const registration = member.state.standbys.at(peerUrls)?.registration;
    if (registration === undefined) return;
    // The update has taken effect, so it must not be reported as failed.
    await member
      .changeTable('forgetStandbys', { registrations: [registration] }, call)
      .catch((err) => member.logger.warn({ err, registration }, 'could not forget a standby that became a member'));
  }

  async #markDraining(id: number, draining: boolean, call: Call): Promise<void> {
    const { member } = this.#deps;
    // A later leader may have dropped the pending size, so the entry must not be forwarded to it.
    const inThisTerm = { ...call, leaderTerm: member.node.term };
    const outcome = await member.changeTable('setDrain', { id, draining }, inThisTerm);
    if (!outcome.ok) throw member.convertError(unknownMember(formatId(id)));
  }

  async #change(command: OperatorCommand, call: Call): Promise<void> {
    const options = call.timeoutMs === undefined ? {} : { timeoutMs: call.timeoutMs };
    const { node, state } = this.#deps.member;
    await node.changeMembership(operatorChange(command, state), options);
  }

  #validate(check: Check): void {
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
