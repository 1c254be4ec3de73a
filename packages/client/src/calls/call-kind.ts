// What each method does to the store; this decides whether a failed call may be repeated.
import {
  DepartureService,
  isReadOnlyCall,
  LadderService,
  LeaseService,
  MaintenanceService,
  type MethodDescriptor,
} from '@understudy/protocol';
import type { CallKind } from '../contracts/retry-policy.js';

const IDEMPOTENT: ReadonlySet<string> = new Set([
  LeaseService.methods.leaseKeepAlive.path,
  MaintenanceService.methods.defragment.path,
  DepartureService.methods.leave.path,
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
