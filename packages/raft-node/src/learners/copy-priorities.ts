/**
 * Ranks the copies that a member sends. Clients come first, then copies that restore a voter, then the others. The rank
 * decides a copy's share of the learners' rate, and how long a queue it may build in the network.
 */
import { entriesSize, type Message, type RawNode, StateType } from '@understudy/raft-core';

/** The delay that a copy may add on its path, as a share of the election timeout. A longer one gets more of a link. */
const REPAIR_DELAY = 1 / 4;
const OTHER_DELAY = 1 / 10;
/** The delays are never shorter than with this election timeout, since a busy process answers that late anyway. */
const MIN_TIMEOUT_MS = 1000;
/** The share of the rate for another learner while a repair copies. */
const OTHER_SHARE = 1 / 10;
/** A probe of this size may be repeated on any link. Its entries save a round trip. */
const SMALL_PROBE_BYTES = 2048;

export interface CopyPrioritiesDeps {
  readonly raw: RawNode;
  readonly learners: () => readonly number[];
  readonly isLive: (id: number) => boolean;
}

export class CopyPriorities {
  /** The learners that the host needs as voters. */
  urgent: readonly number[] = [];
  /** The commit index at each tick of the last election timeout, by the tick modulo its length. */
  readonly #commits: number[];
  #ticks = 0;
  /** The peers that lack what was committed an election timeout ago. Empty unless this member leads. */
  readonly #behind = new Set<number>();

  constructor(
    private readonly deps: CopyPrioritiesDeps,
    private readonly timing: { readonly electionTimeoutMs: number; readonly electionTicks: number },
  ) {
    this.#commits = new Array<number>(timing.electionTicks).fill(0);
  }

  tick(): void {
    const { raw } = this.deps;
    const slot = this.#ticks++ % this.#commits.length;
    const oldCommit = this.#commits[slot] as number;
    this.#commits[slot] = raw.commitIndex;
    this.#behind.clear();
    if (raw.state !== StateType.Leader) this.urgent = [];
    else for (const { id, match } of raw.status().progress) if (match < oldCommit) this.#behind.add(id);
  }

  /**
   * Takes the entries out of a large append that probes a peer which is far behind. The core repeats a probe at every
   * heartbeat, so on a narrow link its copies would queue up before the first answer.
   */
  trimProbe(append: Message): void {
    if (!this.#behind.has(append.to) || entriesSize(append.entries) <= SMALL_PROBE_BYTES) return;
    const { progress } = this.deps.raw.status();
    if (progress.some(({ id, state }) => id === append.to && state === 'probe')) append.entries = [];
  }

  isUrgent(learner: number): boolean {
    return this.urgent.includes(learner);
  }

  /** The part of the learners' rate that this learner may use. */
  shareOf(learner: number): number {
    const isRepairing = this.urgent.some((id) => this.#behind.has(id) && this.deps.isLive(id));
    return isRepairing && !this.isUrgent(learner) ? OTHER_SHARE : 1;
  }

  /** See `TransportHandlers.maxQueueDelayMs`. */
  maxQueueDelayMs(peer: number, stream: 'bulk' | 'snapshot'): number {
    if (stream === 'bulk' && !this.#behind.has(peer)) return Number.POSITIVE_INFINITY;
    const isRepair = this.isUrgent(peer) || !this.deps.learners().includes(peer);
    return (isRepair ? REPAIR_DELAY : OTHER_DELAY) * Math.max(MIN_TIMEOUT_MS, this.timing.electionTimeoutMs);
  }
}
