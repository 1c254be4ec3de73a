/**
 * Reads history for watchers that are behind, a limited number of records and bytes at a time, in whole revisions. For
 * a single key, the index gives its versions directly. For ranges, history is read in order, once for all watchers that
 * need the same revisions. The watchers take turns, and every fourth turn of a range goes to the range that is furthest
 * behind: so all meet, and history is not read once for each. Gathering and sending take as many steps as the
 * clock demands. If the events exceed the limit of memory, fewer revisions are read; a single one is passed on unread.
 */

import type { Store, StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { RESULT_BYTES } from '../contracts/key-value.js';
import { type Damage, isDamagedRecord, MvccError } from '../contracts/mvcc-error.js';
import { revisionRange } from '../records/record-key.js';
import { faultOf, keyBytesOf, mainOf, subOf } from '../records/version-record.js';
import { FIRST_REVISION, type KvState } from '../state/kv-state.js';
import { READ_WORK, TimeSlice } from '../state/time-slice.js';
import type { Segment } from '../state/unflushed-log.js';
import type { UnreadCheck } from '../storage/unread-check.js';
import { Change } from './change.js';
import { MAX_GATHERED, type WatchHub } from './watch-hub.js';
import type { Watcher } from './watcher.js';

export interface CatchUpDeps {
  readonly store: Store;
  readonly state: KvState;
  readonly hub: WatchHub;
  /** See `Mvcc.unread`. Reads of the records that it covers wait for it. */
  readonly unread: UnreadCheck | null;
  /** A read has ended, and there may be more to do. */
  readonly onReady: () => void;
  /** Reading failed: StoreError, or MvccError `damaged-record`. */
  readonly onFailure: (error: Error) => void;
  /** See `MvccDeps`. */
  readonly onCorruption: ((damage: Damage) => void) | undefined;
}

interface UnflushedRevision {
  readonly main: number;
  readonly segment: Segment;
  readonly begin: number;
  readonly end: number;
}

export class CatchUp {
  /** A read of the store is in progress, or waits for the check of what it would read. */
  private reading = false;
  private closed = false;
  /** The rest of the work for the watchers that are `reading`. */
  private delivery: Generator<void, void> | null = null;
  private readonly slice: TimeSlice;
  /** How often history was read for ranges. */
  private turns = 0;
  /** Records read in this step, plus one for each watcher that it served. */
  private records = 0;
  private bytes = 0;

  constructor(
    private readonly deps: CatchUpDeps,
    private readonly prefix: number,
    private readonly maxRecords: number,
    private readonly maxBytes: number,
  ) {
    this.slice = new TimeSlice(deps.state.now);
  }

  get ready(): boolean {
    if (this.reading || this.closed) return false;
    return this.delivery !== null || (this.deps.hub.behind.size > 0 && !this.awaitsFlush);
  }

  /** Copied records are found only in the store. */
  get awaitsFlush(): boolean {
    return this.deps.hub.behind.size > 0 && this.deps.state.log.copied.size > 0;
  }

  close(): void {
    this.closed = true;
  }

  step(): void {
    this.records = 0;
    this.bytes = 0;
    this.slice.restart();
    while (!this.full && this.ready) {
      if (this.delivery !== null) {
        this.continueDelivery();
        continue;
      }
      const watcher = this.deps.hub.behind.first as Watcher;
      this.records++;
      this.slice.spend(READ_WORK);
      if (this.deps.hub.endIfCompacted(watcher)) continue;
      if (watcher.to === null) this.followKey(watcher);
      else this.followRanges(++this.turns % 4 === 0 ? this.earliest(watcher) : watcher.minRevision);
    }
  }

  private followRanges(first: number): void {
    if (first < this.deps.state.log.first) this.followStore(first);
    else this.beginDelivery(first, first - 1, [], this.takeUnflushed(first, true));
  }

  /** The lowest revision that a range from `watcher` on needs, and that can be read now. */
  private earliest(watcher: Watcher): number {
    const { state, unread } = this.deps;
    const readable = Math.max(state.compacted, unread === null || unread.isPassed ? 0 : unread.revision + 1);
    let first = watcher.minRevision;
    for (let other = watcher.next; other !== null; other = other.next) {
      if (other.to !== null && other.minRevision >= readable) first = Math.min(first, other.minRevision);
    }
    return first;
  }

  /** A read of the store ends with fewer records, unless a revision has more. */
  private isLong(records: number): boolean {
    return records >= 2 * this.maxRecords;
  }

  /** Delivers the stored records from revision `first` to `lastStored`, and the revisions that follow in memory. */
  private beginDelivery(
    first: number,
    lastStored: number,
    stored: readonly Uint8Array[],
    unflushed: readonly UnflushedRevision[],
  ): void {
    const last = lastStored + unflushed.length;
    const records = unflushed.reduce((sum, { begin, end }) => sum + end - begin, stored.length);
    const isLong = this.isLong(records);
    this.deps.hub.beginReading(first, last, isLong ? MAX_GATHERED / records : Number.POSITIVE_INFINITY);
    this.delivery = this.deliver(first, last, this.gather(stored, unflushed, isLong), isLong);
    this.continueDelivery();
  }

  private continueDelivery(): void {
    if (this.delivery?.next().done) this.delivery = null;
  }

  /** Each `yield` ends a step. */
  private *deliver(first: number, upTo: number, gathering: Iterable<number>, isLong: boolean): Generator<void, void> {
    const { hub, state } = this.deps;
    // Compaction must not remove the versions before they are read.
    const unpin = state.pins.pinRevision(first);
    let last = upTo;
    if (isLong) yield;
    for (const main of gathering) {
      // All its watchers may have been cancelled.
      if (hub.reading.size === 0) break;
      if (hub.historyBytes > hub.maxGatheredBytes) {
        hub.cutReading(main);
        last = main - 1;
        break;
      }
      if (this.slice.spend(READ_WORK + hub.behind.size) || (isLong && this.full)) yield;
    }
    unpin();
    if (last < first) return yield* this.deliverLong(first);
    for (const watcher of hub.reading) {
      const work = READ_WORK + watcher.gathered.length;
      hub.advance(watcher, last);
      if (this.slice.spend(work)) yield;
    }
    hub.reading.clear();
  }

  /** For a revision whose events alone exceed the limit. */
  private *deliverLong(main: number): Generator<void, void> {
    const { hub } = this.deps;
    hub.beginReading(main, main, Number.POSITIVE_INFINITY);
    for (const watcher of hub.reading) {
      if (hub.endIfCompacted(watcher)) continue;
      for (const _ of hub.advanceLong(watcher)) if (this.slice.spend()) yield;
      if (this.slice.spend(READ_WORK)) yield;
    }
    hub.reading.clear();
  }

  /** Gathers the events of one record after another, and yields its revision. Short history was counted when it was selected. */
  private *gather(
    stored: readonly Uint8Array[],
    unflushed: readonly UnflushedRevision[],
    isLong: boolean,
  ): Generator<number, void> {
    const { hub, state } = this.deps;
    for (const record of stored) {
      hub.gather(keyOf(keyBytesOf(record)), record, mainOf(record));
      if (isLong) this.count(record.length);
      yield mainOf(record);
    }
    for (const { main, segment, begin, end } of unflushed) {
      for (let at = begin; at < end; at++) {
        // It may be flushed between two steps, so it is found through the index. The lists of a segment run in parallel.
        hub.gatherVersion(state.index.table.entry(segment.keyIds.at(at) as number), main, at - begin);
        if (isLong) this.count(segment.sizes.at(at) as number);
        yield main;
      }
    }
  }

  private count(recordBytes: number): void {
    this.records++;
    this.bytes += recordBytes;
  }

  private get full(): boolean {
    return this.records >= this.maxRecords || this.bytes >= this.maxBytes || this.slice.isOver;
  }

  private followKey(watcher: Watcher): void {
    const { hub, state } = this.deps;
    const entry = state.index.get(watcher.from);
    let last = hub.notified;
    if (entry !== undefined) {
      let previous = 0;
      for (let position = entry.countBefore(watcher.minRevision); position < entry.count; position++) {
        const main = entry.mainAt(position);
        if (main > hub.notified) break;
        if (this.full && main !== previous && previous !== 0) {
          last = previous;
          break;
        }
        previous = main;
        if (entry.liveAt(position) ? watcher.request.noPut : watcher.request.noDelete) continue;
        this.slice.spend(READ_WORK);
        try {
          const change = new Change(state, watcher.from, state.reader.copy(entry, position));
          hub.gatherFor(watcher, change);
          this.count(change.bytes);
        } catch (error) {
          hub.stall(watcher, error);
        }
        if (!watcher.isReceiving) return;
      }
    }
    hub.advance(watcher, last);
  }

  /** Selects unflushed revisions from `first` on, up to the limits of this step. A long revision is read alone. */
  private takeUnflushed(first: number, atLeastOne: boolean): UnflushedRevision[] {
    const { hub, state } = this.deps;
    const taken: UnflushedRevision[] = [];
    for (let main = first; main <= hub.notified; main++) {
      const segment = state.log.segmentOf(main);
      const revision = { main, segment, begin: segment.startOf(main), end: segment.startOf(main + 1) };
      if (this.full || this.isLong(revision.end - revision.begin))
        return atLeastOne && main === first ? [revision] : taken;
      taken.push(revision);
      this.records += revision.end - revision.begin;
      for (let at = revision.begin; at < revision.end; at++) this.bytes += segment.sizes.at(at) as number;
    }
    return taken;
  }

  /** Reads flushed history from revision `first` on, at least one whole revision. */
  private followStore(first: number): void {
    const { unread, onReady } = this.deps;
    if (unread !== null && !unread.isPassed && first <= unread.revision) {
      this.reading = true;
      unread.whenPassed(() => {
        this.reading = false;
        onReady();
      });
      return;
    }
    const flushed = this.deps.state.log.first - 1;
    const begin = { first: Math.max(first, FIRST_REVISION + 1), compacted: this.deps.state.compacted };
    const cursor = this.deps.store.cursor(revisionRange(this.prefix, first, flushed));
    const unpin = this.deps.state.pins.pinRevision(first);
    const close = (): void => {
      cursor.close();
      unpin();
    };
    const found: Uint8Array[] = [];
    let bytes = 0;
    this.reading = true;
    const read = (): void => cursor.next(this.maxRecords, take);
    const take = (error: Error | null, records: readonly StoreRecord[]): void => {
      if (this.closed) {
        close();
        return;
      }
      const failure = error ?? this.damaged(append(found, records, begin, this.deps.onCorruption !== undefined));
      if (failure !== null) {
        close();
        this.fail(first, failure);
        return;
      }
      for (const { value } of records) bytes += value.length;
      const newest = found[found.length - 1];
      const ended = records.length === 0;
      // The newest revision may be incomplete: only the first record of the next one shows its end.
      const last = ended || newest === undefined ? flushed : mainOf(newest) - 1;
      if (last < first && bytes + found.length * RESULT_BYTES > this.deps.hub.maxGatheredBytes) {
        close();
        this.reading = false;
        this.delivery = this.deliverLong(first);
        this.deps.onReady();
        return;
      }
      if (!ended && (last < first || (found.length < this.maxRecords && bytes < this.maxBytes))) {
        read();
        return;
      }
      close();
      const count = found.findLastIndex((record) => mainOf(record) <= last) + 1;
      const isShort = count < this.deps.state.changeCounts.between(first, last);
      const shortage = this.damaged(isShort ? `history lacks versions of revisions ${first} to ${last}` : null);
      if (shortage !== null) {
        this.fail(first, shortage);
        return;
      }
      this.reading = false;
      this.records = found.length;
      this.bytes = bytes;
      this.slice.restart();
      this.finish(found.slice(0, count), first, last);
      this.deps.onReady();
    };
    read();
  }

  /** Reports a fault of the history that was read, if there is one. */
  private damaged(message: string | null): MvccError | null {
    if (message === null) return null;
    this.deps.onCorruption?.({ kind: 'wrong-sum', message });
    return new MvccError('damaged-record', message);
  }

  /** History from revision `first` on could not be read. */
  private fail(first: number, error: Error): void {
    const { hub, onCorruption, onFailure, onReady } = this.deps;
    if (onCorruption === undefined || !isDamagedRecord(error)) {
      onFailure(error);
      return;
    }
    for (const watcher of hub.behind.all()) {
      if (watcher.to !== null && watcher.minRevision === first) hub.stall(watcher, error);
    }
    this.reading = false;
    onReady();
  }

  /**
   * Delivers the records from the store, up to revision `last`, together with those that follow in memory, so that the
   * boundary between the two does not split a batch.
   */
  private finish(found: readonly Uint8Array[], first: number, last: number): void {
    const { state } = this.deps;
    // False after another flush, or if compaction has removed the next revisions meanwhile.
    const followsInMemory = last + 1 === state.log.first && last + 1 >= state.compacted;
    this.beginDelivery(first, last, found, followsInMemory ? this.takeUnflushed(last + 1, false) : []);
  }
}

/**
 * Appends records to `found`, which must begin at revision `first`. Returns their fault, if they have one. The compacted
 * revision may lack any of its versions: etcd drops its deletions, and one that a restore has raised never had any.
 */
function append(
  found: Uint8Array[],
  records: readonly StoreRecord[],
  { first, compacted }: { readonly first: number; readonly compacted: number },
  areVerified: boolean,
): string | null {
  let previous = found[found.length - 1];
  for (const { value } of records) {
    if (!areVerified && faultOf(value) !== null) return 'a version in the database is not what was written';
    const main = mainOf(value);
    const sub = subOf(value);
    const current = previous === undefined ? first : mainOf(previous);
    const nextSub = previous === undefined ? 0 : subOf(previous) + 1;
    const mayLack = current === compacted;
    const follows =
      main === current
        ? sub === nextSub || (mayLack && sub > nextSub)
        : main === current + 1 && sub === 0 && (mayLack || nextSub > 0);
    if (!follows) return `history has a gap before version ${main}.${sub}`;
    found.push(value);
    previous = value;
  }
  return null;
}
