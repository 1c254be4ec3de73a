/**
 * Reads history for watchers that are behind, a limited number of records and bytes at a time, in whole revisions. For
 * a single key, the index gives its versions directly. For ranges, history is read in order, once for all watchers that
 * need the same revisions. The watchers take turns, and every fourth turn of a range goes to the range that is furthest
 * behind: so all meet, and history is not read once for each. The events of a large revision are gathered in several steps, and sent
 * in the last one.
 */
import type { Store, StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { type Damage, isDamagedRecord, MvccError } from '../contracts/mvcc-error.js';
import { revisionRange } from '../records/record-key.js';
import { faultOf, keyBytesOf, mainOf, subOf } from '../records/version-record.js';
import { FIRST_REVISION, type KvState } from '../state/kv-state.js';
import type { UnreadCheck } from '../storage/unread-check.js';
import { Change } from './change.js';
import type { WatchHub } from './watch-hub.js';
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

/** History that is gathered in several steps, for the watchers that are `reading`. */
interface LongRead {
  /** The revision that it ends with. */
  readonly last: number;
  readonly records: number;
  /** Gathers the events of a record, and returns its size. */
  readonly gather: (at: number) => number;
  readonly unpin: () => void;
  /** The next record. */
  at: number;
}

export class CatchUp {
  /** A read of the store is in progress, or waits for the check of what it would read. */
  private reading = false;
  private closed = false;
  private long: LongRead | null = null;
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
  ) {}

  get ready(): boolean {
    if (this.reading || this.closed) return false;
    return this.long !== null || (this.deps.hub.behind.size > 0 && !this.awaitsFlush);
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
    while (!this.full && this.ready) {
      if (this.long !== null) {
        this.continueLong(this.long);
        continue;
      }
      const watcher = this.deps.hub.behind.first as Watcher;
      this.records++;
      if (this.deps.hub.endIfCompacted(watcher)) continue;
      if (watcher.to === null) this.followKey(watcher);
      else this.followRanges(++this.turns % 4 === 0 ? this.earliest(watcher) : watcher.minRevision);
    }
  }

  private followRanges(first: number): void {
    if (first < this.deps.state.log.first) this.followStore(first);
    else if (this.isLong(this.recordsOf(first))) this.followLongRevision(first);
    else this.advanceFrom(first, this.gatherMemory(first, first));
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

  /** The number of records in an unflushed revision. */
  private recordsOf(main: number): number {
    const segment = this.deps.state.log.segmentOf(main);
    return segment.startOf(main + 1) - segment.startOf(main);
  }

  /** The revision may be flushed between two steps. So its records are found through the index. */
  private followLongRevision(main: number): void {
    const { hub, state } = this.deps;
    const segment = state.log.segmentOf(main);
    const begin = segment.startOf(main);
    this.beginLong(main, main, this.recordsOf(main), (sub) => {
      const at = begin + sub;
      // The casts are sound: the lists of a segment run in parallel.
      hub.gatherVersion(state.index.table.entry(segment.keyIds.at(at) as number), main, sub);
      return segment.sizes.at(at) as number;
    });
  }

  private beginLong(first: number, last: number, records: number, gather: LongRead['gather']): void {
    this.deps.hub.beginReading(first, last);
    // Compaction must not remove the versions before they are read.
    const unpin = this.deps.state.pins.pinRevision(first);
    this.long = { last, records, gather, unpin, at: 0 };
  }

  private continueLong(long: LongRead): void {
    const { hub } = this.deps;
    // All its watchers may have been cancelled.
    while (long.at < long.records && hub.reading.size > 0) {
      if (this.full) return;
      this.records++;
      this.bytes += long.gather(long.at++);
    }
    this.long = null;
    long.unpin();
    hub.endReading(long.last);
  }

  private get full(): boolean {
    return this.records >= this.maxRecords || this.bytes >= this.maxBytes;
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
        this.records++;
        this.bytes += entry.sizeAt(position);
        try {
          hub.gatherFor(watcher, new Change(state, watcher.from, state.reader.copy(entry, position)));
        } catch (error) {
          hub.stall(watcher, error);
        }
        if (!watcher.isReceiving) return;
      }
    }
    hub.advance([watcher], last);
  }

  /**
   * Reads unflushed history from revision `begin` on, for watchers that need nothing before `first`, until the limits
   * of this step are reached, or a long revision. Returns the last revision read, or begin - 1 if there was none.
   */
  private gatherMemory(begin: number, first: number): number {
    const { hub, state } = this.deps;
    let main = begin;
    for (; main <= hub.notified && !this.full && !this.isLong(this.recordsOf(main)); main++) {
      const segment = state.log.segmentOf(main);
      const end = segment.startOf(main + 1);
      for (let at = segment.startOf(main); at < end; at++) {
        this.records++;
        this.bytes += segment.sizes.at(at) as number;
        hub.gatherUnflushed(hub.behind, segment, at, main, first);
      }
    }
    return main - 1;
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
    const begin = [Math.max(first, FIRST_REVISION + 1)];
    // If a restore has raised the revision, the compacted revision has no versions.
    if (first === this.deps.state.compacted) begin.push(first + 1);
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
      this.finish(found, first, last);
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
    const { hub, state } = this.deps;
    if (this.isLong(found.length)) {
      this.beginLong(first, last, found.length, (at) => {
        const record = found[at] as Uint8Array;
        const main = mainOf(record);
        if (main <= last) hub.gather(hub.reading, keyOf(keyBytesOf(record)), record, main, first);
        return record.length;
      });
      return;
    }
    for (const record of found) {
      const main = mainOf(record);
      if (main > last) break;
      hub.gather(hub.behind, keyOf(keyBytesOf(record)), record, main, first);
    }
    // False after another flush, or if compaction has removed the next revisions meanwhile.
    const followsInMemory = last + 1 === state.log.first && last + 1 >= state.compacted;
    this.advanceFrom(first, followsInMemory ? this.gatherMemory(last + 1, first) : last);
  }

  /** Advances all watchers that are behind and needed nothing before `first`: they have everything up to `last` now. */
  private advanceFrom(first: number, last: number): void {
    const { hub } = this.deps;
    const served: Watcher[] = [];
    for (const watcher of hub.behind.all()) {
      if (watcher.minRevision >= first && watcher.minRevision <= last) served.push(watcher);
    }
    hub.advance(served, last);
  }
}

/**
 * Appends records to `found`, which must begin at one of the revisions in `begin`. Returns their fault, if they
 * have one.
 */
function append(
  found: Uint8Array[],
  records: readonly StoreRecord[],
  begin: readonly number[],
  areVerified: boolean,
): string | null {
  let previous = found[found.length - 1];
  for (const { value } of records) {
    if (!areVerified && faultOf(value) !== null) return 'a version in the store is not what was written';
    const main = mainOf(value);
    const sub = subOf(value);
    const follows =
      previous === undefined
        ? begin.includes(main) && sub === 0
        : (main === mainOf(previous) && sub === subOf(previous) + 1) || (main === mainOf(previous) + 1 && sub === 0);
    if (!follows) return `history has a gap before version ${main}.${sub}`;
    found.push(value);
    previous = value;
  }
  return null;
}
