// A copy of a range of keys in memory: read once, followed by a watch, and read again whenever that watch is interrupted.
// It always shows the range as it was at one revision, and ends only when it or its client is closed.
import { atMost, backoffMs, type LinkedSignal, linkSignals, sleep } from '@understudy/waiting';
import { EventEmitter } from 'events';
import { checkSignal, known, type Names } from '../contracts/arguments.js';
import type { ClientError } from '../contracts/client-error.js';
import { type Bytes, type KeyRange, toBytes } from '../kv/key-range.js';
import { KeyValue } from '../kv/key-value.js';
import type { ReadFields } from '../kv/kv-requests.js';
import { type RangeReader, readPages } from '../kv/pages.js';
import { binaryText, compareBytes } from '../runtime/bytes.js';
import { emitEvent } from '../runtime/emit-event.js';
import type { WatchEvent, Watcher, WatchOptions } from './watcher.js';

export interface ViewOptions {
  /** Consistency of the first read. With `serializable`, the view opens without a quorum. Default `linearizable`. */
  readonly consistency?: ReadFields['consistency'];
  /** Milliseconds for each request while the view opens. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Closes the view. */
  readonly signal?: AbortSignal | undefined;
}

export interface LiveViewEvents {
  /** The changes of one revision, or all differences that a new read has found. The view shows them already. */
  change: [events: readonly WatchEvent[]];
  connected: [];
  disconnected: [];
}

export interface LiveViewDeps {
  readonly keyspace: RangeReader & { readonly clusterSignal: AbortSignal };
  readonly watch: (options: WatchOptions, onConnection: (connected: boolean) => void) => Watcher;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
  readonly timeoutMs: number;
}

interface Reading {
  readonly entries: Map<string, KeyValue>;
  readonly revision: number;
  readonly history: AbortSignal;
}

const VIEW_OPTIONS: Names<ViewOptions> = { consistency: true, timeoutMs: true, signal: true };
const PAGE_KEYS = 1000;
const BACKOFF = { baseMs: 100, maxMs: 2000 };
const DELETED = { value: new Uint8Array(0), createRevision: 0, version: 0, lease: 0n };

/** A key or a range in memory, kept up to date across reconnects, compactions and changes of the cluster. */
export class LiveView extends EventEmitter<LiveViewEvents> implements AsyncDisposable {
  private readonly deps: LiveViewDeps;
  private readonly keys: Bytes | KeyRange;
  private readonly stop: LinkedSignal;
  // the range at `shownRevision` of `history`, by `binaryText` of the key
  private entries = new Map<string, KeyValue>();
  private shownRevision = 0;
  private history: AbortSignal;
  private sorted: readonly KeyValue[] | undefined = undefined;
  private isConnected = false;
  private lastError: ClientError | undefined = undefined;
  private running: Promise<void> | undefined = undefined;

  private constructor(deps: LiveViewDeps, keys: Bytes | KeyRange, signal: AbortSignal | undefined) {
    super();
    this.deps = deps;
    this.keys = keys;
    this.stop = linkSignals(signal, deps.closed);
    this.history = deps.keyspace.clusterSignal;
  }

  /** Not for applications: use `Client.view`. */
  static async open(deps: LiveViewDeps, keys: Bytes | KeyRange, options: ViewOptions): Promise<LiveView> {
    const { consistency, timeoutMs = deps.timeoutMs, signal } = known(options, VIEW_OPTIONS);
    checkSignal(signal);
    const view = new LiveView(deps, keys, signal);
    const reading = await view.read({ consistency, timeoutMs }).catch((error: unknown) => {
      view.stop.unlink();
      throw error;
    });
    view.replace(reading);
    const connected = new Promise<void>((resolve) => view.once('connected', resolve));
    view.running = view.run();
    if (consistency !== 'serializable') await atMost(timeoutMs, Promise.race([connected, view.running]));
    return view;
  }

  /** Looks up a key by its full name, as `Client.get` does. Undefined if it does not exist, or is outside the view. */
  get(key: Bytes): KeyValue | undefined {
    return this.entries.get(binaryText(toBytes(key)));
  }

  /** All keys, in order. A change makes a new list. */
  get kvs(): readonly KeyValue[] {
    this.sorted ??= [...this.entries.values()].sort((a, b) => compareBytes(a.key, b.key));
    return this.sorted;
  }

  /** The revision that the view shows. It goes back only if the cluster changes. */
  get revision(): number {
    return this.shownRevision;
  }

  /** Whether a member is sending the changes. If not, the view keeps what it has. */
  get connected(): boolean {
    return this.isConnected;
  }

  /** The last failure of a watch or read since the view was connected, such as a missing permission. */
  get error(): ClientError | undefined {
    return this.lastError;
  }

