/** The protocols of the client port behind one interface. Messages have the form of the JSON gateway. Nothing is retried. */
import { Agent } from 'node:http';
import { constants, type IncomingHttpHeaders } from 'node:http2';
import { Agent as SecureAgent } from 'node:https';
import { createInterface } from 'node:readline';
import {
  encodeGrpcMessage,
  fromJson,
  GrpcMessageReader,
  type MethodDescriptor,
  type RpcStatus,
  StatusCode,
  toJson,
} from '@understudy/protocol';
import { openCall } from '../../../../packages/rpc-server/test/raw-http2.js';
import { RpcSocket } from '../../src/net/rpc-socket.js';
import { destroy } from './grpc-calls.js';
import type { Port } from './port.js';

export const PROTOCOLS = ['gRPC', 'JSON', 'WebSocket'] as const;
export type Protocol = (typeof PROTOCOLS)[number];
export type Json = Record<string, unknown>;

export interface Metadata {
  readonly token?: string | undefined;
  readonly timeoutMs?: number;
}

export interface Sender {
  send(request: object): void;
  halfClose(): void;
  cancel(): void;
}

interface Receiver {
  message(answer: Json): void;
  /** Only the first end counts. */
  end(error?: Pick<RpcStatus, 'code' | 'text'>): void;
}

export interface Connection {
  /** Only JSON uses `path`, which is one of the method's. */
  open(call: Metadata & { readonly method: MethodDescriptor; readonly path: string }, receiver: Receiver): Sender;
  close(): void;
}

const MAX_MESSAGE_BYTES = 2 ** 30;
export const LOST = { code: StatusCode.UNAVAILABLE, text: 'the call ended without a status' };

export const CONNECT: Readonly<Record<Protocol, (port: Port) => Connection>> = {
  gRPC: connectGrpc,
  JSON: connectJson,
  WebSocket: connectWebSocket,
};

function connectGrpc(port: Port): Connection {
  const session = port.http2();
  return {
    open({ method, ...metadata }, { message, end }) {
      const { input, output } = method;
      const stream = openCall(session, method, headersOf(metadata, 'token'));
      const reader = new GrpcMessageReader(MAX_MESSAGE_BYTES);
      stream.on('data', (chunk: Buffer) =>
        reader.push(chunk, (bytes) => message(toJson(output, output.decode(bytes)))),
      );
      // A call without messages has its status in the first block of headers.
      const headers: IncomingHttpHeaders = {};
      for (const event of ['response', 'trailers']) stream.on(event, (block) => Object.assign(headers, block));
      stream.on('close', () => {
        const { 'grpc-status': code = LOST.code, 'grpc-message': text = LOST.text } = headers;
        end(code === '0' ? undefined : { code: Number(code) as StatusCode, text: decodeURIComponent(String(text)) });
      });
      return {
        send: (request) => stream.write(encodeGrpcMessage(input, fromJson(input, request))),
        halfClose: () => stream.end(),
        cancel: () => stream.close(constants.NGHTTP2_CANCEL),
      };
    },
    close: () => void destroy(session),
  };
}

function connectJson(port: Port): Connection {
  const agent = new (port.tls ? SecureAgent : Agent)({ keepAlive: true });
  return {
    open({ method, path, ...metadata }, { message, end }) {
      const stream = port.request(path, { agent, headers: headersOf(metadata, 'authorization') });
      stream.on('error', () => end(LOST));
      stream.on('response', (response) => {
        const lines = createInterface({ input: response });
        lines.on('error', () => end(LOST)).on('close', () => end());
        lines.on('line', (line) => {
          const json = JSON.parse(line);
          if (response.statusCode !== 200) end({ code: json.code, text: json.error });
          else if (method.kind === 'unary') message(json);
          else if ('result' in json) message(json.result);
          else end({ code: json.error.grpc_code, text: json.error.message });
        });
      });
      return {
        send: (request) => stream.write(`${JSON.stringify(request)}\n`),
        halfClose: () => stream.end(),
        cancel: () => stream.destroy(),
      };
    },
    close: () => agent.destroy(),
  };
}

function connectWebSocket({ url, tls }: Port): Connection {
  const socket = new RpcSocket(url, { tls, connect: undefined }, { maxFrameBytes: MAX_MESSAGE_BYTES });
  const { session } = socket;
  return {
    open({ method, ...metadata }, { message, end }) {
      const { input, output } = method;
      if (method.kind === 'unary') {
        const abort = new AbortController();
        const options = { ...metadata, signal: abort.signal };
        const send = (request: object) =>
          session
            .unary(method as MethodDescriptor<object, object, 'unary'>, fromJson(input, request), options)
            .then((answer) => message(toJson(output, answer)))
            .then(() => end(), end);
        return { send, halfClose: () => undefined, cancel: () => abort.abort() };
      }
      const sink = { message: (bytes: Uint8Array) => message(toJson(output, output.decode(bytes))), end };
      const stream = session.openStream(method as MethodDescriptor<object, object, 'bidi'>, sink, metadata);
      return {
        send: (request) => stream.send(fromJson(input, request)),
        halfClose: () => stream.halfClose(),
        cancel: () => stream.cancel(),
      };
    },
    close: () => socket.close('the test is over'),
  };
}

function headersOf({ token, timeoutMs }: Metadata, tokenHeader: string): Record<string, string> {
  const timeout = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}S` : `${ms}m`);
  return {
    ...(token !== undefined && { [tokenHeader]: token }),
    ...(timeoutMs !== undefined && { 'grpc-timeout': timeout(timeoutMs) }),
  };
}
