// Decides whether a failed call is repeated, and which outcome is reported. Pure. A write is repeated only if it was
// certainly not applied, or if its caller accepts that it may be applied twice (`at-least-once`).
import { etcdErrorName, type Outcome, type RpcStatus, StatusCode } from '@understudy/protocol';

/** What a method does to the store. `idempotent`: a change that may be repeated without a further effect. */
export type CallKind = 'read' | 'idempotent' | 'write';

/**
 * `safe` retries reads, idempotent calls, and writes that were certainly not applied. `at-least-once` also retries a
 * write whose outcome is unknown: it may be applied twice. `never` retries nothing.
 */
export type RetryMode = 'safe' | 'at-least-once' | 'never';

/** Every mode. */
export const RETRY_MODES: Readonly<Record<RetryMode, true>> = { safe: true, 'at-least-once': true, never: true };

/** What a failure reveals about the member that answered, or about the cluster. */
export type FailureHint =
  'none' | 'leader-lost' | 'not-a-voter' | 'overloaded' | 'bad-token' | 'no-token' | 'wrong-user';

/** Whether another token may help. */
export function isAboutToken(hint: FailureHint): boolean {
  return hint === 'bad-token' || hint === 'wrong-user';
}

export interface Failure {
  /** The outcome if the call was a write. */
  readonly outcome: Outcome;
  /** It is temporary: another endpoint, or a later attempt within the call's timeout, may succeed. */
  readonly transient: boolean;
  readonly hint: FailureHint;
}

/** Classifies an error that a server sent. */
export function classifyServerError(status: RpcStatus): Failure {
  const { outcome } = status;
  switch (etcdErrorName(status.text)) {
    case 'noLeader':
    case 'notLeader':
    case 'leaderChanged':
    case 'timeoutDueToLeaderFail':
      return { outcome, transient: true, hint: 'leader-lost' };
    case 'notSupportedForLearner':
      return { outcome, transient: true, hint: 'not-a-voter' };
    case 'tooManyRequests':
      return { outcome, transient: true, hint: 'overloaded' };
    case 'invalidAuthToken':
    case 'authOldRevision':
      return { outcome, transient: true, hint: 'bad-token' };
    // Authentication was enabled after the connection was made: a client with credentials gets a token now.
    case 'userEmpty':
      return { outcome, transient: false, hint: 'no-token' };
    // These are temporary too, but last more than seconds: the caller gets the error.
    case 'unhealthy':
    case 'notCapable':
      return { outcome, transient: false, hint: 'none' };
    default:
      return { outcome, transient: status.retryable && status.code === StatusCode.UNAVAILABLE, hint: 'none' };
  }
}

/**
 * Like `classifyServerError`, for a caller that may have credentials: a refused token is a temporary failure if another
 * one can be requested.
 * @param canRenew whether there are credentials, and no new token was requested in vain before
 */
export function classifyWithToken(status: RpcStatus, canRenew: boolean): Failure {
  const failure = classifyServerError(status);
  if (failure.hint !== 'bad-token' && failure.hint !== 'no-token') return failure;
  return canRenew ? { ...failure, transient: true, hint: 'bad-token' } : { ...failure, transient: false, hint: 'none' };
}

/** The outcome that is reported for a failed call: a read changes nothing. */
export function outcomeFor(kind: CallKind, outcome: Outcome): Outcome {
  return kind === 'read' ? 'not-applied' : outcome;
}

/** Whether the call is retried, if its timeout allows. */
export function shouldRetry(kind: CallKind, mode: RetryMode, failure: Failure): boolean {
  if (!failure.transient || mode === 'never') return false;
  return failure.outcome === 'not-applied' || kind !== 'write' || mode === 'at-least-once';
}
