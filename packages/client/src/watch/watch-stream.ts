// The network side of a watcher: a watch on some endpoint, and a new one when that ends. It delivers events in order,
// complete and without repeats, across all reconnects. If the reader falls behind, the watch is ended, and begun again
// at the same revision when the reader has caught up. So one reader costs limited memory, and delays no other watch.
import {
  type Event,
  etcdErrorName,
  etcdErrors,
  type ResponseHeader,
  type RpcError,
  type RpcStatus,
  StatusCode,
  type WatchCreateRequest,
  type WatchResponse,
} from '@understudy/protocol';
import { backoffMs, ENDED, onAbort } from '@understudy/waiting';
import type { Dispatcher } from '../calls/dispatcher.js';
import type { EndpointPool } from '../connections/endpoint-pool.js';
import type { EndpointState } from '../connections/endpoint-state.js';
import { ClientError, codeOf } from '../contracts/client-error.js';
import type { ResolvedClientOptions } from '../contracts/client-options.js';
import { otherCluster, withCode } from '../contracts/cluster-change.js';
import { isAboutToken } from '../contracts/retry-policy.js';
import { headerOf } from '../kv/kv-results.js';
import { WatchChannel, type WatchSink } from './watch-channel.js';

export interface WatchStreamDeps {
  readonly dispatcher: Dispatcher;
  readonly pool: EndpointPool;
  readonly random: () => number;
  readonly options: Pick<
    ResolvedClientOptions,
    'backoffBaseMs' | 'backoffMaxMs' | 'keepAliveMs' | 'streamWindowBytes' | 'timeoutMs'
  >;
}

export interface WatchStreamUpdate {
  readonly header: ResponseHeader;
  /** Events of whole revisions, each above all earlier ones. If empty, nothing happened up to the header's revision. */
  readonly events: readonly Event[];
  /** To be called once the events are read. */
  readonly release: () => void;
}

export interface WatchStreamEvents {
  /** Called each time a server begins to watch. */
  created(header: ResponseHeader): void;
  /** No server watches until the next `created`. */
  interrupted(): void;
  update(update: WatchStreamUpdate): void;
  /** The watch ended for good. */
  failed(error: ClientError): void;
}

export class WatchStream implements WatchSink {
  /** The revision of the next event; 0 until the server begins to watch. Never decreases. */
  nextRevision: number;

  private readonly deps: WatchStreamDeps;
  private readonly request: WatchCreateRequest;
  private readonly pinned: string | undefined;
  private readonly events: WatchStreamEvents;
  private readonly stopped = new AbortController();
  private state: EndpointState | undefined = undefined;
  private channel: WatchChannel | undefined = undefined;
  // selects the reader that this watch belongs on; undefined if it stays on voters
  private readerTurn: number | undefined = undefined;
  // ends the server's watch; undefined if there is none
  private leave: (() => void) | undefined = undefined;
  // parts of a revision that comes in several answers
  private fragments: Event[] = [];
  private fragmentBytes = 0;
  // delivered and not released
  private unreadBytes = 0;
  // there is no watch until the reader has caught up
  private paused = false;
  private failures = 0;
  // tokens requested since a server last watched
  private renewals = 0;
  private retryTimer: NodeJS.Timeout | undefined = undefined;
  // of the first server that watched
  private clusterId: number | undefined = undefined;
  // set once the watch has a revision, which ties it to one history
  private unbind: (() => void) | undefined = undefined;
  private over = false;

  constructor(
    deps: WatchStreamDeps,
    request: WatchCreateRequest,
    pinned: string | undefined,
    events: WatchStreamEvents,
  ) {
    this.deps = deps;
    this.request = request;
    this.pinned = pinned;
    this.events = events;
    this.nextRevision = request.startRevision;
    if (pinned === undefined && deps.pool.readers.takeWatches) {
      this.readerTurn = deps.pool.readers.nextTurn('watch');
      deps.pool.readers.listeners.add(this.prepareMove);
    }
    if (this.nextRevision > 0) this.bind();
    void this.open(undefined);
  }

