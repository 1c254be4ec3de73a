/**
 * The ordered store beneath the state and the log. It maps bytes to bytes, with keys in byte order. It uses callbacks
 * instead of promises, so that a simulated backend can run it on virtual time. LevelDB does not detect every kind of
 * damage: the code that stores records has to check them.
 *
 * Errors are `StoreError`s. A call on a closed store fails with code `closed`: `getSync`, `startBatch`, `cursor` and
 * `snapshot` throw it, the others pass it to their callback.
 */

/** The argument is null on success. After an error, the outcome of a synchronous write is unknown. */
export type Done = (error: Error | null) => void;

export type StoreWrite =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array };

/** A range of keys; without bounds, all keys. */
export interface StoreRange {
  /** Inclusive; without it, from the first key. */
  readonly gte?: Uint8Array;
  /** Exclusive; without it, to the last key. */
  readonly lt?: Uint8Array;
  readonly reverse?: boolean;
}

export interface StoreRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** A position in a range. It reads a consistent view from the time of its creation. */
export interface StoreCursor {
  /**
   * Reads the next records, at most `maxRecords` and possibly fewer; an empty list means the end. One call at a time.
   * The bytes belong to the caller.
   */
  next(maxRecords: number, done: (error: Error | null, records: readonly StoreRecord[]) => void): void;
  close(): void;
}

/** A consistent view of the whole store; it occupies disk space until it is closed. */
export interface StoreSnapshot {
  cursor(range: StoreRange): StoreCursor;
  close(): void;
}

/** A batch that is built in parts, so that a large one does not block the event loop. Otherwise like `batch`. */
export interface StoreBatch {
  /** Keys and values are copied before the call returns. */
  add(writes: readonly StoreWrite[]): void;
  /** To be called once; nothing is written before. The order of batches is that of these calls. */
  write(options: { readonly sync: boolean }, done: Done): void;
}

/** An ordered store of keys and values, both bytes. */
export interface Store {
  /** Undefined if the key does not exist. Throws StoreError. The bytes belong to the caller. */
  getSync(key: Uint8Array): Uint8Array | undefined;
  /**
   * Writes atomically, in the given order: the last write to a key wins. With `sync`, the batch is on disk when `done`
   * is called; an earlier batch without `sync` may still be lost, until the store has been opened again. Keys must not
   * be empty. Keys and values are copied before the call returns, so their memory may be reused.
   */
  batch(writes: readonly StoreWrite[], options: { readonly sync: boolean }, done: Done): void;
  /** Begins a batch that is built in parts. */
  startBatch(): StoreBatch;
  /** Reads a range, record by record. */
  cursor(range: StoreRange): StoreCursor;
  /** A view of the store as it is now. It must be closed. */
  snapshot(): StoreSnapshot;
  /** Deletes a range in limited steps; neither atomic nor synced. */
  clear(range: StoreRange, done: Done): void;
  /**
   * Releases the disk space of deleted and overwritten records in a range. Changes no record. May take long, and delays
   * no other call. It needs free space for a while; without that, it fails with code `full`, and the store stays usable.
   */
  reclaim(range: StoreRange, done: Done): void;
  /** Waits for running calls. Closing twice is no error. */
  close(done: Done): void;
}
