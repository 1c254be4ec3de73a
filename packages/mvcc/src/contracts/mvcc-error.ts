/** Operating errors, and descriptions of damage. */

/** What is wrong with a stored record, or with the records as a whole. */
export interface Damage {
  readonly kind:
    | 'unknown-version'
    /** A record does not match its checksum or its length. */
    | 'bad-record'
    /** The key of a record is unknown, or does not match its content. */
    | 'misplaced-record'
    /** Every record is valid, but some are missing or outdated. */
    | 'wrong-sum';
  /** The key of the damaged record in the store, hexadecimal, if it is known. */
  readonly key?: string;
  readonly message: string;
}

export type MvccErrorCode =
  /** A record in the store is not the one that was written. */
  | 'damaged-record'
  /** A snapshot file is incomplete or damaged. */
  | 'damaged-snapshot'
  /** The file is a database of etcd. */
  | 'foreign-snapshot'
  /** A method was called out of order. */
  | 'misuse';

export class MvccError extends Error {
  override readonly name = 'MvccError';

  constructor(
    readonly code: MvccErrorCode,
    message: string,
    options?: { readonly cause?: unknown },
  ) {
    super(message, options);
  }
}

export function isDamagedRecord(error: unknown): error is MvccError {
  return error instanceof Error && 'code' in error && error.code === 'damaged-record';
}
