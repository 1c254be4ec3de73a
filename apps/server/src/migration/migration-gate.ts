/**
 * While the cluster moves from etcd, its keys and leases are incomplete, so calls about them are refused, and such streams
 * are ended. Members, users and the ladder work as always.
 */
import {
  ElectionService,
  etcdErrors,
  KVService,
  LeaseService,
  LockService,
  MaintenanceService,
  type MethodDescriptor,
  RpcError,
  WatchService,
} from '@understudy/protocol';
import type { Call, StreamHandler, StreamSink } from '@understudy/rpc-server';
import type { ReplicatedState } from '@understudy/state-machine';
import { CLOSED_FOR_MIGRATION } from '../member/migration-status.js';

const { snapshot, hash, hashKV } = MaintenanceService.methods;
const SERVICES = [KVService, WatchService, LeaseService, LockService, ElectionService];
const GATED: ReadonlySet<string> = new Set(
  [...SERVICES.flatMap(({ methods }) => Object.values(methods)), snapshot, hash, hashKV].map(({ path }) => path),
);
/** Only a cluster at this revision can begin a migration. */
const EMPTY_REVISION = 1;

export class MigrationGate {
  readonly #state: ReplicatedState;
  /** Each function closes a stream that was opened while a migration could still begin. Null before the first. */
  #ends: Set<() => void> | null = null;

  constructor(state: ReplicatedState) {
    this.#state = state;
  }

  /** Throws an RpcError if the method is refused now. */
  check({ path }: MethodDescriptor, call?: Call): void {
    if (!this.#state.ladder.migration.isClosed || !GATED.has(path)) return;
    // etcd's Go client tries a write at its next endpoint only after this very error. Kubernetes writes by transactions, so
    // it can have the endpoints of both clusters.
    const isGrpcTxn = path === KVService.methods.txn.path && call?.raw !== null && call?.native !== true;
    throw RpcError.from(isGrpcTxn ? etcdErrors.notSupportedForLearner : CLOSED_FOR_MIGRATION);
  }

  /** Like `check`; then opens the stream. */
  open(method: MethodDescriptor, sink: StreamSink, opener: (sink: StreamSink) => StreamHandler): StreamHandler {
    this.check(method);
    if (this.#state.mvcc.revision > EMPTY_REVISION || !GATED.has(method.path)) return opener(sink);
    const ends = this.#ends ?? this.#endAtMove();
    const end = (): void => {
      ends.delete(end);
      sink.end(RpcError.from(CLOSED_FOR_MIGRATION));
      handler.onClose();
    };
    let hasEnded = false;
    const handler = opener({
      send: (message) => sink.send(message),
      end: (error) => {
        hasEnded = true;
        ends.delete(end);
        sink.end(error);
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

  #endAtMove(): Set<() => void> {
    const ends = new Set<() => void>();
    this.#state.on('ladder', () => {
      if (this.#state.ladder.migration.isClosed) for (const end of [...ends]) end();
    });
    this.#ends = ends;
    return ends;
  }
}
