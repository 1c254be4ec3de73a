/**
 * One member's digests for the `Comparison`, and the leader's pace of the rounds. All members compute at the same entry, so
 * none may take long: a typed state is covered in parts, and a slow digest of the user's is suspended.
 */

import type { RaftNode } from '@understudy/raft-node';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ComparisonStep } from '../state/comparison.js';
import type { ReplicaState } from '../state/contracts.js';
import { allRunSameCode, lacksVersion7, lacksVersion8, unsettledFields } from '../state/deployed-code.js';
import { encodeComparison } from '../state/entries.js';
import type { PartialDigest } from '../state/typed/digest.js';
import { hashOf } from '../state/values.js';
import type { ReplicaConfig } from './options.js';

/** The shorter of these is the time between two rounds, unless digests are slow. */
const ROUND_MS = 10_000;
const ROUND_HEARTBEATS = 100;
/** The shares of a member's time that the user's digests may take, and the parts of a round. */
const MAX_SHARE = 0.01;
const MAX_SHARE_OF_PARTS = 0.1;
/** A follower asks for the next part itself after this long, since the leader's state may be smaller. */
const FOLLOWER_WAITS_HEARTBEATS = 5;
/** A rollout waits for a round that begins this share of the pause after the start, when the code has applied commands. */
const PROBATION_SHARE = 0.5;
const SUSPENDED_MS = 3_600_000;

type Member = ClusterMember<ClusterStateMachine, RaftNode>;
type Method = 'digest' | 'serialize';

export class DigestRounds {
  readonly #member: Member;
  readonly #config: ReplicaConfig;
  /** When the latest step was proposed or applied, and what it cost. */
  #stepAtMs = performance.now();
  #stepMs = 0;
  #isProposing = false;
  #partial: PartialDigest | null = null;
  /** The running digest is comparable with those of other code. */
  #isForAnyCode = false;
  /** Rounds from this time on count for a rollout. */
  #probationEndsAtMs = Number.POSITIVE_INFINITY;
  /** The first round that counts; 0 if there was none. */
  #firstCountedIndex = 0;
  /** The rounds that count, and have this member's report. */
  #countedReports = 0;
  #failure: string | null = null;
  #suspendedUntilMs = 0;

  constructor(member: Member, config: ReplicaConfig) {
    this.#member = member;
    this.#config = config;
  }

