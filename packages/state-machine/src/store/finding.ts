/** A check of stored data that has failed. */
import { constants } from 'node:os';
import { type Damage, MvccError } from '@understudy/mvcc';

export interface Finding {
  /** For people. */
  readonly detail: string;
  /** The store key of the corrupt record, if it is known. */
  readonly key?: Uint8Array | undefined;
  /** The fault is in the ordered store itself, and writing a record again does not fix it. */
  readonly needsRebuild?: boolean;
}

export function findingOf({ key, message }: Damage): Finding {
  return { detail: message, key: key === undefined ? undefined : Buffer.from(key, 'hex') };
}

/** What every call fails with that corruption, or its repair, keeps from its result. It may be retried. */
export function corruptionError(detail: string): MvccError {
  return new MvccError('damaged-record', detail);
}

/** How file systems report a bad sector, or a block that fails their own checksum. */
export function isMediaError(error: unknown): error is Error {
  const { code, errno } = error as NodeJS.ErrnoException;
  return code === 'EIO' || errno === -constants.errno.EBADMSG;
}
