/** A value that each copy keeps in memory, follows by a watch, and changes by compare-and-swap. */
import { randomUUID } from 'node:crypto';
import { isPromise } from 'node:util/types';
import { type ClientError, compare, type KeyValue, op } from '@understudy/client';
import { checkFunction } from '../contracts/arguments.js';
import { ClusterError } from '../contracts/cluster-error.js';
import { type Context, keyOf, type LinkedController, linkTo, pause, REPEATABLE, RETRY_MS } from './context.js';
import { decodeFrozen, encode } from './json.js';
import { outsideLocks } from './named-locks.js';

export interface SharedValue<T> {
  /** From memory, and frozen. It may be stale, has this process's own changes, and goes back only if the cluster loses data. */
  readonly current: T;
  /**
   * Stores what `change` makes of the latest value, atomically, and resolves with that. If another copy was faster,
   * `change` is called again: so it must be synchronous, and do nothing else.
   *
   * @throws ClusterError `unavailable`, `outcome-unknown` or `invalid-argument`; or what `change` throws
   */
  update(change: (old: T) => T): Promise<T>;
  /** Stores a value, whatever was there. It fails like `update`. */
  set(value: T): Promise<T>;
  /** Calls back when `current` changes; a copy that was cut off may skip values. Returns a function that ends this. */
  onChange(listener: (value: T) => unknown): () => void;
}

/** After this time without a majority, the first read takes the member's own data. */
const FIRST_READ_MS = 2000;
/** The longest pause after a lost race. */
const MAX_BACKOFF_MS = 50;
const ANSWER_MS = 10_000;

export class WatchedValue<T> implements SharedValue<T> {
  readonly #context: Context;
  readonly #name: string;
  readonly #key: string;
  /** Is written with each update, and says whose it was. */
  readonly #writerKey: string;
  readonly #initial: string;
  readonly #listeners = new Set<{ readonly listener: (value: T) => unknown }>();
  readonly #closed: LinkedController;
  #opened: Promise<this> | undefined;
  #text: string;
  #current: T;
  /** `#text` was the value at this revision. It only rises within one history. */
  #revision = 0;
  /** The client's `clusterSignal` when `#revision` was read. */
  #history: AbortSignal;
  /** The updates of this process take turns, so that they do not race each other. */
  #updates: Promise<unknown> = Promise.resolve();
  /** Of the last update that could not read. Those that waited behind it fail too, or their timeouts would add up. */
  #failure: ClusterError | undefined;

  /** `initial` is JSON. */
  constructor(context: Context, name: string, initial: string) {
    this.#context = context;
    this.#history = context.keys.clusterSignal;
    this.#closed = linkTo(context.leaving);
    this.#name = name;
    this.#key = keyOf('values', name);
    this.#writerKey = keyOf('writers', name);
    this.#initial = initial;
    this.#text = initial;
    this.#current = decodeFrozen(initial);
  }

  /** Resolves when the value was read. */
  open(): Promise<this> {
    this.#opened ??= this.#readFirst();
    return this.#opened;
  }

  /** Ends the watch and the listeners. Updates that were already asked for continue. */
  close(): void {
    this.#listeners.clear();
    this.#closed.abort(new ClusterError('stopped', `${this.#what} was closed`));
    this.#closed.unlink();
  }

