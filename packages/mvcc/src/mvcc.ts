/**
 * The API of the state machine: keys with their revisions, leases and watches, stored under one prefix of a store.
 * Applying is synchronous and deterministic: the same calls in the same order give the same state on every member.
 * There are no timers or promises: time comes from the host, `step` does background work, and `collectFlush` returns
 * the writes to make durable.
 *
 * A request that may visit very many keys has several forms with the same result, so that a host can keep its turns
 * short. `range`, `txn`, `deleteRange`, `leaseRevoke` and `hashKv` finish at once. A `start…` form changes keys in
 * steps, and an `open…` form reads in pieces.
 */
import type { StoreRange } from '@understudy/store';
import type { Access, AuthState } from './auth/auth-state.js';
import { bytesOf } from './contracts/key-bytes.js';
import { type Damage, isDamagedRecord } from './contracts/mvcc-error.js';
import { type MvccOptions, type ResolvedOptions, resolveOptions } from './contracts/options.js';
import { type Outcome, refuse } from './contracts/outcome.js';
import type { DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest } from './contracts/request.js';
import type { DeleteRangeResponse, PutResponse, RangeResponse, TxnResponse } from './contracts/response.js';
import { Compaction } from './history/compaction.js';
import { Hashes } from './history/hashes.js';
import type { HashSteps, HashWalk, KvHash } from './history/state-hash.js';
import { Lease, type LeaseView } from './key-index/lease-table.js';
import { largestPrefixes, type PrefixSize } from './key-index/prefix-sizes.js';
import { Lessor } from './leases/lessor.js';
import { type MvccStats, statsOf } from './mvcc-stats.js';
import { piecesOf } from './records/record-ranges.js';
import type { RecordsSum } from './records/records-sum.js';
import { type MemoryUse, memoryOfState } from './requests/memory-use.js';
import type { Allowance } from './requests/omissions.js';
import type { RangeCursor } from './requests/range-cursor.js';
import { Reads } from './requests/reads.js';
import { measureWrite, type WriteSize } from './requests/response-size.js';
import type { Comparisons, OpenTxn } from './requests/txn.js';
import { Writes } from './requests/writes.js';
import { HistoryCopy } from './snapshot/history-copy.js';
import type { KvState } from './state/kv-state.js';
import { assertNoLongChange, type MaybeLong } from './state/long-change.js';
import { Flush, type FlushBatch, type FlushWalk } from './storage/flush.js';
import { IndexSave } from './storage/index-save.js';
import type { MvccDeps } from './storage/mvcc-deps.js';
import type { Opened } from './storage/open-scan.js';
import { openState } from './storage/open-state.js';
import { StoredRecords } from './storage/stored-records.js';
import type { UnreadCheck } from './storage/unread-check.js';
import type { AlarmTable } from './tables/alarm-table.js';
import { CatchUp } from './watch/catch-up.js';
import { WatchHub } from './watch/watch-hub.js';
import type { Watch, WatchRequest, WatchSink } from './watch/watcher.js';

export type OpenOutcome = { readonly ok: true; readonly mvcc: Mvcc } | { readonly ok: false; readonly damage: Damage };

export class Mvcc {
  /** Decides on the leader when leases expire. Not replicated. */
  readonly lessor: Lessor;
  /** Takes the history and the leases of another store. */
  readonly copy: HistoryCopy;
  /** What the store must contain, for verification and repair. */
  readonly stored: StoredRecords;
  private readonly writes: Writes;
  private readonly reads: Reads;
  private readonly hashes: Hashes;
  private readonly compaction: Compaction;
  private readonly flush: Flush;
  private readonly hub: WatchHub;
  private readonly catchUp: CatchUp;
  /** `onWork` was called, and `step` has not finished the work. */
  private signalled = false;

