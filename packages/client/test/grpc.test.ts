// The gRPC transport against a scripted server: failures that a real etcd or proxy shows only by chance.
import { once } from 'node:events';
import { constants, createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { encodeGrpcMessage, etcdErrors, findMethodByPath, ResponseHeader, WatchRequest } from '@understudy/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { Client } from '../src/index.js';

type Handler = (stream: ServerHttp2Stream, answer: (fields?: object) => void) => void;

const GRPC = { 'content-type': 'application/grpc' };
const header = ResponseHeader.create({ clusterId: 1, memberId: 2, revision: 7, raftTerm: 1 });

const refuse =
  (code: number, text: string): Handler =>
  (stream) =>
    stream.respond({ ...GRPC, 'grpc-status': code, 'grpc-message': text }, { endStream: true });
const reset =
  (code: number): Handler =>
  (stream) =>
    stream.close(code);
const page =
  (status: number): Handler =>
  (stream) =>
    stream.respond({ ':status': status }, { endStream: true });
const badGateway = page(502);

/** An etcd whose calls are first answered by these handlers, one for each call, and then succeed. */
async function scripted(script: Record<string, Handler[]>, version = '3.7.0') {
  const calls: string[] = [];
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    const { name, output, service } = findMethodByPath(String(headers[':path']))!;
    const answer = (fields: object = {}): void => {
      stream.respond(GRPC, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
      stream.end(encodeGrpcMessage(output, output.create({ header, version, leader: 2, ttl: 5, ...fields })));
    };
    calls.push(name);
    stream.on('error', () => {}).resume();
    const handler = service.startsWith('understudy') ? refuse(12, '') : script[name]?.shift();
    if (handler === undefined) answer();
    else handler(stream, answer);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoints = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
  const client = new Client({ endpoints }, { timeoutMs: 60_000 });
  onTestFinished(() => client.close().then(() => void server.close()));
  return { client, calls };
}

it.each([
  ['no leader', refuse(14, etcdErrors.noLeader.text), 'retried'],
  ['a dropped proposal', refuse(2, 'raft proposal dropped'), 'retried'],
  ['a refused stream', reset(constants.NGHTTP2_REFUSED_STREAM), 'retried'],
  ['a denied permission', refuse(7, etcdErrors.permissionDenied.text), 'PERMISSION_DENIED not-applied'],
  ['a timeout', refuse(14, etcdErrors.timeout.text), 'UNAVAILABLE unknown'],
  ['a stop', refuse(1, 'context canceled'), 'UNAVAILABLE unknown'],
  ['a new kind of error', refuse(3, 'etcdserver: something new'), 'INVALID_ARGUMENT unknown'],
  ['a reset stream', reset(constants.NGHTTP2_INTERNAL_ERROR), 'UNAVAILABLE unknown'],
  ['a lost connection', ((stream) => stream.session?.destroy()) as Handler, 'UNAVAILABLE unknown'],
  ["a proxy's error page", badGateway, 'UNAVAILABLE unknown'],
  ["a proxy's size limit", page(413), 'RESOURCE_EXHAUSTED unknown'],
])('a write that meets %s has the right outcome', async (_, handler, expected) => {
  const { client } = await scripted({ Put: [handler] });
  const result = await client.put('k', 'v').then(
    () => 'retried',
    ({ code, outcome }) => `${code} ${outcome}`,
  );
  expect(result).toBe(expected);
});

it('a call finishes after a GOAWAY, and the next one gets a new connection', async () => {
  const drain: Handler = (stream, answer) => {
    stream.session?.close();
    void once(client.connections, 'lost').then(() => answer());
  };
  const { client, calls } = await scripted({ Put: [drain] });
  await client.put('k', 'v').then(() => client.put('k', 'v'));
  expect(calls.filter((name) => name === 'Put')).toHaveLength(2);
});

it('a proxy whose server is gone loses its connection', async () => {
  const { client } = await scripted({ Range: [badGateway], Check: [badGateway] });
  const [[endpoint]] = await Promise.all([once(client.connections, 'lost'), client.get('k')]);
  expect([endpoint]).toEqual(client.endpoints);
});

it('a user who may not ask for the status still connects', async () => {
  const { client } = await scripted({ Status: Array(100).fill(refuse(7, etcdErrors.permissionDenied.text)) });
  await client.put('k', 'v');
  expect(client.clusterId).toBe(1);
});

it('a lease is renewed only after a quorum has confirmed the leader', async () => {
  const { client, calls } = await scripted({ Range: [refuse(14, etcdErrors.leaderChanged.text)] });
  await client.lease.keepAliveOnce(1n);
  expect(calls.filter((name) => /Range|Lease/.test(name))).toEqual(['Range', 'Range', 'LeaseKeepAlive']);
});

it.each([
  ['3.4.33', 7],
  ['3.5.15', 7],
  ['3.5.16', 8],
  ['3.6.0', 8],
])('at etcd %s, a watch that has seen revision 7 resumes at %d', async (version, revision) => {
  const watches: Handler[] = [(_, answer) => answer({ created: true })];
  const resumed = new Promise<Buffer>((resolve) => watches.push((stream) => stream.once('data', resolve)));
  (await scripted({ Watch: watches }, version)).client.watch('k');
  expect(WatchRequest.decode((await resumed).subarray(5)).createRequest?.startRevision).toBe(revision);
});
