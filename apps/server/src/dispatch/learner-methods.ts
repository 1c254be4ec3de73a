/**
 * The methods that a member answers while it does not vote: serializable ranges, a rescue, its status, and methods about
 * its own disk. A reader also answers linearizable ranges, read-only transactions, watches and logins.
 */
import {
  AuthService,
  etcdErrors,
  IntegrityService,
  isReadOnlyTxn,
  KVService,
  LadderService,
  MaintenanceService,
  type MethodDescriptor,
  ObserverService,
  type RangeRequest,
  type RpcStatus,
  StandbyService,
  StatusCode,
  type TxnRequest,
  WatchService,
} from '@understudy/protocol';

const { defragment, status } = MaintenanceService.methods;
const { observe, report } = ObserverService.methods;
const { rescue, scrub } = IntegrityService.methods;
const OF_ITSELF: ReadonlySet<string> = new Set(
  [status, defragment, scrub, LadderService.methods.memberView, observe, report].map(({ path }) => path),
);
const { range, rangeStream, txn } = KVService.methods;
const SERVED_BY_READERS: ReadonlySet<string> = new Set(
  [range, WatchService.methods.watch, AuthService.methods.authenticate].map(({ path }) => path),
);

/** The method is about the process and its disk, not about the replicated state. */
export function isNodeLocal({ path, service }: MethodDescriptor): boolean {
  return service.startsWith('grpc.') || OF_ITSELF.has(path);
}

/**
 * etcd's Go client tries another member after etcd's code, but not for a watch or the renewal of a lease: those it
 * fails permanently, unless the code says that the member is unavailable.
 */
export function refusalByLearner({ kind }: MethodDescriptor): RpcStatus {
  const refusal = etcdErrors.notSupportedForLearner;
  return kind === 'bidi' ? { ...refusal, code: StatusCode.UNAVAILABLE } : refusal;
}

export function isServedByLearner(method: MethodDescriptor, request: object, isReader: boolean): boolean {
  if (isNodeLocal(method) || method.service === StandbyService.typeName) return true;
  const { path } = method;
  if (path === rescue.path) return true;
  // This stream is opened before its request is known, which `range-stream.ts` validates as a range.
  if (path === rangeStream.path) return true;
  if (isReader) return path === txn.path ? isReadOnlyTxn(request as TxnRequest) : SERVED_BY_READERS.has(path);
  return path === range.path && (request as RangeRequest).serializable;
}