  private constructor(
    private readonly state: KvState,
    private readonly deps: MvccDeps,
    private readonly options: ResolvedOptions,
    opened: Opened,
    /**
     * If a saved index was used, checks the records that were not read. Run it to its end, and close it: watches of
     * ranges wait for it if they need history from before the index.
     */
    readonly unread: UnreadCheck | null,
  ) {
    const { store, prefix, onCorruption } = deps;
    this.lessor = new Lessor(state.leases, options.checkpointIntervalMs);
    this.compaction = new Compaction(state, options, opened.meta?.scrubbed ?? -1);
    this.flush = new Flush(state, this.compaction, prefix, opened, opened.metaChecksum);
    this.stored = new StoredRecords(state, this.flush, prefix);
    const onReady = (): void => this.signal();
    this.hub = new WatchHub(state, onReady, onCorruption !== undefined, options.maxGatheredBytes);
    this.copy = new HistoryCopy(state, this.hub);
    this.writes = new Writes(state, {
      sendEvents: () => this.endApply(),
      gatherEvents: () => this.hub.gatherLong(),
      released: onReady,
    });
    this.reads = new Reads(state, onReady);
    this.hashes = new Hashes(state, this.compaction.hashes, onReady);
    const onFailure = (error: Error): void => {
      if (isDamagedRecord(error)) deps.onDamagedRecord?.();
      (deps.onFailure ?? throwFailure)(error);
    };
    this.catchUp = new CatchUp(
      // If the check finds damage that is then repaired, it never passes.
      { store, state, hub: this.hub, unread: onCorruption ? null : unread, onReady, onFailure, onCorruption },
      prefix,
      options.catchUpRecords,
      options.catchUpBytes,
    );
    this.signal();
  }

  /**
   * `done` gets an error if the store fails (StoreError); damage is an outcome. Throws a RangeError for an option out
   * of range, and StoreError `closed` for a closed store.
   */
  static open(
    deps: MvccDeps,
    options: MvccOptions,
    done: (error: Error | null, outcome: OpenOutcome | null) => void,
  ): void {
    const { prefix } = deps;
    if (!Number.isInteger(prefix) || prefix < 0 || prefix > 255) {
      throw new RangeError(`prefix must be a byte; it is ${prefix}`);
    }
    const resolved = resolveOptions(options);
    openState(deps, resolved, (error, outcome) => {
      if (outcome === null || !outcome.ok) done(error, outcome);
      else done(null, { ok: true, mvcc: new Mvcc(outcome.state, deps, resolved, outcome.opened, outcome.unread) });
    });
  }

  /** Starts at 1, and is incremented by each request that changes keys. */
  get revision(): number {
    return this.state.revision;
  }

  /** -1 before the first compaction. */
  get compactedRevision(): number {
    return this.state.compacted;
  }

  /** History before this revision is removed from memory, and with the next flush from the store. At most `compactedRevision`. */
  get physicallyCompactedRevision(): number {
    return this.compaction.scrubbed;
  }

  /** The oldest revision that an open reader needs; Infinity if there is none. Compaction does not go beyond it. */
  get pinnedRevision(): number {
    return this.state.pins.oldestRevision;
  }

  /** flushedRevision <= revision */
  get flushedRevision(): number {
    return this.flush.revision;
  }

  /** As of the last `collectFlush`, or of the opening. */
  get recordsSum(): RecordsSum {
    return this.flush.sum;
  }

  /** Users and roles. They are changed through the log like keys, but changes make no revision and no event. */
  get auth(): AuthState {
    return this.state.auth;
  }

  /** Alarms of members. Changes make no revision and no event. */
  get alarms(): AlarmTable {
    return this.state.alarms;
  }

  put(request: PutRequest, allowance?: Allowance): Outcome<PutResponse> {
    return this.writes.put(request, allowance);
  }

  range(request: RangeRequest): Outcome<RangeResponse> {
    return this.reads.range(request);
  }

  /** Like `range`, in pieces, for ranges too large for one turn. Close it: it pins its revision. */
  openRange(request: RangeRequest): Outcome<{ readonly cursor: RangeCursor }> {
    return this.reads.openRange(request);
  }

  deleteRange(request: DeleteRangeRequest, allowance?: Allowance): Outcome<DeleteRangeResponse> {
    return this.writes.deleteRange(request, allowance);
  }

  /**
   * Like `deleteRange`, but deletes very many keys in steps, for a host whose turns must be short. Until the last step,
   * readers see the state before the change, and nothing else may be applied or flushed (`misuse`).
   */
  startDeleteRange(request: DeleteRangeRequest, allowance?: Allowance): MaybeLong<Outcome<DeleteRangeResponse>> {
    return this.writes.startDeleteRange(request, allowance);
  }

  txn(request: TxnRequest, allowance?: Allowance): Outcome<TxnResponse> {
    return this.writes.txn(request, allowance);
  }

  /**
   * Makes the comparisons of a transaction that only reads, in steps, for one that compares very many keys. Call `step`
   * until it returns true, then `openTxn`, and close them: later compactions wait for that.
   */
  openComparisons(request: TxnRequest): Outcome<{ readonly comparisons: Comparisons }> {
    return this.reads.openComparisons(request);
  }

