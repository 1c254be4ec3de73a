/** A JSON value that each copy keeps in memory: the client's `view` follows it, and its `update` changes it. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isPromise } from 'node:util/types';
import type { ClientError, KeyValue, LiveView } from '@understudy/client';
import { type LinkedSignal, linkSignals, sleep } from '@understudy/waiting';
import { checkFunction, checkOptions, checkType } from '../contracts/arguments.js';
import { ClusterError } from '../contracts/cluster-error.js';
import { type Context, keyOf, RETRY_MS } from './context.js';
import { decodeFrozen, encode } from './json.js';
import { outsideLocks } from './lock-scopes.js';

export interface WriteOptions {
  /**
   * Make the write even if the lock or leadership whose callback has started it no longer stands, for example to report
   * that loss. Default false.
   */
  readonly unguarded?: boolean | undefined;
}

export interface SharedValue<T> {
  /** From memory, and frozen. It may be stale, has this process's own changes, and goes back only if the cluster loses data. */
  readonly current: T;
  /**
   * Stores what `change` makes of the latest value, atomically, and resolves with that. If another copy was faster,
   * `change` is called again: so it must be synchronous, and do nothing else. From the callback of a lock or a leader, it
   * takes effect only while that hold stands.
   *
   * @throws ClusterError `lost`, `unavailable`, `outcome-unknown` or `invalid-argument`; or what `change` throws
   */
  update(change: (old: T) => T, options?: WriteOptions): Promise<T>;
  /** Stores a value, whatever was there. It fails like `update`. */
  set(value: T, options?: WriteOptions): Promise<T>;
  /** Calls back when `current` changes; a copy that was cut off may skip values. Returns a function that ends this. */
  onChange(listener: (value: T) => unknown): () => void;
}

/** After this time without a majority, the first read takes the member's own data. */
const FIRST_READ_MS = 2000;

export class WatchedValue<T> implements SharedValue<T> {
  readonly #context: Context;
  readonly #name: string;
  readonly #key: string;
  /** Is written with each update, and says whose it was. */
  readonly #writerKey: string;
  readonly #initial: string;
  readonly #listeners = new Set<{ readonly listener: (value: T) => unknown }>();
  readonly #closed: LinkedSignal;
  #opened: Promise<this> | undefined;
  #text: string;
  #current: T;
  /** `#text` was the value at this revision. It only rises within one history. */
  #revision = 0;
  /** The client's `clusterSignal` when `#revision` was read. */
  #history: AbortSignal;
  #view: LiveView | undefined;

  /** `initial` is JSON. */
  constructor(context: Context, name: string, initial: string) {
    this.#context = context;
    this.#history = context.keys.clusterSignal;
    this.#closed = linkSignals(context.leaving);
    this.#name = name;
    this.#key = keyOf('values', name);
    this.#writerKey = keyOf('writers', name);
    this.#initial = initial;
    this.#text = initial;
    this.#current = decodeFrozen(initial);
  }

  /** Resolves when the value was read. */
  open(): Promise<this> {
    this.#opened ??= this.#follow().then(() => this);
    return this.#opened;
  }

  /** Ends the watch and the listeners. Updates that were already asked for continue. */
  close(): void {
    this.#listeners.clear();
    this.#closed.abort(new ClusterError('stopped', `${this.#what} was closed`));
    this.#closed.unlink();
  }

  /** The latest value, which `current` may lag behind. @throws ClientError */
  async read(): Promise<T> {
    const { kv, header } = await this.#context.keys.get(this.#key, { signal: this.#closed.signal });
    this.#learn(kv, header.revision);
    return this.#current;
  }

  /** For a change that the client cannot see: clones of one directory share their cluster id and their revisions. */
  readAgain(): void {
    // It fails only when the value is closed.
    this.#follow().catch(() => undefined);
  }

