/** The place that keeps backups: named objects under one prefix. */

export interface StoredObject {
  /** Relative to the prefix, with `/` between its parts. */
  readonly name: string;
  readonly bytes: number;
}

/** Failures are BackupErrors, but an error of `chunks` or the reason of the signal is passed on as it is. */
export interface ObjectStore {
  /** For messages. It contains no secret. */
  readonly url: string;
  /** Replaces the object, durably. It must appear whole or not at all. */
  put(name: string, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  /** Fails with `not-found` if there is no such object. */
  get(name: string, signal?: AbortSignal): AsyncIterable<Uint8Array>;
  /** The objects directly in `folder` whose names sort after `after`, in any order. It includes every finished `put`. */
  list(folder: string, after: string, signal?: AbortSignal): Promise<StoredObject[]>;
  /** No error if there is no such object. */
  delete(name: string, signal?: AbortSignal): Promise<void>;
  /** Deletes the remains of uploads to `folder` that were interrupted before that time. */
  sweep(folder: string, beforeMs: number, signal?: AbortSignal): Promise<void>;
  /** Closes its connections. */
  close(): void;
}