  /** Stops following the keys; they stay readable. */
  async close(): Promise<void> {
    this.stop.abort();
    await this.running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async run(): Promise<void> {
    const { signal, unlink } = this.stop;
    // where an interrupted watch has stopped; undefined if it cannot resume there
    let reached: number | undefined;
    for (let failures = 0; !signal.aborted; failures += 1) {
      try {
        if (failures > 0 && !(await this.canResumeAt(reached))) {
          reached = undefined;
          this.replace(await this.read({}));
        }
        reached = await this.follow(reached ?? this.shownRevision);
      } catch (error) {
        if (signal.aborted) break;
        this.lastError = error as ClientError;
        if (this.lastError.code === 'OUT_OF_RANGE') reached = undefined;
      }
      if (this.isConnected) failures = 0;
      this.setConnected(false);
      await sleep(backoffMs(failures, BACKOFF, Math.random()), signal);
    }
    unlink();
    this.setConnected(false);
  }

  // A cluster that was bootstrapped again may have the same id and a higher revision. Only its keys give it away.
  private async canResumeAt(revision: number | undefined): Promise<boolean> {
    if (revision === undefined || revision < this.shownRevision || this.history.aborted) return false;
    const { entries } = await this.read({ revision });
    return differences(this.entries, entries, revision).length === 0;
  }

  private async read(options: ViewOptions & ReadFields): Promise<Reading> {
    const { keyspace } = this.deps;
    const entries = new Map<string, KeyValue>();
    let revision = 0;
    let history = keyspace.clusterSignal;
    const range: RangeReader['range'] = async (keys, fields) => {
      const page = await keyspace.range(keys, fields);
      if (revision === 0) [revision, history] = [page.header.revision, keyspace.clusterSignal];
      return page;
    };
    const paging = { ...options, pageKeys: PAGE_KEYS, signal: this.stop.signal };
    for await (const kv of readPages({ range }, this.keys, paging)) entries.set(binaryText(kv.key), detached(kv));
    history.throwIfAborted();
    return { entries, revision, history };
  }

  private replace({ entries, revision, history }: Reading): void {
    const events = differences(this.entries, entries, revision);
    this.entries = entries;
    this.history = history;
    this.show(revision, events);
  }

  /** Applies the changes after a revision until the watch is interrupted. Resolves with the revision that it has reached. */
  private async follow(revision: number): Promise<number> {
    const { signal } = this.stop;
    this.history.throwIfAborted();
    const watcher = this.deps.watch({ startRevision: revision + 1, signal }, (isConnected) => {
      if (isConnected) this.setConnected(true);
      else void watcher.close();
    });
    for await (const { events } of watcher.updates()) {
      this.history.throwIfAborted();
      let applied: WatchEvent[] = [];
      for (const [index, event] of events.entries()) {
        if (signal.aborted) break;
        applied.push(this.apply(event));
        if (events[index + 1]?.kv.modRevision === event.kv.modRevision) continue;
        this.show(event.kv.modRevision, applied);
        applied = [];
      }
    }
    return watcher.nextRevision - 1;
  }

  private apply({ type, kv }: WatchEvent): WatchEvent {
    const name = binaryText(kv.key);
    const event = { type, kv: detached(kv), prevKv: this.entries.get(name) };
    if (type === 'put') this.entries.set(name, event.kv);
    else this.entries.delete(name);
    return event;
  }

  private show(revision: number, events: readonly WatchEvent[]): void {
    this.shownRevision = revision;
    if (events.length === 0) return;
    this.sorted = undefined;
    emitEvent(this, 'change', events);
  }

  private setConnected(connected: boolean): void {
    if (connected === this.isConnected) return;
    this.isConnected = connected;
    if (connected) this.lastError = undefined;
    emitEvent(this, connected ? 'connected' : 'disconnected');
  }
}

/** Copies a key and its value, which would otherwise keep the whole frame that they came in alive. */
function detached(kv: KeyValue): KeyValue {
  return new KeyValue({ ...kv, key: new Uint8Array(kv.key), value: new Uint8Array(kv.value) });
}

function differences(before: Map<string, KeyValue>, after: Map<string, KeyValue>, revision: number): WatchEvent[] {
  const events: WatchEvent[] = [];
  for (const [name, prevKv] of before) {
    if (after.has(name)) continue;
    events.push({ type: 'delete', kv: new KeyValue({ ...DELETED, key: prevKv.key, modRevision: revision }), prevKv });
  }
  for (const [name, kv] of after) {
    const prevKv = before.get(name);
    // In another cluster, the same revision may be that of another value.
    const isSame = prevKv?.modRevision === kv.modRevision && compareBytes(prevKv.value, kv.value) === 0;
    if (!isSame) events.push({ type: 'put', kv, prevKv });
  }
  return events;
}
