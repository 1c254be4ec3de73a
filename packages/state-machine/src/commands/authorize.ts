/**
 * Decides whether a caller may make a request. Checked when the request arrives, and again when it is applied, by the
 * users and roles of that moment. The decision depends on the request and the state alone, so that it is the same on
 * every member. A permission without a rule is denied.
 */
import type { AuthReason, Caller, Mvcc } from '@understudy/mvcc';
import {
  AlarmAction,
  type AlarmRequest,
  type AuthRoleGetRequest,
  type AuthUserGetRequest,
  type Compare,
  type DeleteRangeRequest,
  type LeaseRevokeRequest,
  type LeaseTimeToLiveRequest,
  type MethodPermission,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '@understudy/protocol';

const NO_KEY = new Uint8Array(0);
const FIRST_KEY = new Uint8Array([0]);
/** As a range end: no end. */
const NO_END = new Uint8Array([0]);

type Rule = (mvcc: Mvcc, user: string, request: never) => boolean;

const always: Rule = () => true;

/** Called only for a `user` that exists and does not have the role root. */
const RULES: Readonly<Record<MethodPermission, Rule>> = {
  none: always,
  user: always,
  watch: always,
  lock: always,
  admin: () => false,
  range: mayRange,
  put: mayPut,
  delete_range: mayDelete,
  txn: mayTxn,
  write_all: ({ auth }, user) => auth.mayWrite(user, FIRST_KEY, NO_END),
  lease_revoke: (mvcc, user, { id }: LeaseRevokeRequest) => mvcc.mayAccessLease(user, 'write', id),
  lease_keys: (mvcc, user, { id, keys }: LeaseTimeToLiveRequest) => !keys || mvcc.mayAccessLease(user, 'read', id),
  lease_list: mayReadLeased,
  alarm: (_mvcc, _user, { action }: AlarmRequest) => action === AlarmAction.GET,
  own_user: (_mvcc, user, { name }: AuthUserGetRequest) => name === user,
  own_role: ({ auth }, user, { role }: AuthRoleGetRequest) => auth.hasRole(user, role),
};

/** The reason to refuse; null if the caller may make the request. `caller` is null if it did not authenticate. */
export function authorize(
  mvcc: Mvcc,
  permission: MethodPermission,
  request: object,
  caller: Caller | null,
): AuthReason | null {
  const { auth } = mvcc;
  // A watch is checked for its key range, a lock for the requests that it consists of.
  if (!auth.enabled || permission === 'none' || permission === 'watch') return null;
  const reason = auth.refuseCaller(caller);
  if (reason !== null) return reason;
  // The cast is sound: `refuseCaller` refuses null.
  const { user } = caller as Caller;
  const rule: Rule | undefined = RULES[permission];
  const permitted = rule !== undefined && (auth.isRoot(user) || rule(mvcc, user, request as never));
  return permitted ? null : 'permission-denied';
}

function mayRange({ auth }: Mvcc, user: string, { key, rangeEnd }: RangeRequest | Compare): boolean {
  return auth.mayRead(user, key, rangeEnd);
}

/** A lease deletes its keys when it ends: attaching a key needs permission to write all keys of the lease. */
function mayPut(mvcc: Mvcc, user: string, { key, prevKv, lease }: PutRequest): boolean {
  const { auth } = mvcc;
  if (!auth.mayWrite(user, key, NO_KEY)) return false;
  if (prevKv && !auth.mayRead(user, key, NO_KEY)) return false;
  return lease === 0n || mvcc.mayAccessLease(user, 'write', lease);
}

function mayDelete({ auth }: Mvcc, user: string, { key, rangeEnd, prevKv }: DeleteRangeRequest): boolean {
  return auth.mayWrite(user, key, rangeEnd) && (!prevKv || auth.mayRead(user, key, rangeEnd));
}

/** Checks both branches at every depth: which one runs would reveal the content of keys that the caller may not read. */
function mayTxn(mvcc: Mvcc, user: string, { compare, success, failure }: TxnRequest): boolean {
  const mayOp = (op: RequestOp): boolean => {
    if (op.requestRange !== undefined) return mayRange(mvcc, user, op.requestRange);
    if (op.requestPut !== undefined) return mayPut(mvcc, user, op.requestPut);
    if (op.requestDeleteRange !== undefined) return mayDelete(mvcc, user, op.requestDeleteRange);
    return op.requestTxn !== undefined && mayTxn(mvcc, user, op.requestTxn);
  };
  return compare.every((one) => mayRange(mvcc, user, one)) && success.every(mayOp) && failure.every(mayOp);
}

function mayReadLeased(mvcc: Mvcc, user: string): boolean {
  if (mvcc.auth.mayRead(user, FIRST_KEY, NO_END)) return true;
  return mvcc.sortedLeaseIds().every((id) => mvcc.mayAccessLease(user, 'read', id));
}
