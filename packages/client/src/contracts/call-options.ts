// Options that every call accepts. Each call lists the names of its options, and refuses others, since they would be
// silently ignored.
import { known, type Names } from './arguments.js';
import type { RetryMode } from './retry-policy.js';

/** What every call takes. */
export interface CallOptions {
  /** Milliseconds until the call fails with `DEADLINE_EXCEEDED`, retries included. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /**
   * When a failed call is retried. Default: the client's `retry`. Use `at-least-once` for a put that may be made twice.
   */
  readonly retry?: RetryMode | undefined;
  /**
   * Send the call only to this endpoint, whatever its role; it need not be one of the client's. Default: the balancer
   * chooses.
   */
  readonly endpoint?: string | undefined;
  /** Ends the call with `CANCELLED`. A write that was already sent may still be applied. */
  readonly signal?: AbortSignal | undefined;
}

export const CALL_OPTIONS: Names<CallOptions> = { timeoutMs: true, retry: true, endpoint: true, signal: true };

/** What every put, delete and transaction takes. */
export interface WriteOptions extends CallOptions {
  /**
   * Make the write even if the lock or leadership under which it is made no longer stands, for example to report that
   * loss. Default false.
   */
  readonly unguarded?: boolean | undefined;
}

export const WRITE_OPTIONS: Names<WriteOptions> = { ...CALL_OPTIONS, unguarded: true };

/** The options of a call that has none. */
export const NO_OPTIONS: CallOptions = {};

/** The options of a call; usually there are none. */
export function optionsOf<T extends object>(options: T, names: Names<T>): T {
  return options === NO_OPTIONS ? options : known(options, names);
}
