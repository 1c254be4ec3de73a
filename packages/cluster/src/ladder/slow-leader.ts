/**
 * Decides that a leader is too slow to lead: its followers keep committing entries long before its own disk has them.
 * Its lag is compared with the time that the followers take, so a cluster that is slow as a whole keeps its leader.
 * Pure.
 */
import type { RaftNodeStatus } from '@understudy/raft-node';
import { isFarBehind } from '../member/health/faults.js';

/**
 * A handover needs this many slow periods in a row. A period lasts an election timeout; one without writes is skipped.
 */
const SLOW_PERIODS = 5;
/** The least lag that is worth a handover, as a share of the election timeout. */
const MIN_LAG = 0.2;
/** A former leader is passed over for so long: if the slowness moves with the role, leadership would go in a circle. */
const QUIET_MS = 600_000;

export type PaceSample = Pick<RaftNodeStatus, 'id' | 'term' | 'commit' | 'uncommittedMs' | 'loopLagMs'> & {
  readonly peers: readonly Pick<RaftNodeStatus['peers'][number], 'id' | 'isLearner' | 'behindMs'>[];
};

export interface SlowFinding {
  readonly behindMs: number;
  /** The voters that were much faster in every period, and may take over. Never empty. */
  readonly fasterIds: readonly number[];
}

/** The highest values of a period. */
interface Period {
  readonly term: number;
  readonly beganMs: number;
  readonly firstCommit: number;
  readonly behindMs: Map<number, number>;
  uncommittedMs: number;
  loopLagMs: number;
}

export class SlowLeader {
  readonly #electionTimeoutMs: number;
  #period: Period | null = null;
  #streak: { readonly periods: number; readonly fasterIds: readonly number[] } | null = null;
  /** When each other member was last seen to lead. */
  readonly #ledAtMs = new Map<number, number>();

  constructor(electionTimeoutMs: number) {
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  follows(leaderId: number, nowMs: number): void {
    this.#ledAtMs.set(leaderId, nowMs);
  }

  /** To be called at every tick of the leader. Returns a finding if it should hand over now. */
  observe(sample: PaceSample, nowMs: number): SlowFinding | null {
    if (this.#period?.term !== sample.term) {
      this.#period = newPeriod(sample, nowMs);
      this.#streak = null;
    }
    const period = this.#period;
    period.uncommittedMs = Math.max(period.uncommittedMs, sample.uncommittedMs);
    period.loopLagMs = Math.max(period.loopLagMs, sample.loopLagMs);
    for (const { id, isLearner, behindMs } of sample.peers) {
      if (!isLearner) period.behindMs.set(id, Math.max(period.behindMs.get(id) ?? 0, behindMs));
    }
    if (nowMs - period.beganMs < this.#electionTimeoutMs) return null;
    this.#period = newPeriod(sample, nowMs);
    return sample.commit === period.firstCommit ? null : this.#evaluate(period, sample.id, nowMs);
  }

  #evaluate(period: Period, ownId: number, nowMs: number): SlowFinding | null {
    const behindMs = period.behindMs.get(ownId) ?? 0;
    // A write takes several turns of the event loop, so a leader that is merely busy lags too.
    const explainedMs = period.uncommittedMs + 2 * period.loopLagMs;
    const isFaster = (id: number): boolean =>
      isFarBehind(behindMs, explainedMs + (period.behindMs.get(id) ?? Number.POSITIVE_INFINITY)) &&
      nowMs - (this.#ledAtMs.get(id) ?? Number.NEGATIVE_INFINITY) >= QUIET_MS;
    const fasterIds = (this.#streak?.fasterIds ?? [...period.behindMs.keys()]).filter(isFaster);
    const isSlow = fasterIds.length > 0 && behindMs >= MIN_LAG * this.#electionTimeoutMs;
    const periods = isSlow ? (this.#streak?.periods ?? 0) + 1 : 0;
    this.#streak = isSlow && periods < SLOW_PERIODS ? { periods, fasterIds } : null;
    return periods === SLOW_PERIODS ? { behindMs, fasterIds } : null;
  }
}

function newPeriod({ term, commit }: PaceSample, beganMs: number): Period {
  return { term, beganMs, firstCommit: commit, behindMs: new Map(), uncommittedMs: 0, loopLagMs: 0 };
}
