// A WebSocket of the package `ws`.
import type { ClientRequestArgs } from 'node:http';
import { connect, type Socket as TcpSocket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { type ClientOptions, WebSocket } from 'ws';
import type { Socket, SocketDeps, SocketOptions } from '../connections/socket.js';
import { TRUST } from '../contracts/tls-options.js';
import { explainFailure, explainRefusal, NoWebSocket } from './failed-handshake.js';
import { rotatingLookup } from './rotating-lookup.js';

const SEND_OPTIONS = { binary: true, compress: false };
const TEMPORARY_REDIRECT = 307;

export function openSocket({ endpoint, protocol, tls, events, attempt }: SocketDeps, options: SocketOptions): Socket {
  const { socketPath, secure } = endpoint;
  const tlsOptions = secure ? { ...TRUST, ...tls } : undefined;
  const hasCertificate = tlsOptions?.cert !== undefined;
  const dial: ClientOptions | ClientRequestArgs =
    socketPath === undefined
      ? { lookup: rotatingLookup(endpoint, attempt), ...tlsOptions }
      : { createConnection: () => connectToSocket(socketPath, tlsOptions, options.dialTimeoutMs) };
  const socket = new WebSocket(socketPath === undefined ? endpoint.url : 'ws://localhost/', protocol, {
    perMessageDeflate: false,
    maxPayload: options.maxFrameBytes,
    handshakeTimeout: options.dialTimeoutMs,
    skipUTF8Validation: true,
    ...dial,
  });
  const ended = new AbortController();
  let tcp: TcpSocket | undefined;
  // The handshake has failed, and is reported when its cause is known.
  let explaining = false;
  socket.on('upgrade', (response) => {
    tcp = response.socket;
  });
  socket.on('open', () => events.opened());
  socket.on('message', (data, isBinary) => events.message(isBinary ? (data as Buffer) : undefined));
  socket.on('unexpected-response', async (request, response) => {
    explaining = true;
    const error = await explainRefusal(endpoint, response);
    request.destroy();
    const redirect = response.statusCode === TEMPORARY_REDIRECT ? response.headers.location : undefined;
    events.closed({ error, redirect, maySpeakGrpc: redirect === undefined && error instanceof NoWebSocket });
  });
  // A failed handshake does not always emit a close event.
  socket.on('error', async (error) => {
    if (explaining) return;
    explaining = tcp === undefined && !ended.signal.aborted;
    const cause = explaining ? await explainFailure(endpoint, error, hasCertificate, ended.signal) : error;
    events.closed({ error: cause, maySpeakGrpc: cause instanceof NoWebSocket });
    socket.terminate();
  });
  socket.on('close', () => {
    if (!explaining) events.closed({});
  });
  return {
    get isOpen() {
      return socket.readyState === WebSocket.OPEN;
    },
    get bufferedBytes() {
      return socket.bufferedAmount;
    },
    get bytesRead() {
      // Bun has its own `ws`, which does not expose the TCP socket.
      return tcp?.bytesRead;
    },
    send: (frame, sent) => socket.send(frame, SEND_OPTIONS, sent),
    terminate() {
      ended.abort();
      socket.terminate();
    },
  };
}

/** A unix socket has no host, so its certificate must be for `localhost`, unless `tls` has another `servername`. */
function connectToSocket(path: string, tls: ConnectionOptions | undefined, timeout: number): TcpSocket {
  return tls === undefined
    ? connect({ path, timeout })
    : connectTls({ servername: 'localhost', ...tls, path, timeout });
}
