/**
 * Delivers events to watchers. A watcher is synced (gets new events with each call of `notify`), behind (reads history)
 * or blocked (its receiver is slow, and it will read history when it resumes). So no events wait for a receiver. A watcher that
 * would join the synced ones while the events of a long change are gathered waits, and reads them from history. Each watcher
 * gets every matching revision from its first one on, once, in order and never split, or an error if it is compacted.
 *
 * Applying never waits long for watchers. If gathering runs out of time or memory, the watchers of the remaining changes
 * fall behind. If sending runs out of time, the next `notify` goes on.
 */

import { endOf, keyOf } from '../contracts/key-bytes.js';
import { type Event, RESULT_BYTES } from '../contracts/key-value.js';
import { isDamagedRecord, MvccError } from '../contracts/mvcc-error.js';
import type { Outcome } from '../contracts/outcome.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import type { KvState } from '../state/kv-state.js';
import { STEP_READS, type Steps } from '../state/long-change.js';
import { READ_WORK, TimeSlice } from '../state/time-slice.js';
import type { Segment } from '../state/unflushed-log.js';
import { Change } from './change.js';
import { LongRevision } from './long-revision.js';
import { shapesOf } from './shapes.js';
import { type Watch, Watcher, type WatchRequest, type WatchSink } from './watcher.js';
import { WatcherGroup } from './watcher-group.js';

/** The time for gathering, and again for sending. Falling behind costs more, so a usual batch must fit easily. */
const NOTIFY_MS = 10;
/** Limits the heap that the watchers of a large revision use together. */
export const MAX_GATHERED = 1_000_000;

interface LongGathering {
  readonly main: number;
  /** Watchers with events of it. */
  readonly touched: Watcher[];
  /** Events gathered for further watchers of the same change. */
  copies: number;
}

export class WatchHub {
  readonly shapes: readonly object[];
  readonly behind = new WatcherGroup();
  /** Those of them that get the history that is being read. None joins it later. */
  readonly reading = new Set<Watcher>();
  private readonly synced = new WatcherGroup();
  private readonly blocked = new Set<Watcher>();
  private readonly stalled = new Set<Watcher>();
  /** The revision at which a watcher was last stalled although the store was intact. */
  private readonly unexplained = new WeakMap<Watcher, number>();
  /** Watchers whose next revision is that of `long`. Empty if there is none. */
  private readonly waiting = new Set<Watcher>();
  /** Synced watchers have received all events up to this revision. notified <= state.revision */
  notified: number;
  /** Synced watchers with gathered events, in the order in which they are sent. Some may have left since. */
  private touched: Watcher[] = [];
  private readonly slice: TimeSlice;
  private readonly matched: Watcher[] = [];
  /** The revision that a long change will make, if its events are being gathered or are gathered. */
  private long: LongGathering | null = null;
  /** The memory of all events that were ever gathered for synced watchers. */
  private newBytes = 0;
  /** The memory of the events that were gathered since `beginReading`. */
  historyBytes = 0;

  constructor(
    private readonly state: KvState,
    /** Called when a watcher needs to read history, or events are left to send. */
    private readonly onWork: () => void,
    /** The host repairs damaged records. Otherwise their errors are thrown. */
    private readonly awaitsRepairs = false,
    /** See the option. */
    readonly maxGatheredBytes = Number.POSITIVE_INFINITY,
  ) {
    this.shapes = shapesOf(state);
    this.notified = state.revision;
    this.slice = new TimeSlice(state.now, NOTIFY_MS);
  }

  /** Events are left for the next `notify`. */
  get hasDue(): boolean {
    return this.touched.length > 0;
  }

  get size(): number {
    return this.synced.size + this.waiting.size + this.behindSize + this.blocked.size;
  }

  get behindSize(): number {
    return this.behind.size + this.stalled.size;
  }

  get blockedSize(): number {
    return this.blocked.size;
  }

  watch(request: WatchRequest, sink: WatchSink): Outcome<{ readonly watch: Watch }> {
    // Whoever sets this limit relies on it to protect the heap.
    if ('maxEvents' in request) {
      throw new MvccError('misuse', "a watch has no maxEvents; use the option maxGatheredBytes and a sink's long");
    }
    const from = request.key.length === 0 ? '\0' : keyOf(request.key);
    const to = request.rangeEnd.length === 0 ? null : endOf(request.rangeEnd);
    if (to !== null && from >= to) return { ok: false, reason: 'empty-watch-range' };
    const minRevision = request.startRevision > 0 ? request.startRevision : this.state.revision + 1;
    const watcher = new Watcher(this, from, to, minRevision, request, sink);
    this.place(watcher);
    return { ok: true, watch: watcher };
  }

