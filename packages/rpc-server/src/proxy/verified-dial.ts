/** Asks who is at the other end of a new connection, on that same connection, before it carries anything of a client. */
import type { ClientHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { FORWARDED_HEADER, IDENTITY_HEADER, IDENTITY_PATH } from '../http/forwarded.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialSocket, type ForwardOptions } from './member-socket.js';

const MAX_HEAD_BYTES = 16 * 1024;
const IDENTITY_LINE = new RegExp(`^${IDENTITY_HEADER}: *(.*)$`, 'im');

/** Opens an HTTP/1.1 connection that `options.verify` has accepted. Calls `done` once, as `createConnection` of Node does. */
export function connectVerified(
  target: URL,
  tls: DialTls | undefined,
  options: ForwardOptions,
  done: (error: Error | null, socket: Socket) => void,
): void {
  const { socket, answered } = dialSocket(target, tls, options);
  const failed = (): void => done(new Error(`no member of the cluster answers at ${target.host}`), socket);
  socket.once('close', failed);
  verifyHttp1(socket, target, options, () => {
    answered();
    done(null, socket.off('close', failed));
  });
}

/** Takes a socket that is still connecting. Calls `onVerified`, or destroys the socket. */
export function verifyHttp1(socket: Socket, target: URL, { verify }: ForwardOptions, onVerified: () => void): void {
  if (verify === undefined) {
    socket.once(target.protocol === 'https:' ? 'secureConnect' : 'connect', onVerified);
    return;
  }
  let head = '';
  const onData = (chunk: Buffer): void => {
    head += chunk.toString('latin1');
    if (head.length > MAX_HEAD_BYTES) socket.destroy();
    else if (head.endsWith('\r\n\r\n')) {
      socket.off('data', onData);
      void settle(socket, verify(target, IDENTITY_LINE.exec(head)?.[1]), onVerified);
    }
  };
  socket.on('data', onData);
  socket.write(`HEAD ${IDENTITY_PATH} HTTP/1.1\r\nhost: ${target.host}\r\n${FORWARDED_HEADER}: 1\r\n\r\n`);
}

/** Takes a new session. Calls `onVerified`, or destroys the session. */
export function verifyHttp2(
  session: ClientHttp2Session,
  target: URL,
  { verify }: ForwardOptions,
  onVerified: () => void,
): void {
  if (verify === undefined) {
    session.once('remoteSettings', onVerified);
    return;
  }
  let identity: string | undefined;
  const request = session.request({ ':path': IDENTITY_PATH, [FORWARDED_HEADER]: '1' });
  request.on('response', (headers) => {
    identity = headers[IDENTITY_HEADER]?.toString();
  });
  // An error is followed by 'close'.
  request.on('error', () => undefined).resume();
  request.on('close', () => {
    if (session.closed || session.destroyed) session.destroy();
    else void settle(session, verify(target, identity), onVerified);
  });
}

async function settle(
  connection: Socket | ClientHttp2Session,
  verdict: Promise<boolean>,
  onVerified: () => void,
): Promise<void> {
  if ((await verdict.catch(() => false)) && !connection.destroyed) onVerified();
  else connection.destroy();
}
