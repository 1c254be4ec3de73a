// A watch that survives the loss of its connections. It keeps the revision of the next event, and continues there after
// a reconnect or a change of leader: no event is missed or repeated. It ends when it is closed, when the revision to
// continue from is compacted, when the cluster changes, or when the server refuses it for good.
import { EventType, FilterType, type ResponseHeader, WatchCreateRequest } from '@understudy/protocol';
import { onAbort } from '@understudy/waiting';
import { checkMessage } from '../calls/check-message.js';
import { choice, known, type Names } from '../contracts/arguments.js';
import { ClientError } from '../contracts/client-error.js';
import type { KeyPrefix } from '../kv/key-prefix.js';
import { type Bytes, type KeyRange, toWireRange } from '../kv/key-range.js';
import { KeyValue, wrapKeyValue } from '../kv/key-value.js';
import { WatchStream, type WatchStreamDeps, type WatchStreamUpdate } from './watch-stream.js';

/** What a watch receives, and from which revision on. */
export interface WatchOptions {
  /** The revision of the first event. Default: the next one after the server has begun to watch. */
  readonly startRevision?: number | undefined;
  /** Add the previous version to each event. If one is compacted, Understudy ends the watch, and etcd leaves it out. */
  readonly prevKv?: boolean | undefined;
  /**
   * Also yield occasional updates without events, so that a reader learns the current revision while nothing changes.
   */
  readonly progress?: boolean | undefined;
  /** Leave out puts, or deletes. */
  readonly ignore?: 'puts' | 'deletes' | undefined;
  /** Watch only at this endpoint. Default: any voter, or a reader with `readers: 'all'`; another after a failure. */
  readonly endpoint?: string | undefined;
  /** Closes the watcher. */
  readonly signal?: AbortSignal | undefined;
}

const WATCH_OPTIONS: Names<WatchOptions> = {
  startRevision: true,
  prevKv: true,
  progress: true,
  ignore: true,
  endpoint: true,
  signal: true,
};

/** One change of one key. */
export interface WatchEvent {
  readonly type: 'put' | 'delete';
  /** The key after the change. For a delete: the key, the revision of the delete, and an empty value. */
  readonly kv: KeyValue;
  /** The previous version, if the key existed. A watch needs the option `prevKv` for it. */
  readonly prevKv: KeyValue | undefined;
}

/** Events of one or more whole revisions, in order. */
export interface WatchUpdate {
  readonly header: ResponseHeader;
  /** If empty, nothing happened up to `header.revision`. */
  readonly events: readonly WatchEvent[];
}

interface QueuedUpdate extends WatchUpdate {
  readonly release: () => void;
}

export interface WatcherDeps extends WatchStreamDeps {
  readonly prefix: KeyPrefix;
  readonly onEnd: (watcher: Watcher) => void;
  /** Called when a server begins to watch, and when the watch has lost its server. */
  readonly onConnection?: (connected: boolean) => void;
}

/**
 * A watch that resumes after reconnects without missing or repeating events. It can be iterated once, by events or by
 * `updates()`; leaving the loop closes it.
 */
export class Watcher implements AsyncIterable<WatchEvent>, AsyncDisposable {
  /** Resolves with a header when the server first begins to watch: all events after that revision are received. */
  readonly started: Promise<ResponseHeader>;
  private readonly stream: WatchStream;
  private readonly queue: QueuedUpdate[] = [];
  // updates before `head` were read
  private head = 0;
  // the update that is being returned event by event, and how many were
  private current: readonly WatchEvent[] = [];
  private handedOut = 0;
  private waiter: (() => void) | undefined = undefined;
  private ended = false;
  private error: ClientError | undefined = undefined;
  private unlisten: (() => void) | undefined = undefined;

  private readonly prefix: KeyPrefix;
  private readonly onEnd: (watcher: Watcher) => void;
  private neverStarted: (error: ClientError) => void = () => {};