  async #follow(): Promise<void> {
    const view = await this.#openView();
    void this.#view?.close();
    this.#view = view;
    const learn = (): void => this.#learn(view.get(this.#key), view.revision);
    // A new cluster may lack an update of this process that the view never saw, and so does not report as a change.
    view.on('change', learn).on('connected', learn);
    learn();
  }

  async #openView(): Promise<LiveView> {
    const { keys, logger, explain } = this.#context;
    const { signal } = this.#closed;
    const options = { timeoutMs: FIRST_READ_MS, signal };
    for (let attempt = 1; ; attempt += 1) {
      const history = keys.clusterSignal;
      const isFirst = this.#view === undefined;
      try {
        const view = await keys.view(this.#key, options).catch((error: unknown) => {
          if (!isFirst) throw error;
          return keys.view(this.#key, { ...options, consistency: 'serializable' });
        });
        if (!history.aborted) return view;
        await view.close();
      } catch (error) {
        signal.throwIfAborted();
        if (isFirst && attempt === 1) logger.warn({}, explain(`${this.#what} cannot be read yet`, error).message);
        await sleep(RETRY_MS, signal);
      }
    }
  }

  get current(): T {
    return this.#current;
  }

  async update(change: (old: T) => T, options: WriteOptions = {}): Promise<T> {
    checkFunction('the argument of update', change);
    checkType('unguarded', checkOptions('a write of a value', options, ['unguarded']).unguarded, 'boolean');
    // Callbacks may still store their state while `leave` waits for them.
    if (!this.#context.leaving.aborted) this.#closed.signal.throwIfAborted();
    return this.#context.track(this.#update(change, options));
  }

  async set(value: T, options: WriteOptions = {}): Promise<T> {
    const text = encode(this.#what, value);
    return this.update(() => JSON.parse(text) as T, options);
  }

  onChange(listener: (value: T) => unknown): () => void {
    checkFunction('the argument of onChange', listener);
    // The listener is guarded like the code that adds it, and not like the code that opens or changes the value.
    const entry = { listener: AsyncLocalStorage.bind((value: T) => outsideLocks(() => listener(value))) };
    this.#listeners.add(entry);
    return () => void this.#listeners.delete(entry);
  }

  get #what(): string {
    return `the value ${JSON.stringify(this.#name)}`;
  }

  #learn(stored: KeyValue | undefined, revision: number): void {
    if (this.#history.aborted) this.#history = this.#context.keys.clusterSignal;
    else if (revision < this.#revision) return;
    this.#revision = revision;
    const text = stored?.text() ?? this.#initial;
    if (text === this.#text) return;
    const { logger } = this.#context;
    try {
      this.#current = decodeFrozen(text);
      this.#text = text;
    } catch (err) {
      logger.error({ err, name: this.#name }, 'a value was stored that is not JSON; the last one stays');
      return;
    }
    const value = this.#current;
    for (const { listener } of this.#listeners) {
      Promise.resolve()
        .then(() => listener(value))
        .catch((err: unknown) => logger.error({ err, name: this.#name }, 'the listener of a value has thrown'));
    }
  }

  async #update(change: (old: T) => T, { unguarded }: WriteOptions): Promise<T> {
    const { keys, explain } = this.#context;
    // What `change` throws is passed on as it is.
    let isChanging = false;
    const updater = (old: KeyValue | undefined): string => {
      if (old !== undefined) this.#learn(old, old.modRevision);
      isChanging = true;
      const text = encode(`the new state of ${this.#what}`, this.#changedBy(change, this.#decode(old)));
      isChanging = false;
      return text;
    };
    try {
      const stored = (await keys.update(this.#key, updater, { markerKey: this.#writerKey, unguarded })) as KeyValue;
      this.#learn(stored, stored.modRevision);
      return decodeFrozen(stored.text());
    } catch (error) {
      if (isChanging) throw error;
      const { outcome, lostHold, message: reason } = error as ClientError;
      if (outcome !== 'unknown') {
        const what = `${this.#what} was not changed`;
        throw lostHold === undefined ? explain(what, error) : new ClusterError('lost', `${what}: ${reason}`, error);
      }
      const { message } = explain(`${this.#what} may or may not have been changed`, error);
      throw new ClusterError('outcome-unknown', message, error);
    }
  }

  /** The last valid value stands in for one that is not JSON. */
  #decode(stored: KeyValue | undefined): T {
    try {
      return JSON.parse(stored?.text() ?? this.#initial) as T;
    } catch {
      return JSON.parse(this.#text) as T;
    }
  }

  #changedBy(change: (old: T) => T, old: T): T {
    const next = change(old);
    if (!isPromise(next)) return next;
    // Nobody else has this promise, so its rejection would end the app.
    next.catch(() => undefined);
    const text = `the function that updates ${this.#what} has returned a promise; it must be synchronous`;
    throw new ClusterError('invalid-argument', text);
  }
}
