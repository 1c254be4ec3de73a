/**
 * The Raft log on a store, with group commit, reads from memory, and compaction in the background. It uses callbacks
 * only, and is given its disk, file and clock, so that a simulator can run it.
 *
 * The steps of a batch are: sync it, write the high-water record, make it readable, acknowledge it. Callbacks are made
 * in the order of the accepted calls, and never before a call returns. After a failed write nothing more is accepted,
 * since the content of the disk is unknown.
 */
import assert from 'node:assert/strict';
import type { Entry, HardState, LogReadFailure, SnapshotMeta } from '@understudy/raft-core';
import type { InstallIntent, LogRecovery, LogWrite, RaftLog } from '@understudy/raft-node';
import type { Done, StoreWrite } from '@understudy/store';
import { weaker } from '../checks/recovery.js';
import type { HighWaterDevice, Scheduler } from '../contracts/high-water-device.js';
import { LogCounts, type LogStatistics } from '../contracts/log-statistics.js';
import type { LogStore } from '../contracts/log-store.js';
import type { ResolvedLogOptions } from '../contracts/options.js';
import { damagedError, toWalError, WalError } from '../contracts/wal-error.js';
import { encodeHighWater, type HighWaterSlot } from '../records/high-water.js';
import type { DirectoryIdentity } from '../records/identity.js';
import { type LogPoint, withHardState } from '../records/log-state.js';
import { MAX_HASH_BYTES } from '../records/snapshot-record.js';
import { BatchEncoder, type EncodedBatch } from './batch-encoder.js';
import { BatchPlan } from './batch-plan.js';
import { EntryFetcher } from './entry-fetcher.js';
import { committedPoint, readPoint } from './entry-reader.js';
import { highWaterOf, type LoadedLog } from './load.js';
import { LogIndex } from './log-index.js';
import { Reclaimer } from './reclaimer.js';
import { addToPlan, type QueuedWork, type QueuedWrite, WriteQueue } from './write-queue.js';

export interface StoreLogDeps {
  readonly store: LogStore;
  readonly highWater: HighWaterDevice;
  readonly scheduler: Scheduler;
  /** Called after each synced batch with the duration of its sync in milliseconds and its bytes. Must not throw. */
  readonly onSync?: ((durationMs: number, bytes: number) => void) | undefined;
}

export interface StoreLogOptions {
  readonly log: ResolvedLogOptions;
  /** The name of the log in error messages, usually its directory. */
  readonly name: string;
  readonly systemBootId: string;
}

/** The log on any ordered store. */
export class StoreLog implements RaftLog {
  readonly identity: DirectoryIdentity;
  readonly sizesAtOpen: NonNullable<RaftLog['sizesAtOpen']>;
  readonly #store: LogStore;
  readonly #device: HighWaterDevice;
  readonly #scheduler: Scheduler;
  readonly #onSync: ((durationMs: number, bytes: number) => void) | undefined;
  readonly #options: StoreLogOptions;
  readonly #queue: WriteQueue;
  readonly #encoder: BatchEncoder;
  readonly #index: LogIndex;
  readonly #fetcher: EntryFetcher;
  readonly #reclaimer: Reclaimer;
  #recoveryReason: string;
  #snapshot: SnapshotMeta | null;
  #pendingInstall: InstallIntent | null;
  #nextSlot: HighWaterSlot;
  // The term and vote in the high-water record on disk: other members may already rely on them.
  #provenTerm: number;
  #provenVote: number;
  // The batch that is being written. There is at most one, since its outcome is the base of the next.
  #inFlight: readonly QueuedWrite[] | null = null;
  #flushScheduled = false;
  // The commit index in memory is ahead of the one on disk.
  #commitUnsaved = false;
  // The bounds of the log once all queued writes are done: its last index, and the index before its first. A write is
  // checked against them when it is requested, while there is a caller that can get the error.
  #queuedLastIndex: number;
  #queuedFloorIndex: number;
  #failure: WalError | null = null;
  // Callbacks of `close`; null before it was called.
  #closing: Done[] | null = null;
  #closed = false;
  // The log is closed, and every callback of `close` was called.
  #ended = false;
  readonly #counts = new LogCounts();