  /** Not for applications: use `Client.watch`. */
  constructor(deps: WatcherDeps, keys: Bytes | KeyRange, options: WatchOptions) {
    known(options, WATCH_OPTIONS);
    this.onEnd = deps.onEnd;
    this.prefix = deps.prefix;
    const { key, rangeEnd } = this.prefix.addToRange(toWireRange(keys));
    const filters = options.ignore === undefined ? [] : [choice('ignore', options.ignore, FILTERS)];
    const request = checkMessage(
      WatchCreateRequest,
      WatchCreateRequest.create({
        // Copied, since the caller may reuse its buffers.
        key: Uint8Array.from(key),
        rangeEnd: Uint8Array.from(rangeEnd),
        startRevision: options.startRevision ?? 0,
        progressNotify: options.progress ?? false,
        filters,
        prevKv: options.prevKv ?? false,
        fragment: true,
      }),
    );
    let begun: (header: ResponseHeader) => void = () => {};
    this.started = new Promise((resolve, reject) => {
      begun = resolve;
      this.neverStarted = reject;
    });
    // A caller that does not await the start gets the error from the iteration.
    this.started.catch(() => {});
    this.stream = new WatchStream(deps, request, options.endpoint, {
      created: (header) => {
        begun(header);
        deps.onConnection?.(true);
      },
      interrupted: () => deps.onConnection?.(false),
      update: (update) => this.enqueue(update, options.progress ?? false),
      failed: (error) => this.finish(error),
    });
    const { signal } = options;
    // `Client.watch` must return before the watcher may end.
    if (signal?.aborted === true) queueMicrotask(() => void this.close());
    else if (signal !== undefined) this.unlisten = onAbort(signal, () => void this.close());
  }

  /**
   * The `startRevision` with which a later watch continues after this one: the loop has returned every event below this
   * revision. 0 until the server has begun to watch.
   */
  get nextRevision(): number {
    const unread =
      this.current[this.handedOut] ??
      this.queue.find(({ events }, i) => i >= this.head && events.length > 0)?.events[0];
    return unread?.kv.modRevision ?? this.stream.nextRevision;
  }

  /**
   * Asks the server up to which revision this watch has everything. Its answer advances `nextRevision`, also if no key
   * has changed. A request is lost if the watch is not connected, so ask again until `nextRevision` is high enough.
   */
  requestProgress(): void {
    this.stream.requestProgress();
  }

  /**
   * Yields batches of whole revisions instead of single events; with `progress`, also empty ones.
   * @throws ClientError OUT_OF_RANGE with `compactRevision` or `clusterChange`, or the reason why the server refuses
   * the watch
   */
  async *updates(): AsyncGenerator<WatchUpdate, void, undefined> {
    try {
      for (;;) {
        while (this.head < this.queue.length) yield this.dequeue();
        if (this.error !== undefined) throw this.error;
        if (this.ended) return;
        await new Promise<void>((resolve) => {
          this.waiter = resolve;
        });
      }
    } finally {
      await this.close();
    }
  }

  /**
   * Yields the events one by one.
   * @throws ClientError like `updates`
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<WatchEvent, void, undefined> {
    for await (const { events } of this.updates()) {
      this.current = events;
      for (this.handedOut = 0; this.handedOut < events.length;) {
        const event = events[this.handedOut] as WatchEvent;
        this.handedOut += 1;
        yield event;
      }
    }
  }

  /** Ends the watch; events that were already received can still be read. */
  async close(): Promise<void> {
    this.stream.close();
    this.finish(undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private enqueue({ header, events, release }: WatchStreamUpdate, progress: boolean): void {
    if (events.length === 0 && !progress) {
      release();
      return;
    }
    for (const { kv, prevKv } of events) this.prefix.takeOff([kv, prevKv]);
    const list = events.map(
      (event): WatchEvent => ({
        type: event.type === EventType.DELETE ? 'delete' : 'put',
        kv: new KeyValue(event.kv ?? { key: NO_BYTES, value: NO_BYTES, ...NO_VERSION }),
        prevKv: wrapKeyValue(event.prevKv),
      }),
    );
    this.queue.push({ header, events: list, release });
    this.wake();
  }

  private dequeue(): WatchUpdate {
    const { header, events, release } = this.queue[this.head] as QueuedUpdate;
    this.head += 1;
    if (this.head === this.queue.length) {
      this.queue.length = 0;
      this.head = 0;
    }
    release();
    return { header, events };
  }

  private finish(error: ClientError | undefined): void {
    if (this.ended) return;
    this.ended = true;
    this.error = error;
    // No effect if the watch has started.
    this.neverStarted(error ?? new ClientError('CANCELLED', 'the watch was closed', { outcome: 'not-applied' }));
    this.unlisten?.();
    this.onEnd(this);
    this.wake();
  }

  private wake(): void {
    const { waiter } = this;
    this.waiter = undefined;
    waiter?.();
  }
}

const FILTERS = { puts: FilterType.NOPUT, deletes: FilterType.NODELETE } as const;
const NO_BYTES = new Uint8Array(0);
const NO_VERSION = { createRevision: 0, modRevision: 0, version: 0, lease: 0n };
