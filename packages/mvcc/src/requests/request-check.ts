/**
 * Checks whether requests are valid; null if they are. The host checks before it proposes, so that an invalid request
 * costs no log entry, and `Mvcc` checks again when it applies. The rules and their order are etcd's.
 */
import type { Permission } from '../auth/auth-record.js';
import type { AuthReason, Reason } from '../contracts/outcome.js';
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from '../contracts/request.js';
import { findsDuplicateKey } from './write-overlap.js';

const ORDERS: ReadonlySet<number> = new Set(Object.values(SortOrder));
const TARGETS: ReadonlySet<number> = new Set(Object.values(SortTarget));

export function checkRange(request: RangeRequest): Reason | null {
  const { sortOrder, sortTarget } = request;
  return checkRangeKey(request) ?? (ORDERS.has(sortOrder) && TARGETS.has(sortTarget) ? null : 'invalid-sort-option');
}

function checkRangeKey({ key }: RangeRequest): Reason | null {
  return key.length === 0 ? 'empty-key' : null;
}

export function checkPut(request: PutRequest): Reason | null {
  if (request.key.length === 0) return 'empty-key';
  if (request.ignoreValue && request.value.length !== 0) return 'value-provided';
  if (request.ignoreLease && request.lease !== 0n) return 'lease-provided';
  return null;
}

/**
 * A permission needs a key, and an end that is empty, above the key, or `\0` for no end. Checked only before it is
 * proposed: logs may contain invalid ones from before this check, and every member must apply them in the same way.
 */
export function checkPermission({ key, rangeEnd }: Permission): AuthReason | null {
  const toTheEnd = rangeEnd.length === 0 || (rangeEnd.length === 1 && rangeEnd[0] === 0);
  return key.length > 0 && (toTheEnd || Buffer.compare(key, rangeEnd) < 0) ? null : 'auth-management';
}

export function checkDeleteRange(request: DeleteRangeRequest): Reason | null {
  return request.key.length === 0 ? 'empty-key' : null;
}

/**
 * `maxOps` limits compares, successes and failures each. Nested transactions share the limit of their parent (etcd:
 * 128).
 */
export function checkTxn(request: TxnRequest, maxOps: number): Reason | null {
  return checkOps(request, maxOps, checkRange) ?? checkKeys(request);
}

/**
 * As `checkTxn`, for a transaction that is applied. Logs may have ranges with an unknown sort option from before this was
 * refused, and every member must apply them in the same way.
 */
export function checkAppliedTxn(request: TxnRequest): Reason | null {
  return checkOps(request, Number.POSITIVE_INFINITY, checkRangeKey) ?? checkKeys(request);
}

function checkKeys(request: TxnRequest): Reason | null {
  return findsDuplicateKey(request) ? 'duplicate-key' : null;
}

type RangeCheck = (request: RangeRequest) => Reason | null;

function checkOps(request: TxnRequest, maxOps: number, ofRange: RangeCheck): Reason | null {
  const ops = Math.max(request.compare.length, request.success.length, request.failure.length);
  if (ops > maxOps) return 'too-many-ops';
  for (const compare of request.compare) if (compare.key.length === 0) return 'empty-key';
  return checkList(request.success, maxOps - ops, ofRange) ?? checkList(request.failure, maxOps - ops, ofRange);
}

function checkList(ops: readonly RequestOp[], maxOps: number, ofRange: RangeCheck): Reason | null {
  for (const op of ops) {
    const reason = checkOp(op, maxOps, ofRange);
    if (reason !== null) return reason;
  }
  return null;
}

function checkOp(op: RequestOp, maxOps: number, ofRange: RangeCheck): Reason | null {
  if (op.requestRange !== undefined) return ofRange(op.requestRange);
  if (op.requestPut !== undefined) return checkPut(op.requestPut);
  if (op.requestDeleteRange !== undefined) return checkDeleteRange(op.requestDeleteRange);
  if (op.requestTxn !== undefined) return checkOps(op.requestTxn, maxOps, ofRange);
  return 'empty-op';
}
