// What each method does to the store; this decides whether a failed call may be retried, and who may answer it.
import {
  DepartureService,
  isReadOnlyCall,
  isReadOnlyTxn,
  KVService,
  LadderService,
  LeaseService,
  MaintenanceService,
  type MethodDescriptor,
  type RangeRequest,
  type TxnRequest,
} from '@understudy/protocol';
import type { ReadKind } from '../connections/endpoint-state.js';
import type { ReadersMode } from '../contracts/client-options.js';
import type { CallKind } from '../contracts/retry-policy.js';

const { range, txn } = KVService.methods;

const IDEMPOTENT: ReadonlySet<string> = new Set([
  LeaseService.methods.leaseKeepAlive.path,
  MaintenanceService.methods.defragment.path,
  DepartureService.methods.leave.path,
  DepartureService.methods.cancelLeave.path,
  LadderService.methods.drain.path,
  LadderService.methods.pause.path,
  LadderService.methods.resume.path,
  LadderService.methods.standbyApprove.path,
]);

/** Every method that is not known to be harmless counts as a write. */
export function callKind(method: MethodDescriptor, request: object): CallKind {
  if (isReadOnlyCall(method, request)) return 'read';
  return IDEMPOTENT.has(method.path) ? 'idempotent' : 'write';
}

/** Decides which calls go to readers. Returns undefined for a call that goes to voters. */
export function readKind(mode: ReadersMode, { path }: MethodDescriptor, request: object): ReadKind | undefined {
  if (mode === 'none') return undefined;
  if (path === range.path && (request as RangeRequest).serializable) return 'serializable';
  if (mode !== 'all') return undefined;
  if (path === range.path) return 'linearizable';
  return path === txn.path && isReadOnlyTxn(request as TxnRequest) ? 'txn' : undefined;
}
