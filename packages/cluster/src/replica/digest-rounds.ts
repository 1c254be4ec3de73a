/** The pace of the `Comparison`: when a round or its next part is proposed, and this member's report in each round. */

import type { RaftNode } from '@understudy/raft-node';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ComparisonStep, Digest } from '../state/comparison.js';
import { encodeComparison } from '../state/entries.js';
import type { ReplicaConfig } from './options.js';
import { OwnDigest } from './own-digest.js';
import { Probation } from './probation.js';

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

type Member = ClusterMember<ClusterStateMachine, RaftNode>;

export class DigestRounds {
  readonly #member: Member;
  readonly #config: ReplicaConfig;
  readonly #digest: OwnDigest;
  readonly #probation = new Probation();
  /** When the latest step was proposed or applied, and what it cost. */
  #stepAtMs = performance.now();
  #stepMs = 0;
  #isProposing = false;

  constructor(member: Member, config: ReplicaConfig) {
    this.#member = member;
    this.#config = config;
    this.#digest = new OwnDigest(member.state, config);
  }

  /** To be called once the member has caught up: older rounds are over, and would only slow down a replay. */
  takePart(): void {
    this.#probation.onJoined(performance.now() + PROBATION_SHARE * this.#usualPauseMs);
    this.#member.state
      .on('compare', (index) => {
        this.#probation.onRound(index, performance.now());
        this.#step(() => this.#digest.begin());
      })
      .on('next-part', () => this.#step(() => this.#digest.addPart()))
      .on('replaced', () => this.#digest.abandon());
  }

  tick(): void {
    const { needsPart } = this.#digest;
    if (needsPart ? this.#isPartDue : this.#isRoundDue) this.#proposeStep(needsPart ? 'next-part' : { kind: 'begin' });
  }

  /**
   * For a rollout, which calls this until it returns null. Otherwise it returns why this member has yet to be compared
   * since its start. It begins a round if none is running, since the leader begins none for an idle state.
   */
  requestRound(): string | null {
    const { id, state } = this.#member;
    const ids = state.members.list().flatMap((member) => (member.protocol === null ? [] : member.id));
    if (this.#digest.method !== 'digest' || ids.length < 2 || this.#digest.whyMissing() !== null) return null;
    if (this.#probation.isOver(state.comparison, id, ids)) return null;
    const isDue = this.#probation.needsRound(performance.now(), this.#sinceStepMs >= this.#usualPauseMs);
    if (isDue && state.confState.votersOutgoing.length === 0) this.#proposeStep({ kind: 'begin' });
    return "no voter may stop yet: this member's state has not been compared with the others since its start";
  }

  /** Null if this member computes digests, or its state has none. */
  whyNotCompared(): string | null {
    const cause = this.#digest.whyMissing();
    return cause && `this member is not compared with the others, since ${cause}`;
  }

  /** See `OwnDigest.skipped`. */
  get skipped(): readonly string[] {
    return this.#digest.skipped;
  }

  /** What is usual during a deploy. */
  explain(): string[] {
    const { state } = this.#member;
    const names = state.comparison.incomparableIds.map((id) => nameById(state, id)).sort();
    return names.length === 0
      ? []
      : [`not compared in the last round, for other code or other shared objects: ${names.join(', ')}`];
  }

  get #usualPauseMs(): number {
    return Math.min(ROUND_MS, ROUND_HEARTBEATS * this.#config.heartbeatIntervalMs);
  }

  get #sinceStepMs(): number {
    return performance.now() - this.#stepAtMs;
  }

  get #isPartDue(): boolean {
    const waitMs = this.#member.node.isLeader ? 0 : FOLLOWER_WAITS_HEARTBEATS * this.#config.heartbeatIntervalMs;
    return this.#sinceStepMs >= waitMs + this.#stepMs / MAX_SHARE_OF_PARTS;
  }

  get #isRoundDue(): boolean {
    const { comparison, changedIndex, confState, members } = this.#member.state;
    if (!this.#member.node.isLeader || this.#digest.method === null || confState.votersOutgoing.length > 0)
      return false;
    const costMs = Math.max(this.#stepMs, this.#digest.saveMs);
    if (this.#sinceStepMs < Math.max(this.#usualPauseMs, costMs / MAX_SHARE)) return false;
    return members.list().length > 1 && (changedIndex > comparison.index || comparison.isUnsettled);
  }

  #step(compute: () => Digest | null): void {
    this.#stepAtMs = performance.now();
    const digest = compute();
    this.#stepMs = this.#sinceStepMs;
    if (digest !== null) this.#report(digest);
  }

  #report(digest: Digest): void {
    const { id: memberId, state } = this.#member;
    const { index } = state.comparison;
    const counts = this.#probation.isCounting;
    queueMicrotask(async () => {
      const isApplied = await this.#propose({ kind: 'report', index, memberId, ...digest });
      if (isApplied && counts && state.comparison.index === index) this.#probation.onReported();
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