  /**
   * Like `txn`, for a transaction that only reads: its ranges are read in pieces, as with `openRange`. Close them all. With
   * `comparisons` of the same request, they are as of the same revision.
   */
  openTxn(request: TxnRequest, comparisons: Comparisons | null = null): Outcome<OpenTxn> {
    return this.reads.openTxn(request, comparisons);
  }

  /** Like `txn`, in steps as with `startDeleteRange`. */
  startTxn(request: TxnRequest, allowance?: Allowance): MaybeLong<Outcome<TxnResponse>> {
    return this.writes.startTxn(request, allowance);
  }

  /**
   * Removes the history before `revision`, except versions that are live at it. Refused as `compacted` if this was done
   * already. Takes effect at once; `step` removes the records in the background.
   */
  compact(revision: number): Outcome<{ readonly revision: number }> {
    assertNoLongChange(this.state);
    if (revision <= this.state.compacted) return refuse('compacted');
    if (revision > this.state.revision) return refuse('future-revision');
    // Watches that are up to date get their previous versions while these can still be read.
    this.endApply();
    this.compaction.hashes.add(revision, this.state.compacted);
    this.state.compacted = revision;
    this.signal();
    return { ok: true, revision: this.state.revision };
  }

  /** `ttl` is in seconds and is raised to `minLeaseTtl`. The outcome contains the granted one. */
  leaseGrant(id: bigint, ttl: number): Outcome<{ readonly id: bigint; readonly ttl: number }> {
    const lease = this.state.leases.grant(id, ttl, this.options.minLeaseTtl);
    return lease instanceof Lease ? { ok: true, id, ttl: lease.ttl } : lease;
  }

  /** Deletes the lease's keys, in key order, in one revision. */
  leaseRevoke(id: bigint): Outcome<{ readonly revision: number }> {
    return this.writes.leaseRevoke(id);
  }

  /** Like `leaseRevoke`, in steps as with `startDeleteRange`. */
  startLeaseRevoke(id: bigint): MaybeLong<Outcome<{ readonly revision: number }>> {
    return this.writes.startLeaseRevoke(id);
  }

  /**
   * Stores the remaining seconds of a long lease, so that a new leader does not start it anew; 0 removes the
   * checkpoint.
   */
  leaseCheckpoint(id: bigint, remainingTtl: number): Outcome<{ readonly remainingTtl: number }> {
    const lease = this.state.leases.get(id);
    if (lease === undefined) return refuse('lease-not-found');
    this.state.leases.checkpoint(lease, remainingTtl);
    return { ok: true, remainingTtl: lease.remainingTtl };
  }

  /** Listing the keys sorts them all. */
  lease(id: bigint): LeaseView | undefined {
    const lease = this.state.leases.get(id);
    return lease === undefined ? undefined : this.state.leases.view(lease, true);
  }

  /** Like `lease`, but the list of keys is empty, so the cost does not depend on their number. */
  leaseWithoutKeys(id: bigint): LeaseView | undefined {
    const lease = this.state.leases.get(id);
    return lease === undefined ? undefined : this.state.leases.view(lease, false);
  }

  /** Whether `holds` is true for every key on the lease; true if there is no such lease. */
  everyLeasedKey(id: bigint, holds: (key: Uint8Array) => boolean): boolean {
    const lease = this.state.leases.get(id);
    if (lease === undefined) return true;
    for (const { key } of this.state.leases.keysOf(lease)) if (!holds(bytesOf(key))) return false;
    return true;
  }

  /** Whether a user may read, or write, every key on the lease; true if there is no such lease. */
  mayAccessLease(user: string, access: Access, id: bigint): boolean {
    const { auth, leases, index } = this.state;
    const lease = leases.get(id);
    if (lease === undefined || lease.keyCount === 0 || auth.isRoot(user)) return true;
    return auth.permitted(user)[access].hasAllOf(lease, leases, (key) => index.get(key)?.lease === lease);
  }

  /** Ascending. */
  leaseIds(): bigint[] {
    return Array.from(this.state.leases.ids());
  }

  /** Like `leaseIds`, for very many leases. */
  sortedLeaseIds(): BigInt64Array {
    return this.state.leases.ids();
  }

  /** Sends the events of applied requests to the watches. Call it once after each run of requests. */
  endApply(): void {
    this.hub.notify();
  }

  watch(request: WatchRequest, sink: WatchSink): Outcome<{ readonly watch: Watch }> {
    return this.hub.watch(request, sink);
  }

  /** Continues the watches that wait for a damaged record: see `onCorruption`. */
  retryWatches(): void {
    this.hub.retryStalled();
  }

