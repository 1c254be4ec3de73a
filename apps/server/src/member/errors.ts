/**
 * Converts reasons of the state machine and errors of Raft to etcd's codes and texts. A careful client must learn
 * whether it may try again, and whether the request may have been applied.
 */
import { isDamagedRecord, type Reason } from '@understudy/mvcc';
import { etcdErrors, RpcError, type RpcStatus, StatusCode } from '@understudy/protocol';
import { toRpcError } from '@understudy/rpc-server';
import type { Refusal } from '@understudy/state-machine';
import { CLOSED_FOR_MIGRATION } from './migration-status.js';
import { REVISION_PENDING } from './pending-raise.js';

const BY_REASON: Readonly<Record<Reason | Refusal['reason'], RpcStatus>> = {
  'no-space': etcdErrors.noSpace,
  corrupt: etcdErrors.corrupt,
  migrating: CLOSED_FOR_MIGRATION,
  'revision-pending': REVISION_PENDING,
  compacted: etcdErrors.compacted,
  'future-revision': etcdErrors.futureRevision,
  'lease-not-found': etcdErrors.leaseNotFound,
  'lease-exists': etcdErrors.leaseExists,
  'lease-ttl-too-large': etcdErrors.leaseTtlTooLarge,
  'key-not-found': etcdErrors.keyNotFound,
  'duplicate-key': etcdErrors.duplicateKey,
  'empty-key': etcdErrors.emptyKey,
  'value-provided': etcdErrors.valueProvided,
  'lease-provided': etcdErrors.leaseProvided,
  'too-many-ops': etcdErrors.tooManyOps,
  'invalid-sort-option': etcdErrors.invalidSortOption,
  'empty-op': etcdErrors.keyNotFound,
  'empty-watch-range': etcdErrors.watchCanceled,
  'root-user-missing': etcdErrors.rootUserNotExist,
  'root-role-missing': etcdErrors.rootRoleNotExist,
  'user-empty': etcdErrors.userEmpty,
  'user-exists': etcdErrors.userExists,
  'user-not-found': etcdErrors.userNotFound,
  'role-empty': etcdErrors.roleEmpty,
  'role-exists': etcdErrors.roleExists,
  'role-not-found': etcdErrors.roleNotFound,
  'role-not-granted': etcdErrors.roleNotGranted,
  'permission-not-given': etcdErrors.permissionNotGiven,
  'permission-not-granted': etcdErrors.permissionNotGranted,
  'auth-management': etcdErrors.invalidAuthManagement,
  'auth-not-enabled': etcdErrors.authNotEnabled,
  'auth-old-revision': etcdErrors.authOldRevision,
  'permission-denied': etcdErrors.permissionDenied,
};

export function errorForReason(reason: keyof typeof BY_REASON): RpcError {
  return RpcError.from(BY_REASON[reason]);
}

const REFUSALS: ReadonlySet<string> = new Set(
  [etcdErrors.userEmpty, etcdErrors.permissionDenied, etcdErrors.invalidAuthToken, etcdErrors.authOldRevision].map(
    ({ text }) => text,
  ),
);

/** The caller has no permission, or is not identified: nothing was changed. */
export function isRefusal(error: unknown): boolean {
  return error instanceof RpcError && error.outcome === 'not-applied' && REFUSALS.has(error.text);
}

/** What raft-node throws; matched by shape, since packages may be loaded twice. */
interface RaftFailure {
  readonly code: string;
  readonly outcome: 'not-applied' | 'unknown';
  readonly retryable: boolean;
}

function isRaftFailure(error: unknown): error is Error & RaftFailure {
  return error instanceof Error && error.name === 'RaftNodeError' && 'outcome' in error;
}

/** etcd has no texts for these. */
function unlike(code: StatusCode, text: string, retryable: boolean): RpcStatus {
  return { code, text: `etcdserver: ${text}`, retryable, outcome: 'not-applied' };
}

const NOT_MEMBER = unlike(StatusCode.UNAVAILABLE, 'this member is not in the cluster yet, or any more', true);

/** Nothing was applied, since the leader takes no more proposals from this member. */
export function isRefusedAsRemoved(error: unknown): boolean {
  return error instanceof RpcError && error.outcome === 'not-applied' && error.text === NOT_MEMBER.text;
}

/** The code and text of each, and whether another member may do better; the outcome is the failure's own. */
const BY_RAFT_CODE: Readonly<Record<string, RpcStatus>> = {
  'no-leader': etcdErrors.noLeader,
  'not-leader': etcdErrors.notLeader,
  transferring: etcdErrors.leaderChanged,
  lost: etcdErrors.leaderChanged,
  overloaded: etcdErrors.tooManyRequests,
  'too-large': etcdErrors.requestTooLarge,
  timeout: etcdErrors.timeout,
  'not-ready': etcdErrors.unhealthy,
  'invalid-target': etcdErrors.badLeaderTransferee,
  'not-member': NOT_MEMBER,
  'conf-change-pending': unlike(StatusCode.UNAVAILABLE, 'another change of members is under way', true),
  'change-refused': unlike(StatusCode.FAILED_PRECONDITION, 'the members have changed meanwhile', false),
  'invalid-change': unlike(StatusCode.FAILED_PRECONDITION, 'the membership change is invalid', false),
  'peer-call-failed': etcdErrors.leaderChanged,
  aborted: etcdErrors.canceled,
  unreachable: etcdErrors.noLeader,
  stopped: etcdErrors.stopped,
  failed: etcdErrors.stopped,
};

export function fromRaft(error: unknown): RpcError {
  if (error instanceof RpcError) return error;
  if (!isRaftFailure(error)) return toRpcError(error);
  const known = BY_RAFT_CODE[error.code] ?? unlike(StatusCode.UNAVAILABLE, error.message, false);
  const retryable = error.retryable || known.retryable;
  return new RpcError(known.code, known.text, { outcome: error.outcome, retryable, cause: error });
}

/** This member's node has stopped for good. A leader that stops answers in the same words, but another one follows. */
export function isOwnStop({ cause }: RpcError): boolean {
  return isRaftFailure(cause) && BY_RAFT_CODE[cause.code] === etcdErrors.stopped;
}

/** The outcome is unknown, since a call may read after it has written, as that for a lock does. */
const CORRUPT_RECORD: RpcStatus = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: a record is corrupt on this member and awaits repair; retry, or use another member',
  retryable: true,
  outcome: 'unknown',
};

export const STATE_LOST: RpcStatus = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: the state of this member is damaged and awaits repair; retry, or use another member; its /readyz says what it waits for',
  retryable: true,
  outcome: 'not-applied',
};

/** Converts the failures of a read that the caller may retry. Other errors are returned as they are. */
export function fromState(error: unknown): unknown {
  if (isDamagedRecord(error)) return RpcError.from(CORRUPT_RECORD, { cause: error });
  // A read may outlast the stop of the server, or the arrival of a snapshot from a peer.
  const isClosed = error instanceof Error && error.name === 'StoreError' && 'code' in error && error.code === 'closed';
  return isClosed ? RpcError.from(etcdErrors.stopped, { cause: error }) : error;
}
