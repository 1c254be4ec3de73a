/**
 * Decides when leases expire. Its state is volatile: a new leader calls `promote`, which gives every lease its whole time
 * again, or what is left since its checkpoint, so that none expires earlier than its holder expects. Each call gets the
 * time of a monotonic clock in milliseconds. The time of a new lease starts at the first call after its grant.
 */
import type { Outcome } from '../contracts/outcome.js';
import type { Lease, LeaseTable } from '../key-index/lease-table.js';
import { CheckpointSchedule } from './checkpoint-schedule.js';
import { LeaseHeap } from './lease-heap.js';

/** A promotion spreads expiries to at most this many in a second, so that revocations do not accumulate. */
const MAX_EXPIRIES_PER_SECOND = 750;
/** It delays none by more than this part of its time-to-live. */
const MAX_SPREAD = 0.25;
/** The most that one call of `elapse` counts. */
const MAX_STEP_MS = 250;
/** `expired` returns a lease again after this time, in case its revocation was lost. */
const RETRY_MS = 3_000;
/** A heap may contain this many revoked leases, in addition to as many as there are leases. */
const MAX_SPARE = 1_000;
const NEVER = Number.POSITIVE_INFINITY;

export interface LeaseCheckpoint {
  readonly id: bigint;
  /** Seconds, at least 1. */
  readonly remainingTtl: number;
}

export class Lessor {
  /** Whether this member is the leader and so decides when leases expire. */
  primary = false;
  /** When to check each lease. Renewals do not update it: a lease that has not expired when checked is inserted again. */
  private readonly expiries = new LeaseHeap();
  private readonly dueCheckpoints = new LeaseHeap();
  /** Leases granted since the last call with a time. */
  private fresh: Lease[] = [];
  private readonly checkpointSchedule: CheckpointSchedule;
  /** The sum of `elapse`. */
  private elapsedMs = 0;

  constructor(
    private readonly leases: LeaseTable,
    checkpointIntervalMs: number,
  ) {
    this.checkpointSchedule = new CheckpointSchedule(checkpointIntervalMs);
    leases.listener = this;
  }

  /** True if a checkpoint was loaded or applied since the state was opened. */
  get hadCheckpoint(): boolean {
    return this.leases.hadCheckpoint;
  }

  /**
   * Call it on every member, at least four times a second, with the time that has passed while leases could be renewed.
   * `promote` then takes the time since a checkpoint into account.
   */
  elapse(ms: number): void {
    this.elapsedMs += Math.min(ms, MAX_STEP_MS);
  }

  /**
   * Gives each lease its remaining time plus `extendMs`, an election timeout, in which its holder finds the new leader.
   * With `formerTenureMs`, the time that the leader before this one lasted (0 if unknown), checkpoints are taken so early
   * that a lease ends within three times its time-to-live, however often the leader changes.
   */
  promote(nowMs: number, extendMs: number, formerTenureMs?: number): void {
    this.demote();
    this.primary = true;
    this.checkpointSchedule.takeover = formerTenureMs === undefined ? null : { atMs: nowMs, extendMs, formerTenureMs };
    const all = [...this.leases.all()];
    for (const lease of all) lease.expiryMs = nowMs + extendMs + this.leftMs(lease);
    all.sort((a, b) => a.expiryMs - b.expiryMs);
    all.forEach((lease, place) => {
      const turnMs =
        place < MAX_EXPIRIES_PER_SECOND ? -NEVER : (all[place - MAX_EXPIRIES_PER_SECOND] as Lease).expiryMs + 1_000;
      const delayMs = Math.min(Math.max(0, turnMs - lease.expiryMs), MAX_SPREAD * lease.ttl * 1_000);
      lease.expiryMs += delayMs;
      lease.graceMs = extendMs + delayMs;
      this.schedule(lease, nowMs + this.checkpointSchedule.first(lease, all.length));
    });
  }

  demote(): void {
    this.primary = false;
    this.expiries.clear();
    this.dueCheckpoints.clear();
    this.fresh = [];
    for (const lease of this.leases.all()) {
      lease.expiryMs = NEVER;
      lease.checkpointMs = NEVER;
      lease.checkpointQueued = false;
    }
  }

  /** Called by the lease table. */
  granted(lease: Lease): void {
    if (this.primary) this.fresh.push(lease);
  }

  /** Called by the lease table. An earlier checkpoint holds until it is cleared, and may be the more exact one. */
  checkpointed(lease: Lease): void {
    // The next step of `elapse` began before this moment.
    const endMs = this.elapsedMs + MAX_STEP_MS + lease.remainingTtl * 1_000;
    lease.checkpointEndMs = lease.remainingTtl === 0 ? NEVER : Math.min(lease.checkpointEndMs, endMs);
  }

