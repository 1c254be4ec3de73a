/** The place that keeps backups: named objects under one prefix. */
import { BackupError } from '../backup-error.js';

export interface StoredObject {
  /** Relative to the prefix, with `/` between its parts. */
  readonly name: string;
  readonly bytes: number;
  /** When it was written, by the store's clock, in milliseconds since 1970. Absent if the store does not say. */
  readonly storedAtMs?: number;
}

/** Failures are BackupErrors, but an error of `chunks` or the reason of the signal is passed on as it is. */
export interface ObjectStore {
  /** For messages. It contains no secret. */
  readonly url: string;
  /** The server, if the same `url` can exist on several; empty for the default one. It contains no secret. */
  readonly endpoint?: string;
  /** Prepares a location for its first use. Never call it for one that should have backups: it may hide a missing mount. */
  create?(): Promise<void>;
  /** Replaces the object, durably. It must appear whole or not at all. */
  put(name: string, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  /** Fails with `not-found` if there is no such object. */
  get(name: string, signal?: AbortSignal): AsyncIterable<Uint8Array>;
  /**
   * The objects directly in `folder` whose names sort after `after`, in any order. It includes every finished `put`. If the
   * location is missing or the listing is incomplete, it fails, and never with `not-found`.
   */
  list(folder: string, after: string, signal?: AbortSignal): Promise<StoredObject[]>;
  /** The names of the folders directly under the prefix, in any order. It fails as `list` does. */
  folders?(signal?: AbortSignal): Promise<string[]>;
  /** No error if there is no such object. */
  delete(name: string, signal?: AbortSignal): Promise<void>;
  /** Deletes the remains of uploads to `folder` that were interrupted before that time. */
  sweep(folder: string, beforeMs: number, signal?: AbortSignal): Promise<void>;
  /** Closes its connections. */
  close(): void;
}

/** A lock of the bucket forbids replacing or deleting the object for now. */
export class ObjectLockedError extends BackupError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('denied', message, options);
  }
}
