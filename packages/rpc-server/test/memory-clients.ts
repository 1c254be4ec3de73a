/** A client for each transport of the port, with a connection of its own. Nothing is retried. */
import { once } from 'node:events';
import { Agent, request as requestHttp } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import {
  ClientSession,
  encodeGrpcMessage,
  GrpcMessageReader,
  type MethodDescriptor,
  parseJson,
  type RpcError,
  SUBPROTOCOL,
  stringifyJson,
  WatchRequest,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import { onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { connectHttp2, openCall, unaryCall } from './raw-http2.js';

const { watch } = WatchService.methods;
const WATCH = WatchRequest.create();

export interface TestClient {
  /** Resolves with `ok`, or with the text of the error. */
  call(method: MethodDescriptor, request: object): Promise<string>;
  /** Opens a watch stream, and resolves with its first message. */
  watch(): Promise<WatchResponse>;
  /** Opens a watch stream that is never read. */
  stall(): void;
  close(): void;
}

export const CLIENTS = {
  gRPC: grpcClient,
  'JSON over HTTP/1.1': http1Client,
  'JSON over HTTP/2': http2Client,
  WebSocket: nativeClient,
} as const;
export type Transport = keyof typeof CLIENTS;

export function clientOf(transport: Transport, url: string): TestClient {
  const client = CLIENTS[transport](url);
  onTestFinished(client.close);
  return client;
}

const pathOf = (method: MethodDescriptor): string => method.http[0]?.path ?? '';
const outcomeOf = (body: string): string => (JSON.parse(body) as { message?: string }).message ?? 'ok';
export const watchResponseIn = (line: string): WatchResponse =>
  parseJson(WatchResponse, JSON.stringify((JSON.parse(line) as { result: object }).result));

async function firstLine(input: Readable): Promise<WatchResponse> {
  const lines = createInterface({ input }).on('error', () => undefined);
  return watchResponseIn(((await once(lines, 'line')) as [string])[0]);
}

function grpcClient(url: string): TestClient {
  const session = connectHttp2(url);
  const open = () => {
    const stream = openCall(session, watch);
    stream.write(encodeGrpcMessage(WatchRequest, WATCH));
    return stream;
  };
  return {
    async call(method, request) {
      const { trailers } = await unaryCall(session, method, request);
      return trailers['grpc-status'] === '0' ? 'ok' : decodeURIComponent(String(trailers['grpc-message']));
    },
    watch: () =>
      new Promise((resolve) => {
        const reader = new GrpcMessageReader(2 ** 30);
        open().on('data', (chunk: Buffer) => reader.push(chunk, (payload) => resolve(WatchResponse.decode(payload))));
      }),
    stall: () => void open(),
    close: () => session.destroy(),
  };
}

function http1Client(url: string): TestClient {
  const agent = new Agent({ keepAlive: true });
  const post = async (method: MethodDescriptor, request: object): Promise<Readable> => {
    const sent = requestHttp(`${url}${pathOf(method)}`, { method: 'POST', agent }).on('error', () => undefined);
    const [response] = (await once(sent.end(stringifyJson(method.input, request)), 'response')) as [Readable];
    return response.on('error', () => undefined);
  };
  return {
    call: async (method, request) => outcomeOf(await text(await post(method, request))),
    watch: async () => firstLine(await post(watch, WATCH)),
    stall: () => void post(watch, WATCH),
    close: () => agent.destroy(),
  };
}

function http2Client(url: string): TestClient {
  const session = connectHttp2(url);
  const post = (method: MethodDescriptor, request: object): Readable =>
    openCall(session, { path: pathOf(method) }, { 'content-type': 'application/json' }).end(
      stringifyJson(method.input, request),
    );
  return {
    async call(method, request) {
      const chunks: Buffer[] = [];
      await once(
        post(method, request).on('data', (chunk: Buffer) => chunks.push(chunk)),
        'close',
      );
      return outcomeOf(Buffer.concat(chunks).toString());
    },
    watch: () => firstLine(post(watch, WATCH)),
    stall: () => void post(watch, WATCH),
    close: () => session.destroy(),
  };
}

/** With a large window, a stalled stream fills the sockets, and so is noticed on its way too. */
function nativeClient(url: string, streamWindowBytes = 2 ** 28): TestClient {
  const socket = new WebSocket(url, SUBPROTOCOL).on('error', () => undefined);
  const session = new ClientSession(
    {
      transport: {
        send: (frame) => socket.send(frame),
        schedule: (flush) =>
          void (socket.readyState === socket.CONNECTING ? socket.once('open', flush) : setImmediate(flush)),
        fail: () => socket.terminate(),
      },
    },
    { streamWindowBytes },
  );
  socket.on('message', (frame: Buffer) => session.receive(frame));
  socket.on('close', (code, reason) => session.close(new Error(`${code} ${reason}`)));
  const open = (message: (payload: Uint8Array) => void): void =>
    void session.openStream(watch, { message, end() {} }).send(WATCH);
  return {
    call: (method, request) =>
      session.unary(method as MethodDescriptor<object, object, 'unary'>, request).then(
        () => 'ok',
        (error: RpcError) => (error.cause as Error | undefined)?.message ?? error.text,
      ),
    watch: () => new Promise((resolve) => open((payload) => resolve(WatchResponse.decode(payload)))),
    stall: () => open(() => socket.pause()),
    close: () => socket.terminate(),
  };
}

/** Writes the text on a new connection, and reads nothing. */
export function rawSocket(url: string, sent: string) {
  const socket = connect({ port: Number(new URL(url).port), host: '127.0.0.1' }).on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(sent);
  return socket;
}