  /**
   * Gives the lease its full time-to-live again. If `clearCheckpoint` is true, a checkpoint of 0 must be applied before
   * the response, or the next leader would use the remaining time of the old checkpoint. Refused if the lease does not
   * exist or has expired and is being revoked. Primary only.
   */
  renew(id: bigint, nowMs: number): Outcome<{ readonly ttl: number; readonly clearCheckpoint: boolean }> {
    this.startFresh(nowMs);
    const lease = this.leases.get(id);
    if (lease === undefined || lease.expiryMs <= nowMs) return { ok: false, reason: 'lease-not-found' };
    if (this.primary) {
      lease.expiryMs = nowMs + lease.ttl * 1_000;
      lease.graceMs = 0;
      this.scheduleCheckpoint(lease, nowMs + this.checkpointSchedule.intervalMs);
    }
    return { ok: true, ttl: lease.ttl, clearCheckpoint: lease.remainingTtl > 0 || lease.checkpointPending };
  }

  /** Whole seconds left, negative after expiry. Undefined if there is no such lease or this is not the primary. */
  remaining(id: bigint, nowMs: number): number | undefined {
    this.startFresh(nowMs);
    const lease = this.leases.get(id);
    if (lease === undefined || !this.primary) return undefined;
    return Math.trunc((lease.expiryMs - nowMs) / 1_000);
  }

  /** At most `limit` expired leases, to be revoked through the log. Each is returned again some seconds later. */
  expired(nowMs: number, limit: number): bigint[] {
    this.startFresh(nowMs);
    const due: bigint[] = [];
    while (due.length < limit && this.expiries.earliestMs <= nowMs) {
      const lease = this.expiries.pop();
      if (!this.exists(lease)) continue;
      if (lease.expiryMs > nowMs) {
        this.push(this.expiries, lease.expiryMs, lease);
        continue;
      }
      due.push(lease.id);
      this.push(this.expiries, nowMs + RETRY_MS, lease);
    }
    return due;
  }

  /**
   * At most `limit` due checkpoints, to be proposed in this order. They are for leases that were not renewed for an
   * interval, or since `promote`, so that the next primary does not start them anew. Take no more of them until these
   * are applied or refused.
   */
  checkpoints(nowMs: number, limit: number): LeaseCheckpoint[] {
    this.startFresh(nowMs);
    const due: LeaseCheckpoint[] = [];
    while (due.length < limit && this.dueCheckpoints.earliestMs <= nowMs) {
      const lease = this.dueCheckpoints.pop();
      lease.checkpointQueued = false;
      if (!this.exists(lease) || lease.expiryMs <= nowMs) continue;
      if (lease.checkpointMs > nowMs) {
        this.queueCheckpoint(lease);
        continue;
      }
      this.scheduleCheckpoint(lease, nowMs + this.checkpointSchedule.next(nowMs, this.leases.size));
      const promisedMs = lease.expiryMs - lease.graceMs - nowMs;
      const remainingTtl = Math.min(lease.ttl, Math.max(1, Math.ceil(promisedMs / 1_000)));
      if (lease.remainingTtl > 0 && remainingTtl >= lease.remainingTtl) continue;
      lease.checkpointPending = true;
      due.push({ id: lease.id, remainingTtl });
    }
    return due;
  }

  /** The earliest time at which `expired` can return a lease; Infinity if there is none. */
  nextExpiryMs(nowMs: number): number {
    this.startFresh(nowMs);
    return this.expiries.earliestMs;
  }

  private startFresh(nowMs: number): void {
    if (this.fresh.length === 0) return;
    const fresh = this.fresh;
    this.fresh = [];
    for (const lease of fresh) {
      if (!this.exists(lease)) continue;
      lease.expiryMs = nowMs + lease.ttl * 1_000;
      this.schedule(lease, nowMs + this.checkpointSchedule.intervalMs);
    }
  }

  /** Negative if it has been overdue under earlier primaries: each would otherwise extend it again. */
  private leftMs(lease: Lease): number {
    return Math.min(lease.effectiveTtl * 1_000, lease.checkpointEndMs - this.elapsedMs);
  }

  private schedule(lease: Lease, checkpointMs: number): void {
    this.push(this.expiries, lease.expiryMs, lease);
    this.scheduleCheckpoint(lease, checkpointMs);
  }

  private scheduleCheckpoint(lease: Lease, atMs: number): void {
    lease.checkpointMs = atMs;
    this.queueCheckpoint(lease);
  }

  /** A lease is in the queue at most once: renewals do not add it again. */
  private queueCheckpoint(lease: Lease): void {
    if (lease.checkpointQueued || lease.expiryMs <= lease.checkpointMs) return;
    lease.checkpointQueued = true;
    this.push(this.dueCheckpoints, lease.checkpointMs, lease);
  }

  /** Removes revoked leases if they are too many: they would stay in the heap until their time. */
  private push(heap: LeaseHeap, timeMs: number, lease: Lease): void {
    if (heap.size > 2 * this.leases.size + MAX_SPARE) heap.keep((other) => this.exists(other));
    heap.push(timeMs, lease);
  }

  private exists(lease: Lease): boolean {
    return this.leases.get(lease.id) === lease;
  }
}