  /** Sends the changes since the last call to the synced watchers, as one batch for each. */
  notify(): void {
    const first = this.notified + 1;
    const { revision, log } = this.state;
    this.notified = revision;
    const longMain = this.endLong();
    if (this.synced.size === 0 && !this.hasDue) return;
    this.slice.restart();
    for (let main = first; main <= revision; main++) {
      if (main === longMain) continue;
      const segment = log.segmentOf(main);
      const end = segment.startOf(main + 1);
      for (let at = segment.startOf(main); at < end; at++) this.gatherNew(segment, at, main);
    }
    this.sendDue();
  }

  private sendDue(): void {
    const { touched, slice } = this;
    if (touched.length === 0) return;
    this.touched = [];
    slice.restart();
    for (const watcher of touched) {
      if (watcher.status !== 'synced' || watcher.gathered.length === 0) continue;
      if (slice.isOver) {
        this.touched.push(watcher);
        continue;
      }
      slice.spend(READ_WORK + watcher.gathered.length);
      this.offer(watcher, this.notified);
    }
    if (this.hasDue) this.onWork();
  }

  /**
   * Gathers the events of a long change in steps, after all its changes are made, and before its revision ends. The next
   * `notify` after that sends them. `notify` must have been called before the change.
   */
  *gatherLong(): Steps<void> {
    while (this.hasDue) {
      this.sendDue();
      yield;
    }
    if (this.synced.size === 0) return;
    const main = this.state.revision + 1;
    const segment = this.state.log.segmentOf(main);
    let at = segment.startOf(main);
    // It may have changed nothing. Then the next change makes this revision.
    if (at === segment.length) return;
    const long: LongGathering = { main, touched: [], copies: 0 };
    this.long = long;
    while (at < segment.length) {
      yield;
      const end = Math.min(at + STEP_READS, segment.length);
      this.slice.restart();
      while (at < end) this.gatherNew(segment, at++, main);
      this.setAside(long);
    }
  }

  /** Between two steps, `touched` must be empty. */
  private setAside(long: LongGathering): void {
    for (const watcher of this.touched) long.touched.push(watcher);
    this.touched = [];
  }

  /** If a long change has made its revision, returns that revision: its events are gathered already. */
  private endLong(): number | null {
    const { long } = this;
    if (long === null || long.main > this.notified) return null;
    this.long = null;
    for (const watcher of long.touched) if (watcher.status === 'synced') this.touched.push(watcher);
    for (const watcher of this.waiting) this.place(watcher);
    return long.main;
  }

  /** Gathers a change that was just made for the synced watchers. Its record is copied only if one matches. */
  private gatherNew(segment: Segment, position: number, main: number): void {
    const { matched, long } = this;
    const key = segment.key(position);
    if (key === null) return;
    this.synced.collect(key, matched);
    if (matched.length === 0) return;
    if (long !== null) long.copies += matched.length - 1;
    if (this.slice.spend(READ_WORK + matched.length) || this.isFull) {
      for (const watcher of matched.splice(0)) if (watcher.minRevision <= main) this.rewind(watcher, main);
      return;
    }
    // The cast is sound: the key was read from this record.
    const change = new Change(this.state, key, Buffer.from(segment.view(position) as Uint8Array));
    this.newBytes += this.gatherForMatched(change, main);
  }

  /** Whether the events that synced watchers hold have reached a limit. The first in the queue has the oldest. */
  private get isFull(): boolean {
    const { long } = this;
    if (long !== null && long.copies > MAX_GATHERED) return true;
    const oldest = long?.touched[0] ?? this.touched[0];
    return oldest !== undefined && this.newBytes - oldest.gatheredSince > this.maxGatheredBytes;
  }

  /** A synced watcher reads from history what was gathered for it, and everything from revision `first` on. */
  private rewind(watcher: Watcher, first: number): void {
    watcher.minRevision = watcher.gathered[0]?.kv.modRevision ?? Math.max(watcher.minRevision, first);
    watcher.gathered = [];
    this.place(watcher);
  }