  constructor(deps: StoreLogDeps, options: StoreLogOptions, loaded: LoadedLog) {
    this.#store = deps.store;
    this.#encoder = new BatchEncoder(this.#store);
    this.#device = deps.highWater;
    this.#scheduler = deps.scheduler;
    this.#onSync = deps.onSync;
    this.#options = options;
    this.identity = loaded.identity;
    this.sizesAtOpen = loaded.sizes ?? [];
    this.#snapshot = loaded.snapshot;
    this.#pendingInstall = loaded.pendingInstall;
    this.#recoveryReason = loaded.recoveryReason;
    this.#nextSlot = loaded.nextSlot;
    this.#provenTerm = loaded.state.hardState.term;
    this.#provenVote = loaded.state.hardState.vote;
    this.#index = new LogIndex(options.log, loaded);
    this.#fetcher = new EntryFetcher(
      { store: deps.store, scheduler: deps.scheduler, index: this.#index, counts: this.#counts },
      { name: options.name, maxRunBytes: options.log.readCacheBytes / 4, isReplacing: () => this.#isReplacing() },
    );
    this.#queue = new WriteQueue(options.log.maxBatchBytes);
    this.#queuedLastIndex = this.#index.lastIndex;
    this.#queuedFloorIndex = this.#index.firstIndex - 1;
    this.#reclaimer = new Reclaimer(deps.store, options.log.reclaimStepEntries, (error) => this.#fail(error));
    this.#device.onFailure((error) => this.#fail(error));
    if (loaded.leftovers !== null) this.#reclaimer.add(loaded.leftovers.from, loaded.leftovers.through);
  }

  /** How often the directory was opened, this time included. */
  get bootCount(): number {
    return this.identity.bootCount;
  }

  /** The state after the last acknowledged write. */
  get hardState(): HardState {
    return this.#index.state.hardState;
  }

  get recovering(): LogRecovery | null {
    const { recovery } = this.#index.state;
    return recovery === null ? null : { ...recovery, reason: this.#recoveryReason };
  }

  /** The snapshot that the log was last restarted from, if any. */
  get snapshot(): SnapshotMeta | null {
    return this.#snapshot;
  }

  /**
   * The snapshot install that `beginInstall` recorded, until it is completed or abandoned; otherwise null. If it is set
   * right after the log is opened, a crash interrupted the install.
   */
  get pendingInstall(): InstallIntent | null {
    return this.#pendingInstall;
  }

  /** Set after a failed write; every later call with a callback fails with it. */
  get failure(): WalError | null {
    return this.#failure;
  }

  firstIndex(): number {
    return this.#index.firstIndex;
  }

  lastIndex(): number {
    return this.#index.lastIndex;
  }

  term(index: number): number | 'compacted' | 'unavailable' {
    return this.#index.term(index);
  }

  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | LogReadFailure {
    return this.#index.entries(lo, hi, maxBytes);
  }

  /** How long the oldest write that needs a sync has been queued, in milliseconds; 0 if there is none. */
  appendAgeMs(nowMs = this.#scheduler.now()): number {
    const inFlight = this.#inFlight?.find(({ needsSync }) => needsSync)?.queuedAtMs;
    const since = inFlight ?? this.#queue.oldestSyncAtMs();
    return since === null ? 0 : Math.max(0, nowMs - since);
  }

  statistics(): LogStatistics {
    return {
      ...this.#counts,
      queuedWrites: this.#queue.length,
      queuedBytes: this.#queue.bytes,
      tailBytes: this.#index.tailBytes,
      readCacheBytes: this.#index.cacheBytes,
      unreclaimedEntries: this.#reclaimer.pendingEntries,
    };
  }

  append(write: LogWrite, done: Done): void {
    const { entries, snapshot, hardState } = write;
    const begin = this.#queuedFloorIndex;
    if (snapshot !== null && snapshot.index < begin)
      assert.fail(`snapshot at ${snapshot.index}, but the log begins after ${begin}`);
    const floor = snapshot?.index ?? begin;
    const last = snapshot?.index ?? this.#queuedLastIndex;
    let bytes = 0;
    let end = last;
    const first = entries[0];
    if (first !== undefined) {
      if (first.index <= floor) assert.fail(`entry ${first.index} to append, but the log begins after ${floor}`);
      if (first.index > last + 1) assert.fail(`entry ${first.index} to append, but the log ends at ${last}`);
      let expected = first.index;
      for (const entry of entries) {
        if (entry.index !== expected) assert.fail(`entry ${entry.index} in the place of ${expected}`);
        expected += 1;
        bytes += entry.data.length;
      }
      end = expected - 1;
    }
    this.#queuedFloorIndex = floor;
    this.#queuedLastIndex = end;
    const promised = this.#index.state.hardState;
    // Checked here as well as by the caller: a fact that other members may rely on must not wait for a later batch.
    const binding = hardState !== null && (hardState.term !== promised.term || hardState.vote !== promised.vote);
    const needsSync = write.mustSync || binding || first !== undefined || snapshot !== null;
    this.#enqueue({ kind: 'write', write }, needsSync, bytes, done);
  }

  beginInstall(intent: InstallIntent, done: Done): void {
    assert(Buffer.byteLength(intent.hash) <= MAX_HASH_BYTES, 'the hash of a snapshot is too long to be read back');
    this.#enqueue({ kind: 'begin-install', intent }, true, 0, done);
  }

  abandonInstall(done: Done): void {
    this.#enqueue({ kind: 'abandon-install' }, true, 0, done);
  }

  endRecovery(done: Done): void {
    assert(this.recovering?.voteProven ?? true, 'a recovery without a proven vote has no end');
    this.#enqueue({ kind: 'recovery', recovery: null }, this.recovering !== null, 0, done);
  }

  /**
   * Durably marks the log as recovering. For a caller that has learned elsewhere that the log lost acknowledged
   * entries, up to `highWaterIndex` at least. Must be called before raft-node uses the log.
   */
  beginRecovery({ reason, ...recovery }: LogRecovery, done: Done): void {
    this.#recoveryReason = reason;
    this.#enqueue({ kind: 'recovery', recovery: weaker(recovery, this.recovering) }, true, 0, done);
  }

  compact(index: number, done: Done): void {
    assert(index <= this.lastIndex(), `compaction at ${index}, but the log ends at ${this.lastIndex()}`);
    const firstNew = this.#queue.firstEntryIndex();
    const isNew = index > this.#queuedFloorIndex;
    assert(!isNew || index < firstNew, `compaction at ${index}, but entries from ${firstNew} on are not durable yet`);
    // The batch that is being written may shorten the log.
    assert(index <= this.#queuedLastIndex, `compaction at ${index}, but the log ends at ${this.#queuedLastIndex}`);
    this.#queuedFloorIndex = Math.max(this.#queuedFloorIndex, index);
    this.#enqueue({ kind: 'compact', index }, index >= this.firstIndex(), 0, done);
  }

  /** Frees the memory of the entries up to `index`. They stay on disk, and `fetch` loads them again. */
  evictThrough(index: number): void {
    this.#index.evictThrough(index);
  }

  fetch(lo: number, hi: number, maxBytes: number, done: Done): void {
    const refusal = this.#refusal();
    if (refusal !== null) {
      this.#scheduler.defer(() => done(refusal));
      return;
    }
    this.#fetcher.fetch(lo, hi, maxBytes, done);
  }

  /** Writes everything that is queued, and the commit index, then closes the file and the store. */
  close(done: Done): void {
    if (this.#ended) {
      this.#scheduler.defer(() => done(null));
      return;
    }
    if (this.#closing !== null) {
      this.#closing.push(done);
      return;
    }
    const flush = this.#commitUnsaved || this.#queue.length > 0 || this.#inFlight !== null;
    if (flush && this.#failure === null) this.#enqueue({ kind: 'flush' }, true, 0, () => {});
    this.#closing = [done];
    this.#reclaimer.stop();
    this.#closeWhenIdle();
  }

  #enqueue(work: QueuedWork, needsSync: boolean, bytes: number, done: Done): void {
    if (this.#failure !== null || this.#closing !== null) {
      this.#scheduler.defer(() => done(this.#refusal()));
      return;
    }
    this.#queue.push({ work, needsSync, bytes, queuedAtMs: this.#scheduler.now(), done });
    this.#scheduleFlush();
  }

  #refusal(): WalError | null {
    if (this.#failure !== null) return this.#failure;
    return this.#closing === null ? null : new WalError('closed', `${this.#options.name}: the log is closed`);
  }

  /** Deferred: further appends of this turn join the same batch. */
  #scheduleFlush(): void {
    if (this.#flushScheduled || this.#inFlight !== null) return;
    this.#flushScheduled = true;
    this.#scheduler.defer(this.#flushDeferred);
  }

  readonly #flushDeferred = (): void => {
    this.#flushScheduled = false;
    if (this.#inFlight === null) this.#flush();
  };

  #flush(): void {
    const writes = this.#queue.take();
    if (writes.length === 0) {
      this.#closeWhenIdle();
      return;
    }
    const { state } = this.#index;
    const plan = new BatchPlan(state.anchor.index, state.last.index);
    for (const { work } of writes) addToPlan(plan, work);
    this.#inFlight = writes;
    if (writes.some(({ needsSync }) => needsSync)) this.#write(plan);
    else this.#moveCommit(plan);
  }

  /**
   * Nothing here must be on disk before it is acknowledged: it is written with the next batch, or when the log is
   * closed.
   */
  #moveCommit(plan: BatchPlan): void {
    const { state } = this.#index;
    if (plan.hardState !== null && plan.hardState.commit !== state.hardState.commit) {
      this.#index.replaceState(withHardState(state, plan.hardState));
      this.#commitUnsaved = true;
    }
    this.#acknowledge();
  }

  #write(plan: BatchPlan): void {
    let batch: EncodedBatch;
    try {
      batch = this.#encoder.encode(plan, this.#index.state, (index) => this.#pointAt(index, plan));
    } catch (error) {
      this.#fail(error);
      return;
    }
    const startedMs = this.#scheduler.now();
    // The cast is sound: the encoder makes split puts only for a store that accepts them.
    this.#store.batch(batch.writes as readonly StoreWrite[], { sync: true }, (error) => {
      this.#counts.lastSyncMs = this.#scheduler.now() - startedMs;
      if (error === null) this.#onSync?.(this.#counts.lastSyncMs, batch.bytes);
      if (error !== null) this.#fail(error);
      else if (this.#failure === null) this.#writeHighWater(plan, batch);
    });
  }

  #writeHighWater(plan: BatchPlan, batch: EncodedBatch): void {
    const { log, systemBootId } = this.#options;
    const record = encodeHighWater(highWaterOf(batch.state, this.identity, systemBootId, log.paranoid));
    const slot = this.#nextSlot;
    this.#nextSlot = slot === 0 ? 1 : 0;
    const { term, vote } = batch.state.hardState;
    const promised = term !== this.#provenTerm || vote !== this.#provenVote;
    this.#device.write(slot, record, log.paranoid || promised, (error) => {
      if (error === null) {
        this.#provenTerm = term;
        this.#provenVote = vote;
      }
      if (error !== null) this.#fail(error);
      else if (this.#failure === null) this.#complete(plan, batch);
    });
  }

  #complete(plan: BatchPlan, batch: EncodedBatch): void {
    const before = this.#index.state;
    this.#index.apply(plan, batch.state);
    this.#commitUnsaved = false;
    if (plan.snapshot !== null) this.#snapshot = plan.snapshot;
    if (plan.install.kind === 'begin') this.#pendingInstall = plan.install.intent;
    else if (plan.install.kind === 'end') this.#pendingInstall = null;
    this.#counts.addBatch(plan.entries.length, batch.bytes);
    if (batch.state.anchor.index > before.anchor.index) {
      this.#reclaimer.add(before.anchor.index + 1, Math.min(batch.state.anchor.index, before.last.index));
    }
    this.#acknowledge();
  }

  #acknowledge(): void {
    const writes = this.#inFlight ?? [];
    this.#counts.writes += writes.length;
    // The batch still counts as in flight during the callbacks, so that their appends become one batch.
    for (const { done } of writes) done(null);
    this.#inFlight = null;
    if (this.#queue.length > 0) this.#scheduleFlush();
    else this.#closeWhenIdle();
  }

  #isReplacing(): boolean {
    return (this.#inFlight ?? []).some(({ work }) => {
      if (work.kind !== 'write') return false;
      const { snapshot, entries } = work.write;
      return snapshot !== null || entries.some(({ index }) => index <= this.lastIndex());
    });
  }

  #pointAt(index: number, { compactThrough }: BatchPlan): LogPoint {
    const { anchor, last, hardState } = this.#index.state;
    if (index === last.index) return last;
    if (index === anchor.index) return anchor;
    const isCommitted = index <= Math.max(hardState.commit, compactThrough);
    if (isCommitted) return committedPoint(this.#store, index, Number(this.term(index)));
    const point = readPoint(this.#store, index);
    if ('what' in point) throw damagedError(this.#options.name, point);
    return point;
  }

  /** Fails the log and all pending writes. The outcome of writes in flight is unknown. */
  #fail(error: unknown): void {
    if (this.#failure !== null) return;
    const cause = toWalError(error, this.#options.name);
    const code = cause.code === 'full' || cause.code === 'damaged' ? cause.code : 'failed';
    const message = `the log failed, and takes nothing more: ${cause.message}`;
    this.#failure = new WalError(code, message, cause.damage === null ? { cause } : { cause, damage: cause.damage });
    const writes = [...(this.#inFlight ?? []), ...this.#queue.takeAll()];
    this.#reclaimer.stop();
    for (const { done } of writes) done(this.#failure);
    this.#inFlight = null;
    this.#closeWhenIdle();
  }

  #closeWhenIdle(): void {
    const waiting = this.#closing;
    if (waiting === null || this.#closed || this.#inFlight !== null || this.#queue.length > 0) return;
    this.#closed = true;
    this.#device.close((deviceError) => {
      this.#store.close((storeError) => {
        const error = this.#failure ?? deviceError ?? storeError;
        const outcome = error === null ? null : toWalError(error, `close ${this.#options.name}`);
        this.#ended = true;
        for (const done of waiting) done(outcome);
      });
    });
  }
}
