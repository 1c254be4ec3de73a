/**
 * The routes of the peer port: WebSocket streams for Raft, snapshots and standbys; GET /members, /rollout and /version
 * over HTTP. Everything else is answered with 404; in standby mode, all but GET /inspect, with headers that say what the machine
 * remembers.
 */

import type { IncomingHttpHeaders, IncomingMessage, Server, ServerResponse } from 'node:http';
import { MEMBERS_PATH, type PeerEndpoint } from '@understudy/cluster/internal/peers';
import { parseId } from '@understudy/cluster/internal/tables';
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

/** Hears of each GET /members, with the caller's peer URL if it gave one. Returns headers for the answer. */
export type MembersListener = (
  caller: string | undefined,
  headers: IncomingHttpHeaders,
) => Readonly<Record<string, string>>;

export interface PeerPortDeps {
  readonly endpoint: PeerEndpoint;
  readonly membersListeners: readonly MembersListener[];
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
  const { endpoint } = deps;
  const callerUrl = endpoint.greet(request, response);
  for (const listener of path === MEMBERS_PATH ? deps.membersListeners : []) {
    for (const [name, value] of Object.entries(listener(callerUrl, request.headers))) response.setHeader(name, value);
  }
  const query = new URLSearchParams(request.url?.split('?', 2)[1]);
  const ids = (name: string): number[] => query.getAll(name).map((id) => parseId(id) || 0);
  const inspected = request.method === 'GET' && path === INSPECT_PATH ? deps.inspect({ dial: ids('dial') }) : undefined;
  if (inspected !== undefined) {
    inspected
      .then((answer) => answerJson(response, 200, toJson(InspectResponse, answer)))
      .catch((error: Error) => answerText(response, 500, error.message));
  } else if (endpoint.isStandingBy) {
    answerText(response, 404, 'not found');
  } else if (request.method === 'GET' && path === MEMBERS_PATH) {
    const report = endpoint.backend?.clusterReport() ?? null;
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
