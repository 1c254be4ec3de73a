// All watches of one connection on one stream, distinguished by number: a server allows a thousand streams on a
// connection, and any number of watches on one. Events are accepted at once, so a slow reader does not delay the
// others; a watch whose reader falls behind is removed by its owner. Now and then the server is asked up to which revision
// its watches have everything: a watch without events can then continue there, also if earlier history is compacted.

import {
  FilterType,
  type RpcError,
  type StreamSink,
  WatchCreateRequest,
  type WatchRequest,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import type { Connection } from '../connections/connection.js';
import type { EndpointPool } from '../connections/endpoint-pool.js';
import type { Stream } from '../connections/transport.js';
import { headerOf } from '../kv/kv-results.js';
import { inBackground } from '../runtime/timers.js';
import { monitorStream } from './stream-monitor.js';

export interface WatchSink {
  answer(answer: WatchResponse, bytes: number): void;
  /** Every event up to this revision was received. */
  reached(revision: number): void;
  /** The watch must leave this stream and begin on another. That is no interruption. */
  move(): void;
  /** The stream ended, with every watch on it. */
  end(error: RpcError | undefined): void;
}

export interface WatchChannelDeps {
  readonly pool: Pick<EndpointPool, 'observe'>;
  readonly options: { readonly keepAliveMs: number };
}

const NO_EVENTS = [FilterType.NOPUT, FilterType.NODELETE];
const PROGRESS_INTERVAL_MS = 30_000;
/** In an answer: all watches of the stream. */
const ALL_WATCHES = -1;

const channels = new WeakMap<Connection, WatchChannel>();

export class WatchChannel implements StreamSink {
  private readonly connection: Connection;
  private readonly deps: WatchChannelDeps;
  private readonly watches = new Map<number, WatchSink>();
  // requested and not answered yet, in order
  private readonly asked = new Set<number>();
  // etcd's proxy ignores the requested ids, and numbers the accepted watches of a stream from 0; so this does the same
  private nextId = 0;
  private awaitsProgress = false;
  private stream: Stream<WatchRequest> | undefined = undefined;
  // runs while there is a stream
  private progressTimer: NodeJS.Timeout | undefined = undefined;
  private endMonitoring: (() => void) | undefined = undefined;

  private constructor(connection: Connection, deps: WatchChannelDeps) {
    this.deps = deps;
    this.connection = connection;
  }

  static on(connection: Connection, deps: WatchChannelDeps): WatchChannel {
    const channel = channels.get(connection) ?? new WatchChannel(connection, deps);
    channels.set(connection, channel);
    return channel;
  }

  /**
   * Begins a watch.
   * @returns a function that ends it; its sink is then no longer called
   * @throws RpcError if no stream can be opened
   */
  add(request: WatchCreateRequest, sink: WatchSink): () => void {
    this.stream ??= this.open(request);
    const watchId = this.create(request);
    this.watches.set(watchId, sink);
    return () => this.remove(watchId, true);
  }

  /** Has `reached` called on every watch soon. Requests that overlap share one answer. */
  requestProgress(): void {
    if (this.awaitsProgress || this.stream === undefined) return;
    this.awaitsProgress = true;
    this.stream.send({ progressRequest: {} });
  }

  /** Later watches use another stream: a server checks the user only when a stream is opened. */
  retire(): void {
    if (channels.get(this.connection) === this) channels.delete(this.connection);
  }

  private open(first: WatchCreateRequest): Stream<WatchRequest> {
    const { connection } = this;
    // A member without a leader has no events: the watch fails and begins again on another one.
    const stream = connection.session.openStream(WatchService.methods.watch, this, { requireLeader: true });
    if (connection.etcd?.hasWatchBugs !== true) {
      this.progressTimer = inBackground(setInterval(() => stream.send({ progressRequest: {} }), PROGRESS_INTERVAL_MS));
    }
    const { bytesRead } = stream;
    const onSilent = (): void => this.abandon(stream);
    const probe = (): void => this.probe(first);
    this.endMonitoring =
      bytesRead && monitorStream({ connection, bytesRead, probe, onSilent }, this.deps.options.keepAliveMs);
    return stream;
  }

  private abandon(stream: Stream<WatchRequest>): void {
    stream.cancel();
    // After an interruption, a view reads again. With a proxy that takes turns, that can lead to the same member each time.
    if (stream.bytesRead?.() === 0) for (const sink of [...this.watches.values()]) sink.move();
    else this.end(undefined);
  }

  private create(request: WatchCreateRequest): number {
    const watchId = this.nextId;
    this.nextId += 1;
    this.asked.add(watchId);
    this.stream?.send({ createRequest: { ...request, watchId } });
    return watchId;
  }

  // etcd's proxy answers no request for progress, and neither does etcd while a watch starts in the future. Both answer
  // a new watch, which is cancelled then since it has no sink.
  private probe({ key, rangeEnd }: WatchCreateRequest): void {
    if (this.awaitsProgress) this.create(WatchCreateRequest.create({ key, rangeEnd, filters: NO_EVENTS }));
    else this.requestProgress();
  }

  private remove(watchId: number, isAtServer: boolean): void {
    if (!this.watches.delete(watchId)) return;
    if (this.watches.size === 0) {
      this.stream?.cancel();
      this.forgetStream();
    } else if (isAtServer && !this.asked.has(watchId)) {
      this.stream?.send({ cancelRequest: { watchId } });
    }
  }

  message(payload: Uint8Array): void {
    const answer = WatchResponse.decode(payload);
    if (this.deps.pool.observe(headerOf(answer), this.connection) !== undefined) return;
    if (!answer.created && Number(answer.watchId) === ALL_WATCHES) {
      this.awaitsProgress = false;
      if (this.connection.etcd?.hasWatchBugs) return;
      const { revision } = headerOf(answer);
      for (const [id, sink] of this.watches) if (!this.asked.has(id)) sink.reached(revision);
      return;
    }
    // A refused watch never got a number: the answer is for the one that has waited longest.
    const refused = answer.created && answer.canceled;
    const watchId = refused ? this.asked.values().next().value : Number(answer.watchId);
    if (watchId === undefined) return;
    if (answer.created) this.asked.delete(watchId);
    const sink = this.watches.get(watchId);
    // etcd keeps a compacted watch until it is cancelled, and reports no progress on the stream meanwhile.
    if (answer.canceled) this.remove(watchId, answer.compactRevision > 0);
    if (refused && this.connection.etcd !== undefined) this.restartUnanswered();
    if (sink !== undefined) sink.answer(answer, payload.length);
    // The watch was given up before the server began it; it can only be ended now.
    else if (answer.created && !refused) this.stream?.send({ cancelRequest: { watchId } });
  }

  end(error: RpcError | undefined): void {
    const ended = [...this.watches.values()];
    this.watches.clear();
    this.forgetStream();
    for (const sink of ended) sink.end(error);
  }

  // After a refusal, the ids of etcd's proxy differ from the requested ones.
  private restartUnanswered(): void {
    this.retire();
    for (const watchId of this.asked) {
      const sink = this.watches.get(watchId);
      this.remove(watchId, true);
      sink?.end(undefined);
    }
  }

  private forgetStream(): void {
    this.retire();
    this.asked.clear();
    this.awaitsProgress = false;
    this.stream = undefined;
    clearInterval(this.progressTimer);
    this.endMonitoring?.();
  }
}