  private bind(): void {
    const { signal } = this.deps.pool.identity;
    this.unbind ??= onAbort(signal, () => this.fail(withCode('OUT_OF_RANGE', signal.reason)));
  }

  close(): void {
    if (this.over) return;
    this.over = true;
    clearTimeout(this.retryTimer);
    this.deps.pool.readers.listeners.delete(this.prepareMove);
    this.unbind?.();
    this.stopped.abort(ENDED);
    this.leave?.();
  }

  requestProgress(): void {
    this.channel?.requestProgress();
  }

  private async open(avoid: EndpointState | undefined): Promise<void> {
    try {
      const route = { pinned: this.pinned, avoid, readerTurn: this.readerTurn };
      const state = await this.deps.dispatcher.connection(route, this.stopped.signal);
      if (this.over) return;
      const { connection } = state;
      // The client does not follow the cluster of an endpoint that only this watch names.
      if (connection !== undefined && this.clusterId !== undefined && connection.clusterId !== this.clusterId) {
        throw withCode('OUT_OF_RANGE', otherCluster(state.endpoint.name, this.clusterId, connection.clusterId));
      }
      this.state = state;
      this.fragments = [];
      this.fragmentBytes = 0;
      this.channel = connection && WatchChannel.on(connection, this.deps);
      // A compaction that may have dropped a delete fails a watch that resumes one revision early.
      const isEarly = connection?.etcd?.hasWatchBugs && this.clusterId !== undefined && this.nextRevision > 1;
      const startRevision = isEarly ? this.nextRevision - 1 : this.nextRevision;
      if (this.channel === undefined) this.reopen();
      else this.leave = this.channel.add({ ...this.request, startRevision }, this);
    } catch (error) {
      if (error instanceof ClientError) this.fail(error);
      else this.end(error as RpcError);
    }
  }

  private get belongsElsewhere(): boolean {
    if (this.readerTurn === undefined || this.leave === undefined) return false;
    const reader = this.deps.pool.readers.pick('watch', this.readerTurn);
    return reader !== undefined && reader !== this.state;
  }

  // A working watch moves only right after a progress report: the revision of its last event may be compacted.
  private readonly prepareMove = (): void => {
    if (this.belongsElsewhere) this.channel?.requestProgress();
  };

  // ---- answers of the server ----

  answer(answer: WatchResponse, bytes: number): void {
    const header = headerOf(answer);
    if (answer.canceled) {
      this.leave = undefined;
      this.canceled(answer);
    } else if (answer.created) {
      this.failures = 0;
      this.renewals = 0;
      this.clusterId ??= this.state?.connection?.clusterId;
      this.bind();
      if (this.nextRevision === 0) this.nextRevision = header.revision + 1;
      this.events.created(header);
      this.prepareMove();
    } else {
      this.take(answer, header, bytes);
    }
  }

  reached(revision: number): void {
    this.nextRevision = Math.max(this.nextRevision, revision + 1);
    if (this.belongsElsewhere) this.move();
  }

  move(): void {
    this.leave?.();
    this.leave = undefined;
    void this.open(undefined);
  }

  private take(answer: WatchResponse, header: ResponseHeader, bytes: number): void {
    const fresh = answer.events.filter((event) => (event.kv?.modRevision ?? 0) >= this.nextRevision);
    this.fragmentBytes += bytes;
    if (answer.fragment) {
      for (const event of fresh) this.fragments.push(event);
      return;
    }
    const events = this.fragments.length === 0 ? fresh : this.fragments.concat(fresh);
    const size = this.fragmentBytes;
    this.fragments = [];
    this.fragmentBytes = 0;
    const last = events.at(-1)?.kv?.modRevision ?? 0;
    if (last > 0) this.nextRevision = last + 1;
    else if (answer.events.length === 0) this.nextRevision = Math.max(this.nextRevision, header.revision + 1);
    // All were received before: a watch that began again gets the whole revision once more.
    if (events.length === 0 && answer.events.length > 0) return;
    this.unreadBytes += size;
    this.events.update({ header, events, release: () => this.released(size) });
    if (this.unreadBytes >= this.deps.options.streamWindowBytes) this.pause();
  }

