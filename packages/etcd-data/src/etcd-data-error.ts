/**
 * - `foreign`: the path is neither a database of etcd nor the directory of a member
 * - `damaged`: a file is incomplete, or contradicts itself
 * - `no-hash`: a file does not end with the hash that a snapshot has
 * - `not-stopped`: the member is running or was killed, or its database is behind its WAL
 * - `unsupported`: the data is of a later etcd, or has something that the other side cannot store
 * - `invalid`: what was given to the writer is no possible state of etcd
 */
export type EtcdDataErrorCode = 'foreign' | 'damaged' | 'no-hash' | 'not-stopped' | 'unsupported' | 'invalid';

/** Data that cannot be read or written. Errors of the file system are passed on as they are. */
export class EtcdDataError extends Error {
  override readonly name = 'EtcdDataError';

  constructor(
    readonly code: EtcdDataErrorCode,
    message: string,
    options?: { readonly cause?: unknown },
  ) {
    super(message, options);
  }
}

export function damaged(what: string, cause?: unknown): EtcdDataError {
  return new EtcdDataError('damaged', `the data of etcd is damaged: ${what}`, cause === undefined ? {} : { cause });
}