  /** Gathers a change for the watchers that are `reading`. Events contain views of `record`: it must not be overwritten. */
  gather(key: string, record: Uint8Array, main: number): void {
    this.matchReading(key);
    if (this.matched.length > 0) this.historyBytes += this.gatherForMatched(new Change(this.state, key, record), main);
  }

  /** Like `gather`. The record is read only if a watcher matches: it may be flushed by now. */
  gatherVersion(entry: KeyEntry, main: number, sub: number): void {
    const { key } = entry;
    this.matchReading(key);
    if (this.matched.length === 0) return;
    let position = entry.countBefore(main);
    while (entry.subAt(position) < sub) position++;
    try {
      this.historyBytes += this.gatherForMatched(
        new Change(this.state, key, this.state.reader.copy(entry, position)),
        main,
      );
    } catch (error) {
      for (const watcher of this.matched.splice(0)) this.stall(watcher, error);
    }
  }

  private matchReading(key: string): void {
    const { matched, reading, behind } = this;
    behind.collect(key, matched);
    if (reading.size === behind.size) return;
    let kept = 0;
    for (const watcher of matched) if (reading.has(watcher)) matched[kept++] = watcher;
    matched.length = kept;
  }

  /** Returns the memory that the event takes. All watchers share it. */
  private gatherForMatched(change: Change, main: number): number {
    for (const watcher of this.matched) {
      if (watcher.minRevision <= main) this.gatherFor(watcher, change);
    }
    this.matched.length = 0;
    return RESULT_BYTES + change.bytes;
  }

  gatherFor(watcher: Watcher, change: Change): void {
    const { request, gathered } = watcher;
    if (!watcher.isReceiving || (change.deletion ? request.noDelete : request.noPut)) return;
    if (request.prevKv && request.requiresPrevKv === true && change.lacksPrevKv) {
      this.endUpTo(watcher, this.state.compacted);
      return;
    }
    let event: Event;
    try {
      event = change.event(request.prevKv);
    } catch (error) {
      if (watcher.status === 'synced') watcher.minRevision = (gathered[0] ?? change.event(false)).kv.modRevision;
      this.stall(watcher, error);
      return;
    }
    if (gathered.length === 0 && watcher.status === 'synced') {
      watcher.gatheredSince = this.newBytes;
      this.touched.push(watcher);
    }
    gathered.push(event);
  }

  /** The watcher reads history from its `minRevision` on after `retryStalled`. Throws an error that no repair can fix. */
  stall(watcher: Watcher, error: unknown): void {
    if (!this.awaitsRepairs || !isDamagedRecord(error)) throw error;
    this.leave(watcher);
    watcher.gathered = [];
    watcher.status = 'stalled';
    this.stalled.add(watcher);
  }

  retryStalled(): void {
    for (const watcher of this.stalled) this.place(watcher);
  }

  /** Each gets one retry, since it may have read a view of the store from before a repair. */
  endStalled(): void {
    for (const watcher of this.stalled) {
      if (this.unexplained.get(watcher) === watcher.minRevision) this.endUpTo(watcher, watcher.minRevision);
      else this.unexplained.set(watcher, watcher.minRevision);
    }
  }

  /** Ends a watcher that cannot get its events up to and including `revision`. */
  private endUpTo(watcher: Watcher, revision: number): void {
    this.cancel(watcher);
    watcher.sink.compacted(revision + 1);
  }

  /** Selects at most `max` watchers that get the history from revision `first` to `last`. */
  beginReading(first: number, last: number, max: number): void {
    this.historyBytes = 0;
    for (let watcher = this.behind.first; watcher !== null && this.reading.size < max; watcher = watcher.next) {
      if (watcher.minRevision >= first && watcher.minRevision <= last) this.reading.add(watcher);
    }
  }

  /** Sends the gathered events to a watcher that is behind. History is then read up to revision `last` for it. */
  advance(watcher: Watcher, last: number): void {
    if (watcher.gathered.length > 0) this.offer(watcher, last);
    else watcher.minRevision = last + 1;
    this.moveOn(watcher);
  }

  /** The watchers that are `reading` forget their events from revision `main` on. Those that begin later stop reading. */
  cutReading(main: number): void {
    for (const watcher of this.reading) {
      const { gathered } = watcher;
      gathered.length = gathered.findLastIndex(({ kv }) => kv.modRevision < main) + 1;
      if (watcher.minRevision >= main) this.reading.delete(watcher);
    }
  }

