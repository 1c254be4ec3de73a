/**
 * Until a migration from etcd opens the cluster, its keys and leases are incomplete. This names the calls that are refused
 * meanwhile. Members, users and the ladder work as always.
 */
import {
  ElectionService,
  etcdErrors,
  IntegrityService,
  KVService,
  LeaseService,
  LockService,
  MaintenanceService,
  type MethodDescriptor,
  type RpcStatus,
  WatchService,
} from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { CLOSED_FOR_MIGRATION } from '../member/migration-status.js';

const { snapshot, hash, hashKV } = MaintenanceService.methods;
const { rescue } = IntegrityService.methods;
const SERVICES = [KVService, WatchService, LeaseService, LockService, ElectionService];
const GATED: ReadonlySet<string> = new Set(
  [...SERVICES.flatMap(({ methods }) => Object.values(methods)), snapshot, rescue, hash, hashKV].map(
    ({ path }) => path,
  ),
);

export function isDataMethod({ path }: MethodDescriptor): boolean {
  return GATED.has(path);
}

/**
 * etcd's Go client tries a write at its next endpoint only after a learner's error. Kubernetes writes by transactions, so
 * it can have the endpoints of both clusters.
 */
export function refusalByMigration({ path }: MethodDescriptor, call: Call): RpcStatus {
  const isGrpcTxn = path === KVService.methods.txn.path && call.raw !== null && call.native !== true;
  return isGrpcTxn ? etcdErrors.notSupportedForLearner : CLOSED_FOR_MIGRATION;
}