  /** To be called once the member has caught up: older rounds are over, and would only slow down a replay. */
  takePart(): void {
    this.#probationEndsAtMs = performance.now() + PROBATION_SHARE * this.#usualPauseMs;
    this.#member.state
      .on('compare', () => this.#step(() => this.#begin()))
      .on('next-part', () => this.#step(() => this.#addPart()))
      .on('replaced', () => {
        this.#partial = null;
      });
  }

  tick(): void {
    if (this.#partial === null ? this.#isRoundDue : this.#isPartDue)
      this.#proposeStep(this.#partial === null ? { kind: 'begin' } : 'next-part');
  }

  /**
   * For a rollout, which calls this until it returns null. Otherwise it returns why this member has yet to be compared
   * since its start. It begins a round if none is running, since the leader begins none for an idle state.
   */
  requestRound(): string | null {
    const { id, state } = this.#member;
    const ids = state.members.list().flatMap((member) => (member.protocol === null ? [] : member.id));
    if (this.#method !== 'digest' || ids.length < 2 || !this.#allHaveVersion8 || this.whyNotCompared() !== null)
      return null;
    // The second round ends the first, even if a member is down.
    if (this.#countedReports > 1) return null;
    if (this.#countedReports > 0 && state.comparison.hasResultFor(id, this.#firstCountedIndex, ids)) return null;
    const dueAtMs = this.#firstCountedIndex === 0 ? this.#probationEndsAtMs : this.#stepAtMs + this.#usualPauseMs;
    if (performance.now() >= dueAtMs && state.confState.votersOutgoing.length === 0)
      this.#proposeStep({ kind: 'begin' });
    return "no voter may stop yet: this member's state has not been compared with the others since its start";
  }

  /** Null if this member computes digests, or its state has none. */
  whyNotCompared(): string | null {
    const cause = this.#failure ?? this.#whySuspended();
    return cause && `this member is not compared with the others, since ${cause}`;
  }

  /** What is usual during a deploy. */
  explain(): string[] {
    const { state } = this.#member;
    if (this.#hasEarlierRelease)
      return ['the states are not compared while a member runs an earlier release of @understudy/cluster'];
    if (state.typed !== null && !this.#allHaveVersion8 && !allRunSameCode(state.members.list()))
      return ['the releases of the app are not compared while a member runs 0.1.0 of @understudy/cluster'];
    const names = state.comparison.incomparableIds.map((id) => nameById(state, id)).sort();
    return names.length === 0
      ? []
      : [`not compared in the last round, for other code or other shared objects: ${names.join(', ')}`];
  }

  /** Such a member would compute a whole digest at the pace of parts. */
  get #hasEarlierRelease(): boolean {
    const { typed, members } = this.#member.state;
    return typed !== null && members.list().some(lacksVersion7);
  }

  get #allHaveVersion8(): boolean {
    return !this.#member.state.members.list().some(lacksVersion8);
  }

  get #usualPauseMs(): number {
    return Math.min(ROUND_MS, ROUND_HEARTBEATS * this.#config.heartbeatIntervalMs);
  }

  get #method(): Method | null {
    const { readable } = this.#member.state;
    return readable && methodOf(readable);
  }

  /** A very short heartbeat does not make a short pause harmful. */
  get #maxPauseMs(): number {
    return Math.max(this.#config.heartbeatIntervalMs, this.#config.electionTimeoutMs / 10);
  }

  /** What the next `serialize()` will cost, although the state may have grown since the last round. */
  get #saveMs(): number {
    return this.#method === 'serialize' ? (this.#member.state.saves.last?.blockedMs ?? 0) : 0;
  }

  #whySuspended(): string | null {
    if (performance.now() >= this.#suspendedUntilMs && this.#saveMs <= 2 * this.#maxPauseMs) return null;
    return `${this.#method}() takes more than ${this.#maxPauseMs} ms; let apply maintain a value that digest() returns`;
  }

  get #isPartDue(): boolean {
    const waitMs = this.#member.node.isLeader ? 0 : FOLLOWER_WAITS_HEARTBEATS * this.#config.heartbeatIntervalMs;
    return performance.now() - this.#stepAtMs >= waitMs + this.#stepMs / MAX_SHARE_OF_PARTS;
  }

  get #isRoundDue(): boolean {
    const { comparison, changedIndex, confState, members } = this.#member.state;
    if (!this.#member.node.isLeader || this.#method === null || confState.votersOutgoing.length > 0) return false;
    const costMs = Math.max(this.#stepMs, this.#saveMs);
    if (performance.now() - this.#stepAtMs < Math.max(this.#usualPauseMs, costMs / MAX_SHARE)) return false;
    if (this.#hasEarlierRelease || members.list().length === 1) return false;
    return changedIndex > comparison.index || comparison.isUnsettled;
  }

  /** A faulty digest must not stop a member that works. */
  #step(work: () => void): void {
    this.#stepAtMs = performance.now();
    try {
      work();
    } catch (error) {
      this.#partial = null;
      this.#failure = `${this.#method}() has failed: ${String(error)}`;
    }
    this.#stepMs = performance.now() - this.#stepAtMs;
  }

  #begin(): void {
    const { typed, readable, members, comparison } = this.#member.state;
    const method = this.#method;
    if (performance.now() >= this.#probationEndsAtMs) this.#firstCountedIndex ||= comparison.index;
    if (typed !== null) {
      // This member's own fields may not be published yet. Its digest is then compared with no other.
      const leftOut = new Set([...unsettledFields(members.list()), ...typed.unloggedFields]);
      this.#isForAnyCode = this.#allHaveVersion8;
      this.#partial = this.#isForAnyCode ? typed.beginDigest([...leftOut].sort()) : typed.beginDigestOfShape();
      this.#addPart();
    } else if (method !== null && this.#whySuspended() === null) {
      const cpuBefore = process.cpuUsage();
      const hash = hashOf(checkedContent((readable as Record<Method, () => unknown>)[method]()));
      // The elapsed time alone would count a busy machine against the digest.
      const costMs = Math.min(performance.now() - this.#stepAtMs, process.cpuUsage(cpuBefore).user / 1000);
      if (costMs > this.#maxPauseMs) this.#suspendedUntilMs = performance.now() + SUSPENDED_MS;
      this.#report(hash, false);
    }
  }

  #addPart(): void {
    const partial = this.#partial;
    const hash = partial?.addPart();
    if (!partial || !hash) return;
    const { changedIndex, comparison } = this.#member.state;
    this.#partial = null;
    this.#report(hash, partial.basis(changedIndex > comparison.index));
  }

  #report(hash: string, typedBasis: string | false): void {
    const { id: memberId, state } = this.#member;
    const { index } = state.comparison;
    const { version } = this.#config;
    const digest = {
      hash,
      isExact: this.#method === 'digest',
      basis: JSON.stringify([version, typedBasis]),
      ...(typedBasis && this.#isForAnyCode && { anyCode: { basis: typedBasis, version } }),
    };
    const counts = this.#firstCountedIndex > 0;
    this.#failure = null;
    queueMicrotask(async () => {
      const isApplied = await this.#propose({ kind: 'report', index, memberId, ...digest });
      if (isApplied && counts && state.comparison.index === index) this.#countedReports++;
    });
  }

  #proposeStep(step: ComparisonStep | 'next-part'): void {
    if (this.#isProposing) return;
    this.#stepAtMs = performance.now();
    this.#isProposing = true;
    void this.#propose(step).then(() => {
      this.#isProposing = false;
    });
  }

  /** Resolves with false if the step may be lost. The member then takes part in the next round. */
  async #propose(step: ComparisonStep | 'next-part'): Promise<boolean> {
    try {
      await this.#member.node.propose(encodeComparison(step));
      return true;
    } catch (err) {
      this.#config.logger.debug({ err }, 'a step of the comparison was lost');
      return false;
    }
  }
}

function methodOf(state: ReplicaState): Method | null {
  if (typeof state.digest === 'function') return 'digest';
  return 'commit' in state ? null : 'serialize';
}

function checkedContent(content: unknown): string | Uint8Array {
  if (content instanceof Promise) content.catch(() => undefined);
  if (typeof content === 'string' || content instanceof Uint8Array) return content;
  throw new TypeError('it must synchronously return a string or bytes');
}
