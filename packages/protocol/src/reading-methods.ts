/** Calls that change nothing in the store: they may be repeated after any failure. */
import {
  AlarmAction,
  type AlarmRequest,
  AuthService,
  BackupService,
  ClusterService,
  ElectionService,
  KVService,
  LadderService,
  LeaseService,
  MaintenanceService,
  ObserverService,
  type RequestOp,
  type TxnRequest,
} from './gen/index.js';
import type { MethodDescriptor } from './service.js';

/** By path, since a program may have two copies of this package. */
const READING: ReadonlySet<string> = /* @__PURE__ */ new Set([
  KVService.methods.range.path,
  LeaseService.methods.leaseTimeToLive.path,
  LeaseService.methods.leaseLeases.path,
  ClusterService.methods.memberList.path,
  MaintenanceService.methods.status.path,
  MaintenanceService.methods.hash.path,
  MaintenanceService.methods.hashKV.path,
  AuthService.methods.authStatus.path,
  AuthService.methods.authenticate.path,
  AuthService.methods.userGet.path,
  AuthService.methods.userList.path,
  AuthService.methods.roleGet.path,
  AuthService.methods.roleList.path,
  BackupService.methods.status.path,
  ElectionService.methods.leader.path,
  LadderService.methods.clusterStatus.path,
  LadderService.methods.memberView.path,
  LadderService.methods.plan.path,
  LadderService.methods.policyGet.path,
  LadderService.methods.standbyList.path,
  ObserverService.methods.report.path,
  ObserverService.methods.whatIf.path,
  ObserverService.methods.whoAmI.path,
  // Without their descriptors, which would add 4 kB to every bundle for a browser.
  '/understudy.v1.Standby/Locate',
  '/understudy.v1.Migration/Status',
  '/understudy.v1.Migration/Keys',
  '/understudy.v1.Migration/Hash',
]);

/** True if this unary call changes nothing. For some methods that depends on the request. */
export function isReadOnlyCall(method: MethodDescriptor, request: object): boolean {
  if (method.path === KVService.methods.txn.path) return isReadOnlyTxn(request as TxnRequest);
  if (method.path === MaintenanceService.methods.alarm.path) {
    return (request as AlarmRequest).action === AlarmAction.GET;
  }
  return READING.has(method.path);
}

/** True if neither branch of a transaction writes. */
export function isReadOnlyTxn({ success, failure }: TxnRequest): boolean {
  const reads = ({ requestRange, requestTxn }: RequestOp): boolean =>
    requestRange !== undefined || (requestTxn !== undefined && isReadOnlyTxn(requestTxn));
  return success.every(reads) && failure.every(reads);
}
