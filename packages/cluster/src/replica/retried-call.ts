/** One call of a user: it is retried while it fails with `unavailable`, unless it may have taken effect. */

import { setTimeout } from 'node:timers/promises';
import { backoffMs, unlessAborted } from '@understudy/waiting';
import { toClusterError } from '../channel/to-cluster-error.js';
import { ClusterError } from '../runtime/errors.js';
import { checkedInteger } from './options.js';

const RETRY = { baseMs: 10, maxMs: 100 };

export interface RetriedCall<Value> {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly isIdempotent: boolean;
  /** Gets the time that is left. */
  readonly attempt: (timeoutMs: number) => Promise<Value>;
  /** Why no call is accepted any more; null while the replica runs. */
  readonly endError: () => ClusterError | null;
}

/** Not async: every proposal passes here, and nearly all succeed at the first attempt. */
export function runCall<Value>(call: RetriedCall<Value>): Promise<Value> {
  const beganMs = performance.now();
  return attemptOnce(call, call.timeoutMs).catch((cause: unknown) => retry(call, beganMs, toClusterError(cause)));
}

function attemptOnce<Value>({ attempt, signal, endError }: RetriedCall<Value>, timeoutMs: number): Promise<Value> {
  try {
    checkedInteger('timeoutMs', timeoutMs, 1);
    const ended = endError();
    if (ended !== null) throw withOutcome(ended, 'not-applied');
    if (signal?.aborted) throw abortError(signal, 'not-applied');
    if (signal === undefined) return attempt(timeoutMs);
    return unlessAborted(attempt(timeoutMs), signal, () => Promise.reject(abortError(signal, 'unknown')));
  } catch (error) {
    return Promise.reject(error);
  }
}

async function retry<Value>(call: RetriedCall<Value>, beganMs: number, first: ClusterError): Promise<Value> {
  let error = first;
  for (
    let failures = 1;
    error.code === 'unavailable' && (call.isIdempotent || error.outcome === 'not-applied');
    failures += 1
  ) {
    await setTimeout(backoffMs(failures, RETRY));
    const leftMs = Math.floor(beganMs + call.timeoutMs - performance.now());
    // So short an attempt would only replace the cause by a timeout.
    if (leftMs <= RETRY.maxMs) break;
    try {
      return await attemptOnce(call, leftMs);
    } catch (cause) {
      error = error.outcome === 'unknown' ? withOutcome(toClusterError(cause), 'unknown') : toClusterError(cause);
    }
  }
  throw error;
}

function withOutcome(
  { code, message, cause, voters, reason }: ClusterError,
  outcome: ClusterError['outcome'],
): ClusterError {
  return new ClusterError(code, message, { cause, voters, reason, outcome });
}

function abortError({ reason }: AbortSignal, outcome: ClusterError['outcome']): ClusterError {
  return new ClusterError('aborted', 'the call was aborted', { cause: reason, outcome });
}
