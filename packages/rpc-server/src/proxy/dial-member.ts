/**
 * Opens an HTTP/2 connection to the first member that accepts one. Nothing of the client's request has been sent
 * before, so it is always safe to try the next. The connection is closed when the member does not answer any more.
 */
import { type ClientHttp2Session, connect } from 'node:http2';
import type { LookupFunction, Socket } from 'node:net';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialDeadline } from './dial-deadline.js';

/** A member that has not accepted the connection by then, including TLS, counts as gone. */
const CONNECT_TIMEOUT_MS = 2000;
/** How often a member is asked for a sign of life; it has until the next time to answer. */
const LIFE_CHECK_MS = 5000;

export interface MemberSession {
  readonly session: ClientHttp2Session;
  readonly target: URL;
  /** The first of the targets, which is another one if that did not accept a connection. */
  readonly preferred: URL;
}

/** Null if none of them accepts a connection. Never rejects. */
export async function dialFirst(
  targets: readonly URL[],
  tls: DialTls | undefined,
  lookup?: LookupFunction,
): Promise<MemberSession | null> {
  const [preferred] = targets;
  for (const target of targets) {
    const session = await dial(target, tls, lookup);
    if (session !== null) return { session, target, preferred: preferred ?? target };
  }
  return null;
}

function dial(target: URL, tls: DialTls | undefined, lookup?: LookupFunction): Promise<ClientHttp2Session | null> {
  return new Promise((resolve) => {
    const deadline = dialDeadline(CONNECT_TIMEOUT_MS, () => giveUp(), lookup);
    let giveUp = (): void => undefined;
    const session = connect(target.origin, { ...tls, lookup: deadline.lookup, settings: { enablePush: false } });
    giveUp = () => session.destroy();
    // An error is followed by 'close', on the session and its streams, which is handled.
    session.on('error', () => undefined);
    session.once('close', () => {
      deadline.cancel();
      resolve(null);
    });
    session.once('connect', (_session, socket) => {
      deadline.cancel();
      closeWhenSilent(session, socket as Socket);
      resolve(session);
    });
  });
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
