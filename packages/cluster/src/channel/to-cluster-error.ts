/** Converts whatever a call has met to the error that users get. */
import type { RaftNodeError, RaftNodeErrorCode } from '@understudy/raft-node';
import { RefusedChange } from '../ladder/member-commands.js';
import { MemberRejectedError } from '../machine/member-mode.js';
import { ClusterError, type ClusterErrorCode } from '../runtime/errors.js';

/** All others mean that no leader took the call: it may succeed later, or on another member. */
const BY_RAFT_CODE: Partial<Record<RaftNodeErrorCode, ClusterErrorCode>> = {
  overloaded: 'overloaded',
  'too-large': 'too-large',
  timeout: 'timeout',
  aborted: 'aborted',
  'invalid-argument': 'invalid-argument',
  'invalid-options': 'invalid-argument',
  'invalid-change': 'refused',
  'change-refused': 'refused',
  'invalid-target': 'refused',
  damaged: 'unusable-directory',
  failed: 'failed',
};

/** A promotion waits for these to end. */
const CATCHING_UP: readonly RefusedChange['reason'][] = ['silent', 'in-snapshot', 'probing', 'lagging', 'recovering'];

export function toClusterError(cause: unknown): ClusterError {
  if (cause instanceof ClusterError) return cause;
  if (cause instanceof RefusedChange)
    return new ClusterError(CATCHING_UP.includes(cause.reason) ? 'unavailable' : 'refused', cause.message, { cause });
  const {
    name,
    message = String(cause),
    code,
    outcome,
  }: Error & Omit<RaftNodeError, 'name' | 'code'> & { code: string } = Object(cause);
  // The state's own account of a failure is clearer than the node's.
  const { cause: inner } = Object(cause);
  if (name === 'RaftNodeError' && inner instanceof ClusterError)
    return new ClusterError('failed', inner.message, { cause, outcome });
  if (name === 'RaftNodeError')
    return new ClusterError(BY_RAFT_CODE[code as RaftNodeErrorCode] ?? 'unavailable', message, { cause, outcome });
  if (code === 'locked') return new ClusterError('in-use', 'another replica is running on this directory', { cause });
  if (name === 'WalError' || name === 'StoreError' || cause instanceof MemberRejectedError)
    return new ClusterError('unusable-directory', message, { cause });
  return new ClusterError('failed', message, { cause, outcome: 'unknown' });
}
