/**
 * Notices a mount that hangs. A call of the file system cannot be cancelled, and each holds one of the few threads that
 * also sync the log. So while calls make no progress, new ones fail at once.
 */
import { BackupError, type ObjectStore } from '@understudy/backup';

const STALL_MS = 20_000;

export class StallGuard {
  readonly store: ObjectStore;
  #calls = 0;
  #progressAtMs = 0;

  constructor(inner: ObjectStore) {
    const [folders, create] = [inner.folders?.bind(inner), inner.create?.bind(inner)];
    this.store = {
      url: inner.url,
      put: (name, chunks, signal) => this.#watch(() => inner.put(name, this.#feed(chunks), signal)),
      get: (name, signal) => this.#read(inner.get(name, signal)),
      list: (folder, after, signal) => this.#watch(() => inner.list(folder, after, signal)),
      delete: (name, signal) => this.#watch(() => inner.delete(name, signal)),
      sweep: (folder, beforeMs, signal) => this.#watch(() => inner.sweep(folder, beforeMs, signal)),
      ...(folders && { folders: (signal) => this.#watch(() => folders(signal)) }),
      ...(create && { create: () => this.#watch(create) }),
      close: () => inner.close(),
    };
  }

  /** Null unless the store hangs. */
  get error(): BackupError | null {
    if (this.#calls === 0 || performance.now() - this.#progressAtMs < STALL_MS) return null;
    return new BackupError(
      'unavailable',
      `${this.store.url} has not responded for ${STALL_MS / 1000} s; check the mount`,
    );
  }

  async #watch<T>(call: () => Promise<T>): Promise<T> {
    const { error } = this;
    if (error !== null) throw error;
    if (this.#calls++ === 0) this.#progressAtMs = performance.now();
    try {
      return await call();
    } finally {
      this.#calls -= 1;
      this.#progressAtMs = performance.now();
    }
  }

  async *#feed(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.#progressAtMs = performance.now();
      yield chunk;
    }
  }

  async *#read(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const iterator = chunks[Symbol.asyncIterator]();
    const next = () => this.#watch(() => iterator.next());
    try {
      for (let read = await next(); !read.done; read = await next()) yield read.value;
    } finally {
      await iterator.return?.();
    }
  }
}
