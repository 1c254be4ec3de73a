/**
 * The events of one revision for one watch, if they are too many or too large to be in memory at once. They are found
 * through the index, and read in pieces. Compaction waits until `release`, which must be called.
 *
 * The index is in the order of keys, and events are in the order of their changes. Each operation changes keys in their
 * order, so a revision consists of few runs in which both orders agree. Only those are kept in memory.
 */
import { type Event, EventType } from '../contracts/key-value.js';
import { MvccError } from '../contracts/mvcc-error.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { keyValueOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import { STEP_KEYS } from '../state/long-change.js';
import { previousVersion } from './change.js';
import type { WatchRequest } from './watcher.js';

/** The changes `first` up to but not including `end`. The first is of the key `from`. */
interface Run {
  readonly from: string;
  readonly first: number;
  end: number;
}

export class LongRevision {
  /** The number of events, which may be 0. Known once `prepare` is done. */
  count = 0;
  private readonly runs: Run[] = [];
  /** The key at which `prepare` continues; null if it is done. */
  private walkAt: string | null;
  /** The next event is the change `sub` of run `run`, at or after the key `readAt`. */
  private position: { run: number; sub: number; readAt: string } | null = null;
  private readonly withPrevKv: boolean;
  /** The revision whose versions are needed. */
  private readonly needed: number;
  /** Lets compaction continue. Check `isCompacted` before each further call. */
  readonly release: () => void;
  private isPinned = true;

  constructor(
    private readonly state: KvState,
    readonly revision: number,
    private readonly watched: { readonly from: string; readonly to: string; readonly request: WatchRequest },
    released: () => void,
  ) {
    this.walkAt = watched.from;
    this.withPrevKv = watched.request.prevKv && revision > state.compacted;
    this.needed = this.withPrevKv ? revision - 1 : revision;
    this.release = state.pins.pinRevision(this.needed, () => {
      this.isPinned = false;
      released();
    });
  }

  /** True if a compaction after `release` has removed versions that the events need. */
  get isCompacted(): boolean {
    return !this.isPinned && this.state.compacted > this.needed;
  }

  /** Finds the events among the next keys of the watch, and reads nothing. True if it is done. */
  prepare(): boolean {
    if (this.walkAt === null) return true;
    const cursor = this.cursorFrom(this.walkAt);
    for (let visited = 0; visited < STEP_KEYS; visited++) {
      const entry = cursor.next();
      if (entry === null) {
        this.walkAt = null;
        this.runs.sort((a, b) => a.first - b.first);
        this.rewind();
        return true;
      }
      for (let at = entry.countBefore(this.revision); this.isChange(entry, at); at++) this.note(entry, at);
    }
    this.walkAt = cursor.resumeAt;
    return false;
  }

  /**
   * The next events: at most `maxEvents`, with about `maxBytes` of keys and values. None if they take another call; null
   * at the end. `prepare` must be done. Throws the errors of a read.
   */
  next(maxEvents: number, maxBytes: number): Event[] | null {
    const { position } = this;
    if (position === null) return null;
    const { end } = this.runs[position.run] as Run;
    const cursor = this.cursorFrom(position.readAt);
    const events: Event[] = [];
    let [sub, bytes] = [position.sub, 0];
    for (
      let visited = 0;
      visited < STEP_KEYS && sub < end && events.length < maxEvents && bytes < maxBytes;
      visited++
    ) {
      const entry = cursor.next();
      if (entry === null) throw new MvccError('misuse', `change ${this.revision}.${sub} is no longer in the index`);
      for (let at = entry.countBefore(this.revision); sub < end && this.isChange(entry, at); at++) {
        if (entry.subAt(at) !== sub) continue;
        const event = this.eventOf(entry, at);
        bytes += 2 * entry.keyLength + event.kv.value.length + (event.prevKv?.value.length ?? 0);
        events.push(event);
        sub++;
      }
    }
    if (sub === end) this.begin(position.run + 1);
    else this.position = { run: position.run, sub, readAt: cursor.resumeAt };
    return events;
  }

  /** Begins again with the first event. */
  rewind(): void {
    this.begin(0);
  }

  private begin(run: number): void {
    const found = this.runs[run];
    this.position = found === undefined ? null : { run, sub: found.first, readAt: found.from };
  }

  private cursorFrom(key: string): KeyCursor {
    if (this.isCompacted) throw new MvccError('misuse', `the events of revision ${this.revision} are compacted`);
    return new KeyCursor(this.state.index, key, this.watched.to);
  }

  private isChange(entry: KeyEntry, position: number): boolean {
    return position < entry.count && entry.mainAt(position) === this.revision;
  }

  private note(entry: KeyEntry, position: number): void {
    const { noPut, noDelete } = this.watched.request;
    if (entry.liveAt(position) ? noPut : noDelete) return;
    this.count++;
    const sub = entry.subAt(position);
    const last = this.runs.at(-1);
    if (last?.end === sub) last.end++;
    else this.runs.push({ from: entry.key, first: sub, end: sub + 1 });
  }

  private eventOf(entry: KeyEntry, position: number): Event {
    const { state, revision } = this;
    const kv = keyValueOf(state.reader.copy(entry, position), false);
    const prevKv =
      this.withPrevKv && kv.createRevision !== revision ? previousVersion(state, entry, revision) : undefined;
    return { type: entry.liveAt(position) ? EventType.put : EventType.delete, kv, prevKv };
  }
}
