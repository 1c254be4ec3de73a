/** The only error class of this package. What a callback throws is passed on as it is. */

/**
 * - `invalid-argument`: nothing was done.
 * - `cannot-start`: the member's port, directory or program cannot be used.
 * - `unavailable`: no majority answered in time, or the store refuses writes. Nothing was changed.
 * - `outcome-unknown`: an update was sent, and may or may not have been made.
 * - `lost`: a lock or leadership may be another copy's by now. It is the reason of a signal, or a write has changed nothing.
 * - `stopped`: `leave`, `stop` or `closeValue` was called.
 */
export type ClusterErrorCode =
  'invalid-argument' | 'cannot-start' | 'unavailable' | 'outcome-unknown' | 'lost' | 'stopped';

export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  readonly code: ClusterErrorCode;

  constructor(code: ClusterErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}