  /** Passes the next revision of a watcher that is behind to its sink, unread. */
  *advanceLong(watcher: Watcher): Generator<void, void> {
    const { from, to, request, sink, minRevision: main } = watcher;
    if (request.prevKv && request.requiresPrevKv === true && main <= this.state.compacted) {
      this.endUpTo(watcher, this.state.compacted);
      return;
    }
    const revision = new LongRevision(this.state, main, { from, to: to ?? `${from}\0`, request }, this.onWork);
    if (sink.long === undefined || to === null) {
      yield* this.gatherWhole(watcher, revision);
      if (this.reading.has(watcher)) this.advance(watcher, main);
    } else if (sink.long(revision)) {
      watcher.minRevision = main + 1;
      this.moveOn(watcher);
    } else {
      revision.release();
      if (watcher.active) this.block(watcher);
    }
  }

  private *gatherWhole(watcher: Watcher, revision: LongRevision): Generator<void, void> {
    try {
      while (!revision.prepare()) yield;
      while (this.reading.has(watcher)) {
        const events = revision.next(STEP_READS, this.maxGatheredBytes);
        if (events === null) return;
        for (const event of events) watcher.gathered.push(event);
        yield;
      }
    } catch (error) {
      this.stall(watcher, error);
    } finally {
      revision.release();
    }
  }

  private moveOn(watcher: Watcher): void {
    if (watcher.status !== 'behind') return;
    if (watcher.minRevision > this.notified) this.place(watcher);
    else this.behind.moveToEnd(watcher);
  }

  /** Ends a watcher if its next revision is compacted. It must not be blocked. */
  endIfCompacted(watcher: Watcher): boolean {
    if (watcher.minRevision >= this.state.compacted) return false;
    this.cancel(watcher);
    watcher.sink.compacted(this.state.compacted);
    return true;
  }

  resume(watcher: Watcher): void {
    if (watcher.status === 'blocked') this.place(watcher);
  }

  cancel(watcher: Watcher): void {
    this.leave(watcher);
    watcher.gathered = [];
    watcher.status = 'ended';
  }

  /** After revisions were copied: they are not in the log, so watchers read them from history. */
  fallBehind(): void {
    const first = this.notified + 1;
    this.notified = this.state.revision;
    if (this.synced.size === 0) return;
    for (const watcher of this.synced.all()) this.rewind(watcher, first);
  }

  /** Moves all watchers to another hub with the same history. */
  moveTo(next: WatchHub): void {
    const { synced, waiting, behind, blocked, stalled } = this;
    for (const watcher of [...synced.all(), ...waiting, ...behind.all(), ...blocked, ...stalled]) {
      if (watcher.status === 'synced') this.rewind(watcher, this.notified + 1);
      const { status } = watcher;
      this.leave(watcher);
      watcher.gathered = [];
      watcher.hub = next;
      if (status === 'blocked') next.blocked.add(watcher);
      else next.place(watcher);
    }
  }

  /** Moves the watcher to the group that matches its next revision. */
  private place(watcher: Watcher): void {
    this.leave(watcher);
    if (watcher.minRevision === this.long?.main) {
      watcher.status = 'waiting';
      this.waiting.add(watcher);
      return;
    }
    if (watcher.minRevision > this.notified) {
      watcher.status = 'synced';
      this.synced.add(watcher);
      return;
    }
    watcher.status = 'behind';
    this.behind.add(watcher);
    this.onWork();
  }

  private leave(watcher: Watcher): void {
    this.reading.delete(watcher);
    if (watcher.status === 'waiting') this.waiting.delete(watcher);
    else if (watcher.status === 'blocked') this.blocked.delete(watcher);
    else if (watcher.status === 'stalled') this.stalled.delete(watcher);
    else watcher.group?.remove(watcher);
  }

  private offer(watcher: Watcher, revision: number): void {
    const events = watcher.gathered;
    watcher.gathered = [];
    if (!watcher.isReceiving) return;
    if (watcher.sink.events({ revision, events })) {
      watcher.minRevision = revision + 1;
      return;
    }
    if (!watcher.active) return;
    // The refused events are read again from history. There were none before the first of them.
    if (watcher.status === 'synced') watcher.minRevision = (events[0] as Event).kv.modRevision;
    this.block(watcher);
  }

  private block(watcher: Watcher): void {
    this.leave(watcher);
    watcher.status = 'blocked';
    this.blocked.add(watcher);
  }
}
