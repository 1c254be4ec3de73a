/**
 * - `invalid`: a URL, a key or an option cannot be used
 * - `denied`: there are no credentials, or the store refuses them
 * - `full`: the store has no room
 * - `unavailable`: the store cannot be reached, is too slow, or has failed in another way
 * - `damaged`: an object is incomplete or changed, or one is missing from a chain
 * - `unsupported`: an object has the format of a later release
 * - `no-key`: an object is encrypted with a key that was not given
 * - `not-found`: there is no backup, or none with that revision or time
 * - `other-cluster`: the prefix belongs to another cluster
 * - `overtaken`: changes were compacted before they were backed up
 */
export type BackupErrorCode =
  | ('invalid' | 'denied' | 'full' | 'unavailable')
  | ('damaged' | 'unsupported' | 'no-key' | 'not-found' | 'other-cluster' | 'overtaken');

type Reason = 'missing' | 'branches' | 'revoked-access' | 'unknown-access';

export class BackupError extends Error {
  override readonly name = 'BackupError';
  /**
   * Set if an operator has to decide.
   * - `missing`: the store has none of the backups that the cluster remembers, or its directory does not exist
   * - `branches`: several timelines were alive at the same time, and the restore names none
   * - `revoked-access`: the restore would bring back access that the newest backup no longer has
   * - `unknown-access`: the restore needs the users of the newest backup, which cannot be read
   */
  readonly reason?: Reason;

  constructor(
    readonly code: BackupErrorCode,
    message: string,
    options?: { readonly cause?: unknown; readonly reason?: Reason },
  ) {
    super(message, options);
    if (options?.reason !== undefined) this.reason = options.reason;
  }
}

export function hasCode(error: unknown, code: BackupErrorCode): error is BackupError {
  return error instanceof BackupError && error.code === code;
}

export function damaged(name: string, what: string): BackupError {
  return new BackupError('damaged', `${name} is damaged: ${what}`);
}