  private pause(): void {
    if (this.leave === undefined) return;
    this.leave();
    this.leave = undefined;
    this.paused = true;
  }

  private released(bytes: number): void {
    this.unreadBytes -= bytes;
    if (!this.paused || this.over || this.unreadBytes > this.deps.options.streamWindowBytes / 2) return;
    this.paused = false;
    void this.open(undefined);
  }

  private canceled({ compactRevision, cancelReason }: WatchResponse): void {
    if (compactRevision === 0) {
      this.judge(statusOfRefusal(cancelReason));
      return;
    }
    const details = { outcome: 'not-applied', endpoint: this.state?.endpoint.name, compactRevision } as const;
    this.fail(new ClientError('OUT_OF_RANGE', etcdErrors.compacted.text, details));
  }

  /** The stream ended, with or without an error, or could not be opened. */
  end(error: RpcError | undefined): void {
    this.leave = undefined;
    if (error === undefined) this.reopen();
    else this.judge(error);
  }

  // If the error is temporary, the watch begins again; otherwise it is over.
  private judge(status: RpcStatus): void {
    const { pool } = this.deps;
    const { state } = this;
    const { transient, hint } = pool.classify(status, this.renewals);
    const isAtReader = this.readerTurn !== undefined && state?.role === 'learner';
    if (isAtReader && transient) {
      pool.readers.failed(state, 'watch', hint);
    } else if (isAtReader && pool.readers.hasFallback) {
      // A voter has the last word: the reader may have reached its limit of watches.
      this.readerTurn = undefined;
    } else if (!transient) {
      const details = { outcome: 'not-applied', endpoint: state?.endpoint.name, cause: status } as const;
      this.fail(new ClientError(codeOf(status), status.text, details));
      return;
    }
    if (isAboutToken(hint)) {
      this.renewals += 1;
      if (state?.connection !== undefined) WatchChannel.on(state.connection, this.deps).retire();
    }
    if (state !== undefined) pool.applyHint(hint, state);
    this.reopen();
  }

  private reopen(): void {
    if (this.over) return;
    this.failures += 1;
    const { backoffBaseMs: baseMs, backoffMaxMs: maxMs } = this.deps.options;
    // The first attempt is immediate: another member may be connected.
    const waitMs = backoffMs(this.failures - 1, { baseMs, maxMs }, this.deps.random());
    this.retryTimer = setTimeout(() => void this.open(this.state), waitMs);
    this.events.interrupted();
  }

  private fail(error: ClientError): void {
    if (this.over) return;
    this.close();
    this.events.failed(error);
  }
}

/**
 * The status with which the server would have refused a call. It ends a watch with a text instead, such as
 * `rpc error: code = PermissionDenied desc = etcdserver: permission denied`.
 */
function statusOfRefusal(cancelReason: string): RpcStatus {
  const [, word = '', text = cancelReason] = /^rpc error: code = (\w+) desc = (.*)$/s.exec(cancelReason) ?? [];
  const name = etcdErrorName(text);
  if (name !== undefined) return etcdErrors[name];
  const codeName = word.replace(/(?<=[a-z])[A-Z]/g, (letter) => `_${letter}`).toUpperCase();
  const code = Object.hasOwn(StatusCode, codeName)
    ? StatusCode[codeName as keyof typeof StatusCode]
    : etcdErrors.watchCanceled.code;
  // etcd's proxy passes on the failures of its own connections in this way.
  const retryable = code === StatusCode.UNAVAILABLE;
  return { ...etcdErrors.watchCanceled, code, retryable, text: text || 'watch canceled' };
}
