/**
 * The routes of the peer port: WebSocket streams for Raft, snapshots and standbys; GET /members, /rollout and /version
 * over HTTP. Everything else is answered with 404; in standby mode, all but GET /inspect, with headers that say what the machine
 * remembers.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { type InspectRequest, InspectResponse, toJson } from '@understudy/protocol';
import {
  answerJson,
  answerText,
  createHttpServer,
  onWebSocket,
  pathOf,
  type TlsCertificates,
  type UpgradeListener,
} from '@understudy/rpc-server';
import type { ClusterReport } from '@understudy/state-machine';
import { type ClusterMemory, type Machine, machineHeaders, memoryHeaders, peerUrlIn } from './cluster-memory.js';
import { CALLER_HEADER, MEMBERS_PATH } from './discovery.js';
import { answerForSecret, SECRET_HEADER } from './secret-comparison.js';

/** A standby opens its WebSocket to the leader here. */
export const REGISTER_PATH = '/standby';

/** A machine that has just started asks the leader here whether a rollout may go on. */
export const ROLLOUT_PATH = '/rollout';

/** The leader asks a standby here whether it could vote. */
export const INSPECT_PATH = '/inspect';

interface RolloutCaller {
  /** 0 for a standby. */
  readonly memberId: number;
  readonly registrationId: number | undefined;
  readonly unconnectedIds: readonly number[];
}

export interface PeerPortDeps {
  /** Null until the ports are bound. */
  readonly machine: () => Machine | null;
  readonly secrets: () => readonly Uint8Array[];
  /** Null unless this process is a standby now, or waits to bootstrap a cluster. */
  readonly memory: () => ClusterMemory | null;
  /** Null until this member knows a cluster. */
  readonly clusterReport: () => ClusterReport | null;
  /** More headers for the answer to GET /members. */
  readonly moreHeaders?: (caller: string | undefined) => Readonly<Record<string, string>> | undefined;
  readonly onCaller?: (peerUrl: string, address: string) => void;
  /** The body of GET /version. */
  readonly version: () => object;
  /** Why a rollout must wait, for this machine; null if it need not. */
  readonly rollout?: ((caller: RolloutCaller) => string | null) | undefined;
  /** Undefined unless this process is a standby now. */
  readonly inspect: (request: InspectRequest) => Promise<InspectResponse> | undefined;
  readonly onUpgrade: UpgradeListener;
}

const TIMEOUTS = { headersTimeout: 10_000, requestTimeout: 10_000 } as const;

export function createPeerServer(deps: PeerPortDeps, tls: TlsCertificates | null): Server {
  const server = createHttpServer(TIMEOUTS, tls, (request, response) => {
    request.resume();
    route(deps, request, response);
  });
  onWebSocket(server, deps.onUpgrade);
  server.on('clientError', (_error, socket) => socket.destroy());
  return server;
}

function route(deps: PeerPortDeps, request: IncomingMessage, response: ServerResponse): void {
  const path = pathOf(request);
  const memory = deps.memory();
  const machine = deps.machine();
  const caller = peerUrlIn(request.headers[CALLER_HEADER]);
  if (caller !== undefined) deps.onCaller?.(caller, request.socket.remoteAddress?.replace(/^::ffff:/, '') ?? '');
  const headers = {
    ...(machine && machineHeaders(machine)),
    ...(memory && memoryHeaders(memory)),
    ...(path === MEMBERS_PATH && deps.moreHeaders?.(caller)),
  };
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  const question = request.headers[SECRET_HEADER]?.toString();
  const isCertified = request.socket instanceof TLSSocket && request.socket.authorized;
  if (question !== undefined && !isCertified)
    response.setHeader(SECRET_HEADER, answerForSecret(deps.secrets(), question));
  const query = new URLSearchParams(request.url?.split('?', 2)[1]);
  const ids = (name: string): number[] => query.getAll(name).map((id) => Number.parseInt(id, 16) || 0);
  const inspected = request.method === 'GET' && path === INSPECT_PATH ? deps.inspect({ dial: ids('dial') }) : undefined;
  if (inspected !== undefined) {
    inspected
      .then((answer) => answerJson(response, 200, toJson(InspectResponse, answer)))
      .catch((error: Error) => answerText(response, 500, error.message));
  } else if (memory !== null) {
    answerText(response, 404, 'not found');
  } else if (request.method === 'GET' && path === MEMBERS_PATH) {
    const report = deps.clusterReport();
    if (report === null) answerText(response, 503, 'this member does not know its cluster yet');
    else answerJson(response, 200, report);
  } else if (request.method === 'GET' && path === ROLLOUT_PATH && deps.rollout !== undefined) {
    const caller = {
      memberId: ids('member')[0] ?? 0,
      registrationId: ids('standby')[0],
      unconnectedIds: ids('unconnected'),
    };
    answerJson(response, 200, { waitsFor: deps.rollout(caller) });
  } else if (request.method === 'GET' && path === '/version') {
    answerJson(response, 200, deps.version());
  } else {
    answerText(response, 404, 'not found');
  }
}
