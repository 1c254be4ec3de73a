/**
 * Opens an HTTP/2 connection to the first member that answers. Nothing of the client's request has been sent
 * before, so it is always safe to try the next. The connection is closed when the member does not answer any more.
 */
import type { Socket } from 'node:net';
import type { CallerCertificate } from '../calls/service-table.js';
import { Http2Client } from '../http2/http2-client.js';
import type { ReceiveLimits } from '../http2/http2-endpoint.js';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { type DialFailure, dialForClient } from './client-dial.js';
import { dialSocket, type ForwardOptions, resetConnection } from './member-socket.js';
import type { DialEnd } from './staggered-dial.js';
import { verifyHttp2 } from './verified-dial.js';

/** How often a member is asked for a sign of life; it has until the next time to answer. */
const LIFE_CHECK_MS = 5000;

export const MEMBER_LIMITS: ReceiveLimits = {
  maxHeaderListBytes: 64 * 1024,
  // A member may send this much more of an answer after the client has stopped reading it.
  streamWindowBytes: 64 * 1024,
  connectionWindowBytes: 1024 * 1024,
};

/** Never rejects. */
export function dialFirst(
  memory: ConnectionMemory,
  targets: readonly URL[],
  tls: DialTls | undefined,
  options: ForwardOptions & { readonly onDefect: (error: unknown) => void },
  caller?: CallerCertificate,
): Promise<Http2Client | DialFailure> {
  return new Promise((resolve) => {
    const dial = (target: URL, end: DialEnd): Socket => {
      const { tcp, answered } = dialSocket(target, { ...tls, ALPNProtocols: ['h2'] }, options, (socket) => {
        const client = new Http2Client(socket, target, options.onDefect, MEMBER_LIMITS);
        const onVerified = (): void => {
          if (socket.destroyed || tcp.destroyed) return;
          answered();
          end.answered();
          closeWhenSilent(client, socket);
          resolve(client);
        };
        verifyHttp2(client, target, options, onVerified, caller?.headerFor(socket));
      });
      return tcp.once('close', end.failed);
    };
    dialForClient(memory, targets, dial, resolve);
  });
}

/**
 * A machine that loses its power or its network does not close its connections. Whatever is received is a sign of life,
 * so a slow line on which much data arrives is kept. The question is not a PING: a member disconnects clients that send
 * those more often than its flags allow.
 */
function closeWhenSilent(client: Http2Client, socket: Socket): void {
  let readBytes = -1;
  const check = (): void => {
    if (socket.bytesRead === readBytes && !client.isHeld) resetConnection(socket);
    else client.measureRoundTrip();
    // The silence of a connection that is not read proves nothing.
    readBytes = client.isHeld ? -1 : socket.bytesRead;
  };
  // If this process was blocked, the answer may have arrived already: the socket is read first.
  const timer = setInterval(() => setImmediate(check), LIFE_CHECK_MS);
  socket.once('close', () => clearInterval(timer));
}
