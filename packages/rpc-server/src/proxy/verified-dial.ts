/** Asks who is at the other end of a new connection, on that same connection, before it carries any call of a client. */
import type { Socket } from 'node:net';
import { FORWARDED_HEADER, IDENTITY_HEADER, IDENTITY_PATH } from '../http/forwarded.js';
import type { Http2Client } from '../http2/http2-client.js';
import { CHAIN_HEADER } from '../tls/certificate-relay.js';
import type { DialTls } from '../tls/tls-certificates.js';
import { dialSocket, type ForwardOptions } from './member-socket.js';
import type { Dialling } from './staggered-dial.js';

const MAX_HEAD_BYTES = 16 * 1024;
const ENDS_CONNECTION = /^(HTTP\/1\.0 |connection:.*\bclose\b)/im;
const IDENTITY_LINE = new RegExp(`^${IDENTITY_HEADER}: *(.*)$`, 'im');

/** Opens an HTTP/1.1 connection that `options.verify` has accepted. Calls `done` once, as `createConnection` of Node does. */
export function connectVerified(
  target: URL,
  tls: DialTls | undefined,
  options: ForwardOptions,
  done: (error: Error | null, socket: Socket) => void,
): void {
  dialVerified(target, tls, options, {
    verified: (socket, answered) => {
      answered();
      done(null, socket);
    },
    failed: (socket) => done(new Error(`no member of the cluster answers at ${target.host}`), socket),
  });
}

interface DialOutcome {
  /** For `answered`, see `dialSocket`. */
  verified(socket: Socket, answered: () => void): void;
  failed(socket: Socket): void;
}

/** Opens an HTTP/1.1 connection, and calls one function of `outcome`. */
export function dialVerified(
  target: URL,
  tls: DialTls | undefined,
  options: ForwardOptions,
  outcome: DialOutcome,
): Dialling {
  const { verify } = options;
  const { tcp, answered } = dialSocket(target, tls, options, (socket) => {
    const verified = (): void => {
      if (tcp.destroyed) return;
      tcp.off('close', failed);
      outcome.verified(socket, answered);
    };
    if (verify === undefined) return verified();
    askIdentity(socket, target, async (head) => {
      const verdict = verify(target, IDENTITY_LINE.exec(head)?.[1]);
      if (!ENDS_CONNECTION.test(head)) return settle(socket, verdict, verified);
      // A proxy without keep-alive takes one request on each connection, so the proof can only be of a moment before.
      tcp.off('close', failed).destroy();
      if ((await verdict.catch(() => false)) && current !== null)
        current = dialVerified(target, tls, { ...options, verify: undefined }, outcome);
      else failed();
    });
  });
  const failed = (): void => outcome.failed(tcp);
  let current: Dialling | null = tcp.once('close', failed);
  return {
    destroy: () => {
      current?.destroy();
      current = null;
    },
  };
}

function askIdentity(socket: Socket, target: URL, onHead: (head: string) => unknown): void {
  let head = '';
  const onData = (chunk: Buffer): void => {
    head += chunk.toString('latin1');
    if (head.length > MAX_HEAD_BYTES) socket.destroy();
    else if (head.endsWith('\r\n\r\n')) {
      socket.off('data', onData);
      onHead(head);
    }
  };
  socket.on('data', onData);
  socket.write(`HEAD ${IDENTITY_PATH} HTTP/1.1\r\nhost: ${target.host}\r\n${FORWARDED_HEADER}: 1\r\n\r\n`);
}

/** Takes a new connection. Calls `onVerified`, or destroys the connection. `chain` is the value of `CHAIN_HEADER`. */
export function verifyHttp2(
  client: Http2Client,
  target: URL,
  { verify }: ForwardOptions,
  onVerified: () => void,
  chain?: string,
): void {
  if (verify === undefined && chain === undefined) {
    void client.greeted.then(onVerified);
    return;
  }
  let identity: string | undefined;
  client.request({
    method: 'GET',
    path: IDENTITY_PATH,
    hasBody: false,
    writeFields(block) {
      block.add(FORWARDED_HEADER, '1');
      if (chain !== undefined) block.add(CHAIN_HEADER, chain);
    },
    onOpen() {},
    onHeaders(headers) {
      identity ??= headers[IDENTITY_HEADER];
    },
    onData() {},
    onEnd() {},
    onWritable() {},
    onClose() {
      if (client.acceptsRequests) void settle(client, verify?.(target, identity) ?? Promise.resolve(true), onVerified);
      else client.destroy();
    },
  });
}

async function settle(
  connection: Socket | Http2Client,
  verdict: Promise<boolean>,
  onVerified: () => void,
): Promise<void> {
  if ((await verdict.catch(() => false)) && !connection.destroyed) onVerified();
  else connection.destroy();
}