  /** For a change that the client cannot see: clones of one directory share their cluster id and their revisions. */
  async readAgain(): Promise<void> {
    const { signal } = this.#closed;
    while (!signal.aborted && !(await this.#tryRead())) await pause(RETRY_MS, signal);
  }

  async #tryRead(): Promise<boolean> {
    const read = await this.#context.keys.get(this.#key, { signal: this.#closed.signal }).catch(() => undefined);
    if (read !== undefined) this.#learn(read.kv, read.header.revision);
    return read !== undefined;
  }

  async #readFirst(): Promise<this> {
    const { keys, logger, explain } = this.#context;
    const { signal } = this.#closed;
    const options = { timeoutMs: FIRST_READ_MS, signal };
    for (let attempt = 1; ; attempt += 1) {
      try {
        const { kv, header } = await keys
          .get(this.#key, options)
          .catch(() => keys.get(this.#key, { ...options, consistency: 'serializable' }));
        this.#learn(kv, header.revision);
        void this.#follow();
        return this;
      } catch (error) {
        signal.throwIfAborted();
        if (attempt === 1) logger.warn({}, explain(`${this.#what} cannot be read yet`, error).message);
        await pause(RETRY_MS, signal);
      }
    }
  }

  get current(): T {
    return this.#current;
  }

  async update(change: (old: T) => T): Promise<T> {
    checkFunction('the argument of update', change);
    // Callbacks may still store their state while `leave` waits for them.
    if (!this.#context.leaving.aborted) this.#closed.signal.throwIfAborted();
    const earlier = this.#failure;
    const updated = this.#updates.then(() => {
      if (this.#failure !== earlier) throw this.#failure;
      return this.#update(change);
    });
    this.#updates = updated.catch(() => undefined);
    return this.#context.track(updated);
  }

  async set(value: T): Promise<T> {
    const text = encode(this.#what, value);
    return this.update(() => JSON.parse(text) as T);
  }

  onChange(listener: (value: T) => unknown): () => void {
    checkFunction('the argument of onChange', listener);
    const entry = { listener };
    this.#listeners.add(entry);
    return () => void this.#listeners.delete(entry);
  }

  get #what(): string {
    return `the value ${JSON.stringify(this.#name)}`;
  }

  async #follow(): Promise<void> {
    const { keys } = this.#context;
    const { signal } = this.#closed;
    while (!signal.aborted) {
      const history = this.#history;
      try {
        history.throwIfAborted();
        for await (const { type, kv } of keys.watch(this.#key, { startRevision: this.#revision + 1, signal })) {
          history.throwIfAborted();
          this.#learn(type === 'put' ? kv : undefined, kv.modRevision);
        }
      } catch {
        // The next events are compacted, or a new generation has begun.
        await this.#tryRead();
      }
      await pause(RETRY_MS, signal);
    }
  }

  #learn(stored: Pick<KeyValue, 'text'> | undefined, revision: number): void {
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
        .then(() => outsideLocks(() => listener(value)))
        .catch((err: unknown) => logger.error({ err, name: this.#name }, 'the listener of a value has thrown'));
    }
  }

  async #update(change: (old: T) => T): Promise<T> {
    for (let lost = 0; ; lost += 1) {
      const { kv, header } = await this.#context.keys.get(this.#key).catch((error: unknown) => {
        this.#failure = this.#context.explain(`${this.#what} was not changed`, error);
        throw this.#failure;
      });
      this.#learn(kv, header.revision);
      // If the watch has brought a later value meanwhile, the swap fails.
      const text = encode(`the new state of ${this.#what}`, this.#changedBy(change));
      const revision = await this.#swap(kv?.modRevision ?? 0, header.revision, text);
      if (revision !== null) {
        this.#learn({ text: () => text }, revision);
        return decodeFrozen(text);
      }
      await pause(Math.random() * Math.min(MAX_BACKOFF_MS, 2 ** lost), this.#context.leaving);
    }
  }

  #changedBy(change: (old: T) => T): T {
    const next = change(JSON.parse(this.#text) as T);
    if (!isPromise(next)) return next;
    // Nobody else has this promise, so its rejection would end the app.
    next.catch(() => undefined);
    const text = `the function that updates ${this.#what} has returned a promise; it must be synchronous`;
    throw new ClusterError('invalid-argument', text);
  }

  /** Resolves with the revision of the change; null if it was not made, since the value or the generation had changed. */
  async #swap(modRevision: number, readAt: number, text: string): Promise<number | null> {
    const { keys, explain } = this.#context;
    // In another generation, the same revision may be that of another value.
    const signal = this.#history;
    const writer = randomUUID();
    const txn = {
      compare: [compare.modRevision(this.#key, '=', modRevision)],
      success: [op.put(this.#key, text), op.put(this.#writerKey, writer)],
      failure: [op.get(this.#writerKey)],
    } as const;
    try {
      const { succeeded, header } = await keys.txn(txn, { signal });
      return succeeded ? header.revision : null;
    } catch (error) {
      const { outcome } = error as ClientError;
      if (outcome !== 'unknown' && signal.aborted) return null;
      if (outcome !== 'unknown') throw explain(`${this.#what} was not changed`, error);
    }
    try {
      // The comparison holds for one of the attempts at most. If it fails now, the history tells whether one was made.
      const result = await keys.txn(txn, { ...REPEATABLE, signal });
      if (result.succeeded) return result.header.revision;
      return await this.#revisionOf(writer, readAt, result.responses[0].result.kvs[0]?.modRevision ?? 0);
    } catch (error) {
      const { message } = explain(`${this.#what} may or may not have been changed`, error);
      throw new ClusterError('outcome-unknown', message, error);
    }
  }

  /** Of the update of `writer`, if it is one of those after `after` and up to `last`. */
  async #revisionOf(writer: string, after: number, last: number): Promise<number | null> {
    if (last <= after) return null;
    const options = { startRevision: after + 1, signal: AbortSignal.timeout(ANSWER_MS) };
    for await (const { kv } of this.#context.keys.watch(this.#writerKey, options)) {
      if (kv.text() === writer) return kv.modRevision;
      if (kv.modRevision >= last) return null;
    }
    throw new Error('the history of its changes did not arrive');
  }
}
