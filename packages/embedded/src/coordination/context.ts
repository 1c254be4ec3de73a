/** What locks, leaders, jobs and values share. */
import type { Keyspace } from '@understudy/client';
import { ClusterError } from '../contracts/cluster-error.js';
import type { ClusterLogger } from '../contracts/logger.js';

export interface Context {
  /** The keys of this package. */
  readonly keys: Keyspace;
  readonly logger: ClusterLogger;
  /** How long a call waits for a majority. */
  readonly timeoutMs: number;
  /** Aborted when `leave` begins: no more jobs start. */
  readonly draining: AbortSignal;
  /** Aborted when `leave` no longer waits for jobs, with a ClusterError `stopped`. */
  readonly leaving: AbortSignal;
  /** `leave` waits for this work, for up to `GRACE_MS`. */
  track<T>(work: Promise<T>): Promise<T>;
  /** The error for an app whose call has failed in the client. */
  explain(what: string, error: unknown): ClusterError;
}

/** The prefix of all keys that this package writes. */
export const PREFIX = 'embedded/';

/** How long `leave` and `stop` wait for callbacks after they have aborted their signals. */
export const GRACE_MS = 5000;
/** Between two attempts in the background. */
export const RETRY_MS = 500;

/** For a call that changes nothing the second time. */
export const REPEATABLE = { retry: 'at-least-once' } as const;
/** For this package's own writes, which no lock of the app guards, although its callback may have started them. */
export const UNGUARDED = { unguarded: true } as const;

/** No name is a prefix of another's key, as `a` would be of `a/b`. */
export function keyOf(kind: string, name: string): string {
  return `${kind}/${name.replace(/[%/]/g, encodeURIComponent)}`;
}

export function stopped(what: string): ClusterError {
  return new ClusterError('stopped', `${what} was stopped`);
}

/** Whether the callback has only passed on the abort of its signal, as `fetch` and Node's timers do. */
export function endedBy(signal: AbortSignal, error: unknown): boolean {
  return signal.aborted && (error === signal.reason || (error as Error | undefined)?.name === 'AbortError');
}
