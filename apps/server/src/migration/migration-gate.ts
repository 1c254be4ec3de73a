/**
 * Until a migration from etcd opens the cluster, its keys and leases are incomplete. This names the calls that are refused
 * meanwhile, and ends such streams. Members, users and the ladder work as always.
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
  RpcError,
  type RpcStatus,
  WatchService,
} from '@understudy/protocol';
import type { Call, StreamHandler, StreamSink } from '@understudy/rpc-server';
import { CLOSED_FOR_MIGRATION, type Closable, EMPTY_REVISION, isClosed } from '../member/migration-status.js';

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

export class MigrationGate {
  readonly #member: Closable;
  /** Each function closes a stream that was opened while a migration could still begin. Null before the first. */
  #ends: Set<() => void> | null = null;

  constructor(member: Closable) {
    this.#member = member;
  }

  /** Opens a stream that the dispatcher has admitted, and ends it if a migration begins. */
  open(method: MethodDescriptor, sink: StreamSink, opener: (sink: StreamSink) => StreamHandler): StreamHandler {
    if (this.#member.state.mvcc.revision > EMPTY_REVISION || !isDataMethod(method)) return opener(sink);
    const ends = this.#ends ?? this.#endWhenClosed();
    const end = (): void => {
      if (!ends.delete(end)) return;
      sink.end(RpcError.from(CLOSED_FOR_MIGRATION));
      handler.onClose();
    };
    let hasEnded = false;
    let isCut = false;
    const handler = opener({
      send: (message) => {
        // A received snapshot is in use before it is announced.
        isCut ||= isClosed(this.#member);
        if (isCut) queueMicrotask(end);
        return !isCut && sink.send(message);
      },
      end: (error) => {
        hasEnded = true;
        ends.delete(end);
        sink.end(isCut ? RpcError.from(CLOSED_FOR_MIGRATION) : error);
      },
    });
    if (!hasEnded) ends.add(end);
    return {
      onMessage: (message) => handler.onMessage(message),
      onDrain: () => handler.onDrain(),
      onHalfClose: () => handler.onHalfClose(),
      onClose: () => {
        ends.delete(end);
        handler.onClose();
      },
    };
  }

  #endWhenClosed(): Set<() => void> {
    const ends = new Set<() => void>();
    this.#member.state.on('ladder', () => {
      if (isClosed(this.#member)) for (const end of [...ends]) end();
    });
    this.#ends = ends;
    return ends;
  }
}
