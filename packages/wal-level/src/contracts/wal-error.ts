/** The kinds of failures of a log, a closed set. */
import { StoreError } from '@understudy/store';
import { type Damage, describeDamage } from '../records/damage.js';
import type { IdentityRefusal } from '../records/identity.js';

export type WalErrorCode =
  | IdentityRefusal
  /** Another process has the directory open; the message names it if it is known. */
  | 'locked'
  /** A later release has raised the format of the directory. */
  | 'newer-format'
  /** The data on disk is not what was written; `damage` has the details. */
  | 'damaged'
  /** A write failed. The content of the disk is unknown, so the process must stop; the next start reads it. */
  | 'failed'
  /** The disk is full. After a write, the process must stop, as for `failed`. Opening a log can also fail this way. */
  | 'full'
  /** The directory or a file in it cannot be read or written. */
  | 'io'
  | 'closed'
  /** An option is out of range; the message names it. */
  | 'invalid-argument';

/** Every failure that this package reports; `code` is its kind. */
export class WalError extends Error {
  override readonly name = 'WalError';
  /** What is damaged; null unless `code` is `damaged`. */
  readonly damage: Damage | null;

  constructor(
    readonly code: WalErrorCode,
    message: string,
    options: { readonly cause?: unknown; readonly damage?: Damage } = {},
  ) {
    super(message, 'cause' in options ? { cause: options.cause } : {});
    this.damage = options.damage ?? null;
  }
}

export function damagedError(directory: string, damage: Damage, cause?: unknown): WalError {
  const message = `${directory}: ${describeDamage(damage)}`;
  return new WalError('damaged', message, cause === undefined ? { damage } : { damage, cause });
}

/** Converts errors of the store and the file system. */
export function toWalError(error: unknown, doing: string): WalError {
  if (error instanceof WalError) return error;
  const text = error instanceof Error ? error.message : String(error);
  const message = `${doing}: ${text}`;
  if (error instanceof StoreError) {
    if (error.code === 'corrupted') {
      return damagedError(doing, { what: 'unreadable', where: 'store', index: null, detail: text }, error);
    }
    return new WalError(error.code, message, { cause: error });
  }
  const { code } = Object(error) as { code?: unknown };
  return new WalError(code === 'ENOSPC' || code === 'EDQUOT' ? 'full' : 'io', message, { cause: error });
}
