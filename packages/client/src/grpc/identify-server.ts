// Finds out by ordinary calls what Understudy's own protocol says in its greeting: which server is at the other end.
import {
  type CallOptions,
  etcdErrorName,
  KVService,
  LadderService,
  MaintenanceService,
  RangeRequest,
  type RpcError,
  StatusCode,
  StatusResponse,
  WatchCreateRequest,
  WatchService,
} from '@understudy/protocol';
import type { EtcdMember, Server } from '../connections/transport.js';
import { headerOf } from '../kv/kv-results.js';
import { unavailable } from './grpc-errors.js';
import type { GrpcSession } from './grpc-session.js';

const ANY_KEY = Uint8Array.of(0);
const LINEARIZABLE_READ = RangeRequest.create({ key: ANY_KEY, countOnly: true });
const WATCH = { createRequest: WatchCreateRequest.create({ key: ANY_KEY }) };
/** The member has a leader, but does not tell this user which. No member has this id. */
const UNNAMED_LEADER = -1;
/** By then an election at etcd's default timeouts is over, or the member knows that it has no leader. */
const MAX_HOLD_MS = 3000;
/** By minor release, the first patch release without the bugs of `EtcdMember.hasWatchBugs`. */
const WATCHES_FIXED_IN: Readonly<Record<string, number>> = { '3.4': 34, '3.5': 16 };
const REFUSED_USER: ReadonlySet<string | undefined> = new Set([
  'userEmpty',
  'userNotFound',
  'permissionDenied',
  'invalidAuthToken',
  'authOldRevision',
]);

/** Sends no credentials. @throws RpcError */
export async function identifyServer(session: GrpcSession): Promise<Server> {
  const [status, isEtcd] = await Promise.all([
    memberStatus(session, {}),
    session.unary(LadderService.methods.memberView, {}).then(
      () => false,
      ({ code }: RpcError) => code === StatusCode.UNIMPLEMENTED,
    ),
  ]);
  const { clusterId, memberId } = headerOf(status);
  return { clusterId, memberId, etcd: isEtcd ? etcdMember(session, status.version) : undefined };
}

/**
 * From 3.6 on, etcd tells its status only to a user, and some releases only to root. But every voter answers a request
 * for a watch with a header, even if it refuses the watch.
 * @throws RpcError
 */
export async function memberStatus(session: GrpcSession, options: CallOptions): Promise<StatusResponse> {
  const fromWatch = async (requireLeader: boolean): Promise<StatusResponse> => {
    const header = headerOf(await session.unary(WatchService.methods.watch, WATCH, { ...options, requireLeader }));
    return StatusResponse.create({ header, raftTerm: header.raftTerm, leader: requireLeader ? UNNAMED_LEADER : 0 });
  };
  try {
    return await session.unary(MaintenanceService.methods.status, {}, options);
  } catch (error) {
    if (!isRefusedUser(error as RpcError)) throw error;
    return await fromWatch(true).catch(() => fromWatch(false));
  }
}

function etcdMember(session: GrpcSession, version: string): EtcdMember {
  const [, minor = '', patch] = /^(\d+\.\d+)\.(\d+)/.exec(version) ?? [];
  const confirmLeader: EtcdMember['confirmLeader'] = (signal) =>
    session.unary(KVService.methods.range, LINEARIZABLE_READ, { signal, requireLeader: true }).then(
      () => undefined,
      // etcd checks the user only after the quorum has answered.
      (error: RpcError) => (isRefusedUser(error) ? undefined : unavailable(error.message, 'not-applied', error)),
    );
  return {
    hasWatchBugs: Number(patch) < (WATCHES_FIXED_IN[minor] ?? 0),
    confirmLeader,
    doubtLeader: () => session.holdUntil(confirmLeader(AbortSignal.timeout(MAX_HOLD_MS))),
  };
}

function isRefusedUser({ text }: RpcError): boolean {
  return REFUSED_USER.has(etcdErrorName(text));
}
