/** Connections for floods, on each transport. They encode a request once, discard the answers, and never retry. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { Agent, request as httpRequest } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';
import {
  ClientSession,
  encodeGrpcMessage,
  type MessageType,
  type MethodDescriptor,
  type RpcError,
  StatusCode,
  SUBPROTOCOL,
  stringifyJson,
} from '@understudy/protocol';
import { MEMORY_REFUSAL } from '@understudy/protocol/internal';
import WebSocket from 'ws';

export const WAYS = ['grpc', 'json', 'websocket'] as const;
export type Way = (typeof WAYS)[number];

/** `refused` means that the server has promised no change. */
export interface Ending {
  readonly outcome: 'ok' | 'refused' | 'unknown';
  readonly text: string;
}

export interface Connection {
  /** Sends the messages of one call. A stream stays open until the server or `close` ends it. Never rejects. */
  call(method: MethodDescriptor, messages: readonly object[]): Promise<Ending>;
  close(): void;
}

const OK: Ending = { outcome: 'ok', text: 'ok' };
const CUT: Ending = { outcome: 'unknown', text: 'the connection ended' };
const REFUSING_CODES: ReadonlySet<number> = new Set([StatusCode.INVALID_ARGUMENT, StatusCode.RESOURCE_EXHAUSTED]);
const FIN_WAIT_STATES = ['04', '05'];

function failure(code: number, text: string): Ending {
  return { outcome: REFUSING_CODES.has(code) || text === MEMORY_REFUSAL.text ? 'refused' : 'unknown', text };
}

function cached(
  encode: (type: MessageType<object>, message: object) => Uint8Array,
): (type: MessageType<object>, message: object) => Uint8Array {
  const encoded = new WeakMap<object, Uint8Array>();
  return (type, message) => {
    const bytes = encoded.get(message) ?? encode(type, message);
    encoded.set(message, bytes);
    return bytes;
  };
}

const asGrpc = cached((type, message) => encodeGrpcMessage(type, message));
const asJson = cached((type, message) => Buffer.from(stringifyJson(type, message)));
const asProtobuf = cached((type, message) => type.encode(message));

/**
 * A client that `stalls` reads no answers. With `secureContext`, it uses TLS. Rejects if the server does not accept the
 * connection.
 */
export async function dial(
  way: Way,
  port: number,
  stalls: boolean,
  secureContext?: SecureContext,
): Promise<Connection> {
  const address = { host: '127.0.0.1', port };
  // The protocols get the open socket, so their URL need not name TLS.
  const url = `http://${address.host}:${port}`;
  const socket = secureContext ? connectTls({ ...address, secureContext }) : connect(address);
  await once(socket, secureContext ? 'secureConnect' : 'connect');
  socket.on('error', () => undefined);
  return { grpc: overGrpc, json: overJson, websocket: overWebSocket }[way](socket, url, stalls);
}

/**
 * Whether a client has closed a connection to this port, and the server has not. Its requests may still arrive: if the
 * server's backlog was full, the system delivers them seconds later.
 */
export async function hasHalfClosed(port: number): Promise<boolean> {
  const sockets = (await readFile('/proc/net/tcp', 'latin1')).split('\n').map((line) => line.trim().split(/\s+/));
  const address = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return sockets.some(([, , remote, state = '']) => remote === address && FIN_WAIT_STATES.includes(state));
}

function overGrpc(socket: Socket, url: string, stalls: boolean): Connection {
  const session = connectHttp2(url, { createConnection: () => socket, maxSessionMemory: 4096 });
  session.on('error', () => undefined);
  const call: Connection['call'] = ({ path, kind, input }, messages) => {
    if (session.closed || session.destroyed) return Promise.resolve(CUT);
    const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
    let ending = CUT;
    const readStatus = ({ 'grpc-status': code, 'grpc-message': text }: Record<string, unknown>): void => {
      if (code === undefined) return;
      ending = code === '0' ? OK : failure(Number(code), decodeURIComponent(String(text)));
      stream.close();
    };
    stream.on('response', readStatus).on('trailers', readStatus);
    stream.on('error', () => undefined);
    if (!stalls) stream.resume();
    stream.write(joined(messages.map((message) => asGrpc(input, message))));
    if (kind !== 'bidi') stream.end();
    return new Promise((resolve) => stream.on('close', () => resolve(ending)));
  };
  return { call, close: () => session.destroy() };
}

/** Further calls wait until the first has ended, as HTTP/1.1 requires. */
function overJson(socket: Socket, url: string, stalls: boolean): Connection {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const { promise: closed, resolve } = Promise.withResolvers<Ending>();
  socket.on('close', () => resolve(CUT));
  // A standby would redirect an anonymous request.
  const headers = { authorization: 'none' };
  agent.createConnection = () => socket;
  const call: Connection['call'] = ({ http, input }, messages) => {
    const ended = new Promise<Ending>((end) => {
      const request = httpRequest(`${url}${http[0]?.path}`, { method: 'POST', agent, headers }, async (response) => {
        response.on('error', () => undefined);
        if (response.statusCode !== 200) return end(await jsonFailure(response));
        if (!stalls) response.resume().on('end', () => end(OK));
      });
      request.on('error', () => end(CUT)).end(joined(messages.map((message) => asJson(input, message))));
    });
    return Promise.race([ended, closed]);
  };
  return { call, close: () => socket.destroy() };
}

async function jsonFailure(body: AsyncIterable<Buffer>): Promise<Ending> {
  try {
    const { code, message } = JSON.parse(Buffer.concat(await Array.fromAsync(body)).toString());
    return failure(code, message);
  } catch {
    return CUT;
  }
}

async function overWebSocket(socket: Socket, url: string, stalls: boolean): Promise<Connection> {
  // A mask of zeros spares the client a copy of each frame.
  const webSocket = new WebSocket(url, SUBPROTOCOL, { createConnection: () => socket, generateMask: () => undefined });
  await once(webSocket, 'open');
  const session = new ClientSession({
    transport: { send: (frame) => webSocket.send(frame), schedule: queueMicrotask, fail: () => socket.destroy() },
  });
  webSocket.on('message', (frame: Buffer) => session.receive(frame));
  webSocket.on('close', () => session.close()).on('error', () => undefined);
  await session.ping();
  if (stalls) webSocket.pause();
  const call: Connection['call'] = (method, messages) =>
    new Promise((resolve) => {
      const input: MessageType<object> = {
        ...method.input,
        sizeOf: (message) => asProtobuf(method.input, message).length,
        write: (message, writer) => writer.raw(asProtobuf(method.input, message)),
      };
      const end = (error?: RpcError): void => {
        const outcome = error?.outcome === 'not-applied' ? 'refused' : 'unknown';
        resolve(error === undefined ? OK : { outcome, text: error.text });
      };
      try {
        if (method.kind === 'unary') {
          session.call({ ...method, kind: 'unary', input }, messages[0] as object, {
            response: () => end(),
            failed: end,
          });
          return;
        }
        const stream = session.openStream({ ...method, kind: method.kind, input }, { message: () => undefined, end });
        for (const message of messages) if (!stream.done) stream.send(message);
      } catch (error) {
        end(error as RpcError);
      }
    });
  return { call, close: () => webSocket.terminate() };
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts);
}
