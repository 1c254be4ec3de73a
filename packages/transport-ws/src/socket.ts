/**
 * The settings of all WebSockets here, and facts about sockets that `ws` does not provide. Compression is off: Raft
 * frames are small or already compact, and the memory of compression is a well-known cause of crashed servers.
 */
import type { ClientRequest } from 'node:http';
import type { LookupFunction } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ClientOptions, WebSocket, WebSocketServer } from 'ws';
import type { Environment } from './environment.js';
import { maxMessageBytes } from './frame-batch.js';
import type { ResolvedOptions } from './options.js';
import type { CloseCode } from './protocol.js';

/** How long `ws` waits for the other side's part of a closing handshake. */
const CLOSE_TIMEOUT_MS = 1_000;
/** The most pieces of a message. `QueueLimiter` fragments messages, and a proxy between peers may. */
export const MAX_FRAGMENTS = 64;
/** The least average size of the pieces of a message. */
const MIN_CHUNK_BYTES = 128;

function limits(options: ResolvedOptions) {
  const maxPayload = maxMessageBytes(options.maxBatchBytes);
  return {
    perMessageDeflate: false,
    skipUTF8Validation: true,
    maxPayload,
    maxFragments: MAX_FRAGMENTS,
    maxBufferedChunks: 4096 + Math.ceil(maxPayload / MIN_CHUNK_BYTES),
    closeTimeout: CLOSE_TIMEOUT_MS,
  } as const;
}

export function createUpgrader(options: ResolvedOptions): WebSocketServer {
  return new WebSocketServer({ noServer: true, clientTracking: false, ...limits(options) });
}

/** Throws if `url` is invalid, or would leave the peer unauthenticated. */
export function openClient(url: string, { options, connect, lookup }: Environment): WebSocket {
  const target = new URL(url);
  if (options.authentication === 'certificates' && !['https:', 'wss:'].includes(target.protocol))
    throw new Error('without a secret, only certificates authenticate the peers, so the URL must be https://');
  target.pathname = target.pathname.replace(/\/+$/, '') + options.path;
  let request: ClientRequest | undefined;
  const deadline = new DialDeadline(options.connectTimeoutMs, lookup, (error) => request?.destroy(error));
  const client: ClientOptions & { readonly lookup: LookupFunction } = {
    ...limits(options),
    ...options.tls,
    // Node's default depends on the environment.
    ...(options.authentication === 'certificates' && { rejectUnauthorized: true }),
    followRedirects: false,
    lookup: deadline.lookup,
    finishRequest: (made) => {
      request = made.end();
    },
  };
  if (!options.maskFrames) client.generateMask = zeroMask;
  // The cast is sound: `ws` accepts any duplex stream.
  if (connect !== undefined) client.createConnection = connect as NonNullable<ClientOptions['createConnection']>;
  try {
    return new WebSocket(target, client).once('open', deadline.cancel).once('close', deadline.cancel);
  } catch (error) {
    deadline.cancel();
    throw error;
  }
}

function zeroMask(mask: Buffer): void {
  mask.fill(0);
}

/** True if the other side broke the WebSocket protocol or one of our limits; false for errors of the network. */
export function isProtocolError(error: unknown): boolean {
  return typeof error === 'object' && error !== null && 'code' in error && String(error.code).startsWith('WS_ERR_');
}

/** The kernel gave up a silent connection: there was no FIN and no RST. */
export function isSilenceError(error: unknown): boolean {
  if (typeof error !== 'object' || error === null || !('code' in error)) return false;
  return error.code === 'ETIMEDOUT' || error.code === 'EHOSTUNREACH' || error.code === 'ENETUNREACH';
}

/** Sends the reason and closes. If the receiver has a long queue, it waits no longer than the close timeout. */
export function closeSocket(ws: WebSocket, code: CloseCode, reason: string): void {
  if (ws.readyState === WebSocket.OPEN) ws.close(code, reason);
  else if (ws.readyState === WebSocket.CONNECTING) ws.terminate();
}

export function bytesRead(socket: Duplex): number {
  return 'bytesRead' in socket && typeof socket.bytesRead === 'number' ? socket.bytesRead : 0;
}

export function bytesWritten(socket: Duplex): number {
  return 'bytesWritten' in socket && typeof socket.bytesWritten === 'number' ? socket.bytesWritten : 0;
}

/** The timeout of a dial. It restarts after the DNS lookup, which has its own timeout. */
class DialDeadline {
  /** To be given to the connection as its option `lookup`. */
  readonly lookup: LookupFunction;
  #timer: NodeJS.Timeout | undefined;
  #cancelled = false;

  constructor(timeoutMs: number, lookup: LookupFunction, onTimeout: (error: Error) => void) {
    const start = (): void => {
      if (this.#cancelled) return;
      this.#timer = setTimeout(() => onTimeout(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    };
    this.lookup = (host, options, done) => {
      clearTimeout(this.#timer);
      lookup(host, options, (...answer) => {
        start();
        done(...answer);
      });
    };
    start();
  }

  readonly cancel = (): void => {
    this.#cancelled = true;
    clearTimeout(this.#timer);
  };
}
