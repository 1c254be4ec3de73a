/** Serves the `Registrar` to standbys over native RPC, on the peer port. There are no users there: see `StandbyTrust`. */
import { TLSSocket } from 'node:tls';
import type { Registrar } from '@understudy/cluster/internal/ladder';
import { type StandbyReport, StandbyService } from '@understudy/protocol';
import { closeWith, HostGuard, rawHttpResponse, ServiceTableBuilder, WebSocketRpcServer } from '@understudy/rpc-server';
import { Access } from '../auth/access.js';
import { Dispatcher } from '../dispatch/dispatcher.js';
import type { Member } from '../member/member.js';
import type { PeerBackend } from '../peers/peer-port.js';

export interface OpenRegistrar {
  readonly registrar: Registrar;
  readonly onUpgrade: PeerBackend['onUpgrade'];
  stop(): void;
}

const MAX_REPORT_BYTES = 64 * 1024;
/** There is no authentication here. */
const NO_TOKENS_MS = 0;
/** A placeholder for the name in a verified certificate, which does not matter here, and may be missing. */
const CERTIFIED = 'certified';

export function openRegistrar(member: Member, registrar: Registrar): OpenRegistrar {
  const table = new ServiceTableBuilder();
  table.addStream(StandbyService.methods.register, (sink, call) =>
    registrar.open(sink, call.commonName === CERTIFIED && isDialledWithTls),
  );
  // Peers may use any host name; web pages are refused.
  const guard = new HostGuard({ ownHosts: [], extraHosts: ['*'], origins: [] });
  const dispatcher = new Dispatcher(member, table, new Access(member, null, NO_TOKENS_MS));
  const sockets = new WebSocketRpcServer({ dispatcher, guard, member }, { maxRequestBytes: MAX_REPORT_BYTES });
  let stopped = false;
  return {
    registrar,
    onUpgrade: (request, socket, head) => {
      const isCertified = socket instanceof TLSSocket && socket.authorized;
      // Nothing would close a connection that is accepted after the stop.
      if (stopped) closeWith(socket, rawHttpResponse('503 Service Unavailable', 'stopping'));
      else sockets.upgrade(request, socket, head, isCertified ? CERTIFIED : undefined);
    },
    stop: () => {
      stopped = true;
      sockets.close();
    },
  };
}

/**
 * The CA may sign users' certificates too. Only a machine has one that is valid for a server at its address, and the
 * members see that one only if they dial it with TLS.
 */
function isDialledWithTls({ peerUrls }: Pick<StandbyReport, 'peerUrls'>): boolean {
  return peerUrls.every((url) => url.startsWith('https:'));
}