  /**
   * Call it before `retryWatches` if a check of all records has found nothing to repair. A watch that waits at the same
   * revision as at the last call ends as if that were compacted.
   */
  endStalledWatches(): void {
    this.hub.endStalled();
  }

  /**
   * Moves every watch to another state of the same cluster, as after an installed snapshot. Do not use this one any
   * more.
   */
  moveWatchesTo(next: Mvcc): void {
    this.endApply();
    this.catchUp.close();
    this.hub.moveTo(next.hub);
  }

  /** Does a limited amount of background work, for compaction and for watches that are behind. True if there is more. */
  step(): boolean {
    this.signalled = true;
    this.endApply();
    this.catchUp.step();
    this.compaction.step();
    this.signalled = this.hub.hasDue || this.catchUp.ready || this.compaction.ready;
    return this.signalled;
  }

  /**
   * True if compaction needs a flush to delete records or to continue, or a watch to read what was copied. The host must
   * then flush even if nothing was applied, or a full store would stay full. Check it after each `step`.
   */
  get awaitsFlush(): boolean {
    return this.compaction.awaitsFlush || this.catchUp.awaitsFlush;
  }

  /** The size of the records that stay in memory until a flush. */
  get unflushedBytes(): number {
    return this.state.log.bytes;
  }

  /**
   * The changes since the last call, to be written as one batch with the host's applied record. Call `flushed` before
   * the next `collectFlush`. If writing the batch fails, stop the process: the next start shows whether the store has
   * the batch.
   */
  collectFlush(): FlushBatch {
    const walk = this.beginFlush();
    const writes = walk.next(Number.POSITIVE_INFINITY);
    return { writes, sum: walk.sum, revision: walk.revision };
  }

  /** Like `collectFlush`, in pieces that still make one batch. Requests may be applied in between. */
  beginFlush(): FlushWalk {
    assertNoLongChange(this.state);
    this.endApply();
    return this.flush.begin();
  }

  /**
   * Call it when the batch is durable. With `maxRecords`, its memory is released in pieces: call it until it returns
   * true.
   */
  flushed(maxRecords: number = Number.POSITIVE_INFINITY): boolean {
    const done = this.flush.finish(maxRecords);
    if (done) this.signal();
    return done;
  }

  /** The key index as of the last flush, in pieces, for `savedIndex`. Close it: compaction waits for it. */
  saveIndex(): IndexSave {
    return new IndexSave(this.state, this.flush.revision, () => this.signal());
  }

  /**
   * A hash over the history up to `revision`, computed in steps; 0 means the current revision. Members with the same
   * compacted revision have the same hash. Close it: later compactions wait for it.
   */
  openHash(revision: number): Outcome<{ readonly walk: HashWalk }> {
    return this.hashes.openHash(revision);
  }

  /**
   * Like `openHash`, but the hash of a revision stays the same when that revision is compacted, as in etcd: it is the one
   * from before, with the compacted revision of that time. Kept for the last ten compactions since the opening.
   */
  openLastingHash(revision: number): Outcome<{ readonly walk: HashSteps }> {
    return this.hashes.openLastingHash(revision);
  }

  /** Like `openHash`, in one step. */
  hashKv(revision: number): Outcome<KvHash> {
    return this.hashes.hashKv(revision);
  }

  /** Ranges of the store that together contain all records, with a similar number of versions in each. */
  recordRanges(pieces: number): StoreRange[] {
    return piecesOf(this.deps.prefix, this.state.revision, pieces);
  }

  /** Estimates what the state keeps in memory, apart from caches and records that are not flushed. */
  memory(): MemoryUse {
    return memoryOfState(this.state);
  }

  /**
   * Counts the memory that a transaction needs at most, in steps, and reads no value. The count ends early if the response
   * exceeds `maxBytes`. Deletions take a walk over their keys, so they are counted only on request.
   */
  measureWrite(request: TxnRequest, maxBytes: number, countsDeletions = false): Generator<undefined, WriteSize> {
    return measureWrite(this.state, request, maxBytes, countsDeletions);
  }

  /** The size of all keys, then of up to ten prefixes, largest first. It works in short steps, and reads no value. */
  largestPrefixes(): Generator<undefined, PrefixSize[]> {
    return largestPrefixes(this.state.index);
  }

  stats(): MvccStats {
    return statsOf(this.state, this.hub, this.compaction);
  }

  private signal(): void {
    const { hub, catchUp, compaction } = this;
    if (this.signalled || !(hub.hasDue || catchUp.ready || catchUp.awaitsFlush || compaction.ready)) return;
    this.signalled = true;
    this.deps.onWork?.();
  }
}

function throwFailure(error: Error): never {
  throw error;
}
