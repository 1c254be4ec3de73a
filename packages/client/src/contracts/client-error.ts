// The only error class of this package. It tells a careful caller what happened (gRPC's status name and etcd's text),
// whether the same call may be made again, and whether it may have been applied despite the error.
import { type Outcome, type RpcError, type RpcStatus, type StatusName, statusName } from '@understudy/protocol';

/** gRPC's status names. The set is closed: match on it. */
export type ClientErrorCode = Exclude<StatusName, 'OK'>;

/** How the cluster behind the endpoints differs from the one that the client knew, or is pinned to. */
export interface ClusterChange {
  /** `rolled-back`: the id is the same, but the revision is lower than one that the client has seen. */
  readonly reason: 'other-cluster' | 'rolled-back';
  readonly expectedId: number;
  readonly foundId: number;
}

/** The fields of a `ClientError`. */
export interface ClientErrorDetails {
  readonly outcome: Outcome;
  /** Whether the same call may succeed later. Default false. */
  readonly retryable?: boolean;
  readonly endpoint?: string | undefined;
  readonly compactRevision?: number | undefined;
  readonly waitedFor?: ClientError['waitedFor'];
  readonly clusterChange?: ClusterChange | undefined;
  readonly lostHold?: string | undefined;
  readonly cause?: unknown;
}

/** Every failure of a call, a watch or a lease that this package reports. */
export class ClientError extends Error {
  override readonly name = 'ClientError';
  readonly code: ClientErrorCode;
  /**
   * `not-applied`: certainly nothing changed. `unknown`: the change may have been made, or may still be made. Reads are
   * always `not-applied`.
   */
  readonly outcome: Outcome;
  /** The same call may succeed later. With `outcome: 'unknown'`, retrying it may apply it twice. */
  readonly retryable: boolean;
  /** The endpoint that answered or failed, as it was configured; undefined if none was reached. */
  readonly endpoint: string | undefined;
  /** For a watch whose revision was compacted: the oldest revision that is still available. */
  readonly compactRevision: number | undefined;
  /** For a call that timed out: it waited for the `answer` of `endpoint`, or for a `connection` (see `cause`). */
  readonly waitedFor?: 'answer' | 'connection' | undefined;
  /** Set if the cluster has changed: what was read before, revisions and leases included, is no longer valid. */
  readonly clusterChange?: ClusterChange | undefined;
  /** For a guarded write that was refused: the `key` of the lock or leadership that no longer stands. */
  readonly lostHold?: string | undefined;

  constructor(code: ClientErrorCode, message: string, details: ClientErrorDetails) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.outcome = details.outcome;
    this.retryable = details.retryable ?? false;
    this.endpoint = details.endpoint;
    this.compactRevision = details.compactRevision;
    this.waitedFor = details.waitedFor;
    this.clusterChange = details.clusterChange;
    this.lostHold = details.lostHold;
  }
}

/** The status name of a failure that a server sent. */
export function codeOf(status: Pick<RpcStatus, 'code'>): ClientErrorCode {
  const name = statusName(status.code);
  return name === 'OK' ? 'UNKNOWN' : name;
}

/** A failure that a server sent, with the server's outcome unless the caller knows better. */
export function serverError(status: RpcError, endpoint: string | undefined, outcome = status.outcome): ClientError {
  const { retryable } = status;
  return new ClientError(codeOf(status), status.text, { outcome, retryable, endpoint, cause: status });
}

/** An error in the caller's own arguments: nothing was sent. */
export function invalidArgument(message: string): ClientError {
  return new ClientError('INVALID_ARGUMENT', message, { outcome: 'not-applied' });
}

/** The error of every call on a closed client. */
export function closedError(): ClientError {
  return new ClientError('CANCELLED', 'the client is closed', { outcome: 'not-applied' });
}

/** A failure that several calls share, with the outcome of one of them. */
export function withOutcome(error: ClientError, outcome: Outcome): ClientError {
  return new ClientError(error.code, error.message, { ...error, outcome });
}

/** The error of a call that the caller's signal ended. */
export function abortedError(signal: AbortSignal, outcome: Outcome, endpoint: string | undefined): ClientError {
  const cause: unknown = signal.reason;
  if (cause instanceof ClientError && cause.clusterChange !== undefined) return withOutcome(cause, outcome);
  const timeout = cause instanceof Error && cause.name === 'TimeoutError';
  return timeout
    ? new ClientError('DEADLINE_EXCEEDED', 'the signal timed out', { outcome, endpoint, cause, retryable: true })
    : new ClientError('CANCELLED', 'the call was aborted', { outcome, endpoint, cause });
}
