/**
 * Opens an HTTP/2 connection to the first member that answers. Nothing of the client's request has been sent
 * before, so it is always safe to try the next. The connection is closed when the member does not answer any more.
 */
import { type ClientHttp2Session, connect } from 'node:http2';
import type { Socket } from 'node:net';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialSocket, type ForwardOptions } from './member-socket.js';
import { type DialEnd, dialStaggered } from './staggered-dial.js';
import { verifyHttp2 } from './verified-dial.js';

/** How often a member is asked for a sign of life; it has until the next time to answer. */
const LIFE_CHECK_MS = 5000;

export interface MemberSession {
  readonly session: ClientHttp2Session;
  readonly target: URL;
}

/** Null if none of them answers. Never rejects. */
export function dialFirst(
  targets: readonly URL[],
  tls: DialTls | undefined,
  options: ForwardOptions,
): Promise<MemberSession | null> {
  return new Promise((resolve) => {
    const dial = (target: URL, end: DialEnd): Socket => {
      const { socket, answered } = dialSocket(target, { ...tls, ALPNProtocols: ['h2'] }, options);
      socket.once('close', end.failed);
      // A session that is made earlier would not end before its socket has connected.
      socket.once(target.protocol === 'https:' ? 'secureConnect' : 'connect', () => {
        const session = connect(target.origin, { createConnection: () => socket, settings: { enablePush: false } });
        // An error is followed by 'close', on the session and its streams, which is handled.
        session.on('error', () => undefined);
        verifyHttp2(session, target, options, () => {
          if (socket.destroyed) return;
          answered();
          end.answered();
          closeWhenSilent(session, socket);
          resolve({ session, target });
        });
      });
      return socket;
    };
    dialStaggered(targets, dial, () => resolve(null));
  });
}

/** Closes it when its calls have ended. A round trip comes first: Node refuses calls that it has not sent by the close. */
export function closeWhenIdle(session: ClientHttp2Session): void {
  if (!session.destroyed) session.settings({}, () => session.close());
}

/**
 * A machine that loses its power or its network does not close its connections. Whatever is received is a sign of life,
 * so a slow line on which much data arrives is kept. The question is an empty SETTINGS frame, which every peer must
 * acknowledge: a member disconnects clients that send PING more often than its flags allow.
 */
function closeWhenSilent(session: ClientHttp2Session, socket: Socket): void {
  let readBytes = -1;
  const check = (): void => {
    if (socket.bytesRead === readBytes) socket.destroy();
    else if (!session.destroyed) session.settings({});
    readBytes = socket.bytesRead;
  };
  // If this process was blocked, the answer may have arrived already: the socket is read first.
  const timer = setInterval(() => setImmediate(check), LIFE_CHECK_MS);
  socket.once('close', () => clearInterval(timer));
}
