/**
 * When a primary stores the remaining time of a lease that is not renewed. A new primary cannot know when a lease
 * without a checkpoint was last renewed, and starts it anew; if primaries change often enough, it would never end. So a
 * new primary takes checkpoints early, and then less and less often. All results are delays in milliseconds.
 */
import type { Lease } from '../key-index/lease-table.js';

/** Checkpoints have whole seconds. */
const LEAST_DELAY_MS = 1_000;
/** The rounds of checkpoints are so far apart that they store about this many leases in a second, at most. */
const LEASES_PER_SECOND = 25_000;
/** A restart loses the time since the last checkpoint. With this, that is at most a third of a primary's time. */
const GROWTH = 0.5;
/** A part of the time-to-live: clients renew after a third of it. */
const RENEWAL_DUE = 0.4;
/** A lease of fewer extensions than this could outlast three times its time-to-live if its checkpoint waited. */
const LEAST_EXTENSIONS_TO_WAIT = 4;

export interface Takeover {
  readonly atMs: number;
  readonly extendMs: number;
  /** How long the primary before this one lasted. */
  readonly formerTenureMs: number;
}

export class CheckpointSchedule {
  /** Null if checkpoints are taken at the interval only. */
  takeover: Takeover | null = null;

  constructor(readonly intervalMs: number) {}

  /** After a calm time, the holder gets the chance to renew first: a single change of primary then stores nothing. */
  first(lease: Lease, leases: number): number {
    if (this.takeover === null) return this.intervalMs;
    const { atMs, extendMs, formerTenureMs } = this.takeover;
    const ttlMs = lease.ttl * 1_000;
    const isCalm = formerTenureMs >= ttlMs && ttlMs >= LEAST_EXTENSIONS_TO_WAIT * extendMs;
    if (isCalm) return Math.min(this.intervalMs, RENEWAL_DUE * ttlMs);
    return lease.remainingTtl === 0 ? 0 : this.next(atMs, leases);
  }

  next(nowMs: number, leases: number): number {
    if (this.takeover === null) return this.intervalMs;
    const delayMs = Math.max(
      LEAST_DELAY_MS,
      (1_000 * leases) / LEASES_PER_SECOND,
      GROWTH * (nowMs - this.takeover.atMs),
    );
    return Math.min(this.intervalMs, delayMs);
  }
}
