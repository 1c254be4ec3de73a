// Finds out by ordinary calls what Understudy's own protocol says in its greeting: which server is at the other end.

import {
  type CallOptions,
  ClusterService,
  etcdErrorName,
  KVService,
  LadderService,
  MaintenanceService,
  type MethodDescriptor,
  RangeRequest,
  ResponseHeader,
  type RpcError,
  StatusCode,
  StatusResponse,
  WatchCreateRequest,
  WatchService,
} from '@understudy/protocol';
import { hedged } from '../connections/hedge.js';
import type { EtcdMember, Server } from '../connections/transport.js';
import { headerOf } from '../kv/kv-results.js';
import { mayBeFromProxy, unavailable } from './grpc-errors.js';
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
    ask(session, LadderService.methods.memberView, {}, {}).then(
      () => false,
      (error: RpcError) => (mayBeFromProxy(error) ? Promise.reject(error) : error.code === StatusCode.UNIMPLEMENTED),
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
    const header = headerOf(await ask(session, WatchService.methods.watch, WATCH, { ...options, requireLeader }));
    return StatusResponse.create({ header, raftTerm: header.raftTerm, leader: requireLeader ? UNNAMED_LEADER : 0 });
  };
  try {
    return await ask(session, MaintenanceService.methods.status, {}, options);
  } catch (error) {
    if (!isRefusedUser(error as RpcError)) throw error;
    return await fromWatch(true).catch(() => fromWatch(false));
  }
}

function etcdMember(session: GrpcSession, version: string): EtcdMember {
  const [, minor = '', patch] = /^(\d+\.\d+)\.(\d+)/.exec(version) ?? [];
  const confirmLeader: EtcdMember['confirmLeader'] = async (signal) => {
    const options = { signal, requireLeader: true };
    const listMembers = () => session.unary(ClusterService.methods.memberList, { linearizable: true }, options);
    try {
      // etcd checks the user only after the quorum has answered. A refusal has no header, so the member list gives the term.
      const read = session.unary(KVService.methods.range, LINEARIZABLE_READ, options);
      return headerOf(
        await read.catch((error: RpcError) => (isRefusedUser(error) ? listMembers() : Promise.reject(error))),
      );
    } catch (error) {
      if (isRefusedUser(error as RpcError)) return ResponseHeader.create({});
      return unavailable((error as RpcError).message, 'not-applied', error);
    }
  };
  return {
    hasWatchBugs: Number(patch) < (WATCHES_FIXED_IN[minor] ?? 0),
    confirmLeader,
    doubtLeader: () => session.holdUntil(hedged(confirmLeader, { signal: AbortSignal.timeout(MAX_HOLD_MS) })),
  };
}

function ask<I extends object, O extends object>(
  session: GrpcSession,
  method: MethodDescriptor<I, O>,
  request: I,
  options: CallOptions,
): Promise<O> {
  return hedged((signal) => session.unary(method, request, { ...options, signal }), options);
}

function isRefusedUser({ text }: RpcError): boolean {
  return REFUSED_USER.has(etcdErrorName(text));
}
