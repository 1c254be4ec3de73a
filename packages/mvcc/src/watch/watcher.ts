/** The types of a watch: its request, its batches of events, and the flow control for slow receivers. */
import type { Event } from '../contracts/key-value.js';
import type { LongRevision } from './long-revision.js';
import type { WatchHub } from './watch-hub.js';
import type { WatcherGroup } from './watcher-group.js';

export interface WatchRequest {
  /** Empty: from the first key on. */
  readonly key: Uint8Array;
  /** As in a range request. */
  readonly rangeEnd: Uint8Array;
  /** The first revision to receive, in the past or in the future. 0 or below: the next one. */
  readonly startRevision: number;
  readonly prevKv: boolean;
  /** With `prevKv`: if the previous version of an event is compacted, the watch ends. Default: the event comes without it. */
  readonly requiresPrevKv?: boolean | undefined;
  /** Without puts. */
  readonly noPut: boolean;
  /** Without deletions. */
  readonly noDelete: boolean;
}

export interface WatchBatch {
  /** With this batch, the watch has received all its events up to and including this revision. */
  readonly revision: number;
  /** In the order of their revisions. Never empty. A revision is never split over two batches. */
  readonly events: Event[];
}

/** Receives the events of a watch. Called synchronously; must not throw, and must not change keys or leases. */
export interface WatchSink {
  /**
   * Return false to refuse the batch. It is not buffered: after `Watch.resume()`, the same events are read from
   * history, or the watch ends if they are compacted.
   */
  events(batch: WatchBatch): boolean;
  /**
   * Takes the place of a batch for a revision that exceeds the option `maxGatheredBytes`. Return false to refuse it, like a
   * batch. Otherwise release it in the end. A sink without this method gets such a revision whole.
   */
  long?(revision: LongRevision): boolean;
  /**
   * The watch has ended, since the history that it needs is compacted, or by `requiresPrevKv`. The same
   * watch can begin again at `compactRevision`. This cannot be refused.
   */
  compacted(compactRevision: number): void;
}

export interface Watch {
  /** False after `cancel`, or if compaction has ended the watch. */
  readonly active: boolean;
  /**
   * For progress notifications: the revision up to which this watch has received all events. Null if it is not up to
   * date or its first revision is in the future.
   */
  progress(): number | null;
  /** Call it when the sink can accept batches again. */
  resume(): void;
  cancel(): void;
}

/**
 * synced: gets new events as they are applied. waiting: up to date, but it joined during the long change that makes its next
 * revision, and will read that from history. behind: reads history until it is up to date. blocked: its sink has refused a
 * batch and has not resumed. stalled: it needs a record that is being repaired. ended: cancelled or compacted.
 */
export type WatcherStatus = 'synced' | 'waiting' | 'behind' | 'blocked' | 'stalled' | 'ended';

export class Watcher implements Watch {
  status: WatcherStatus = 'synced';
  /** Events for the next batch. */
  gathered: Event[] = [];
  /** While it is synced and has gathered events: how many bytes the hub had gathered before the first. */
  gatheredSince = 0;
  /** For `WatcherGroup`: its neighbours there, and its position among the watchers of the same single key. */
  group: WatcherGroup | null = null;
  previous: Watcher | null = null;
  next: Watcher | null = null;
  slot = 0;

  constructor(
    /** Replaced when a snapshot is installed. */
    public hub: WatchHub,
    readonly from: string,
    /** Exclusive; null: only the key `from`. */
    readonly to: string | null,
    /** The next revision to receive. While synced, it is only a lower bound: the hub's `notified` may be later. */
    public minRevision: number,
    readonly request: WatchRequest,
    readonly sink: WatchSink,
  ) {}

  get active(): boolean {
    return this.status !== 'ended';
  }

  /** Whether events may be gathered for it. */
  get isReceiving(): boolean {
    return this.status !== 'ended' && this.status !== 'stalled';
  }

  progress(): number | null {
    const { notified } = this.hub;
    const isDue = this.gathered.length > 0 && (this.gathered[0] as Event).kv.modRevision <= notified;
    const isUpToDate = (this.status === 'synced' && !isDue) || this.status === 'waiting';
    return isUpToDate && notified >= this.request.startRevision ? notified : null;
  }

  resume(): void {
    this.hub.resume(this);
  }

  cancel(): void {
    this.hub.cancel(this);
  }
}
