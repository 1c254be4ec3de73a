// A gRPC server that shows on demand what a real etcd or proxy shows only by chance.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { encodeGrpcMessage, findMethodByPath, ResponseHeader } from '@understudy/protocol';
import { onTestFinished } from 'vitest';
import { Client, type ClientDeps, type ClientOptions } from '../../src/index.js';

export type Handler = (stream: ServerHttp2Stream, answer: (fields?: object) => void) => void;

export const GRPC = { 'content-type': 'application/grpc' };
export const header = ResponseHeader.create({ clusterId: 1, memberId: 2, revision: 7, raftTerm: 1 });

export const refuse =
  (code: number, text: string): Handler =>
  (stream) =>
    stream.respond({ ...GRPC, 'grpc-status': code, 'grpc-message': text }, { endStream: true });

interface Setup {
  readonly version?: string;
  readonly deps?: Partial<ClientDeps>;
  readonly options?: ClientOptions;
  /** Called for each answer. */
  readonly headerOf?: () => ResponseHeader;
}

/** An etcd whose calls are first answered by these handlers, one for each call, and then succeed. */
export async function scripted(
  script: Record<string, Handler[]>,
  { version = '3.7.0', deps, options, headerOf = () => header }: Setup = {},
) {
  const calls: string[] = [];
  const lastHeaders: Record<string, IncomingHttpHeaders> = {};
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    const { name, output, service } = findMethodByPath(String(headers[':path']))!;
    const answer = (fields: object = {}): void => {
      stream.respond(GRPC, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
      stream.end(
        encodeGrpcMessage(output, output.create({ header: headerOf(), version, leader: 2, ttl: 5, ...fields })),
      );
    };
    calls.push(name);
    lastHeaders[name] = headers;
    stream.on('error', () => {}).resume();
    const handler = script[name]?.shift() ?? (service.startsWith('understudy') ? refuse(12, '') : undefined);
    if (handler === undefined) answer();
    else handler(stream, answer);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoints = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
  const client = new Client({ endpoints, ...deps }, { timeoutMs: 60_000, ...options });
  onTestFinished(() => client.close().then(() => void server.close()));
  return { client, calls, lastHeaders };
}
