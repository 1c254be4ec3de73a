/**
 * The one port between the copies, as a network for the server. The secret encrypts it, and ALPN says whether a connection
 * is for the server's peer side or its client side. Nothing reaches either before the handshake.
 */
import type { Server, TcpNetConnectOpts } from 'node:net';
import { SecretTls } from '@understudy/cluster/internal/peers';
import type { Environment } from '@understudy/server';
import type { MemberOptions } from '../contracts/join-options.js';
import type { ClusterLogger } from '../contracts/logger.js';

type Network = Environment['network'];

const PEER = 'understudy-peer';
const CLIENT = 'understudy-client';

/** Without peers, no port is opened. */
export function sharedPort(
  system: Network,
  { peers, port, secret, previousSecret = secret }: MemberOptions,
  logger: ClusterLogger,
): Network {
  // Until a rotation's last rollout, all copies have the previous secret.
  const tls = new SecretTls(logger, { purpose: 'embedded', secrets: [previousSecret, secret] });
  const sides = new Map<unknown, Server>();
  return {
    ...system,
    connect: (options) => tls.connect(options as TcpNetConnectOpts, PEER),
    connectAsClient: (options) => tls.connect(options as TcpNetConnectOpts, CLIENT),
    async listen(server, address) {
      // The app's unix socket, or the client port that was asked for.
      if (address.path !== undefined) sides.set(CLIENT, server);
      if (address.port !== port) return system.listen(server, address);
      sides.set(PEER, server);
      if (peers.length === 0) return;
      const gate = tls.createServer([PEER, CLIENT], (socket) => {
        const side = sides.get(socket.alpnProtocol);
        if (side === undefined) socket.destroy();
        else side.emit('connection', socket);
      });
      await system.listen(gate, address);
      server.once('close', () => gate.close());
      // From this event on, an HTTP server keeps track of its connections and their timeouts.
      server.emit('listening');
    },
  };
}
