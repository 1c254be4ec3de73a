/** Traces of real processes, at a collector of the test. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeGrpcMessage, PutRequest, WatchRequest } from '@understudy/protocol';
import { freePorts, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startServer } from '../../src/start-server.js';
import { OtlpReceiver, type ReceivedSpan } from './otlp-receiver.js';

const PARENT = '00f067aa0ba902b7';
/** Says at the end of a process whether it has loaded the libraries that few need. */
const REPORT_LOADED = `--import=data:text/javascript,${encodeURIComponent(
  `import Module from 'node:module';
  process.on('exit', () => console.log('loaded:', Object.keys(Module._cache).some((path) => path.endsWith('on-demand.cjs'))));`,
)}`;

const directory = mkdtempSync(join(tmpdir(), 'understudy-traces-'));
const collector = new OtlpReceiver();
const processes: ServerProcess[] = [];
let tracing: string[];
let member: Awaited<ReturnType<typeof start>>;

async function start(name: string, flags: readonly string[]) {
  const [url, peerUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
  const own = [`--name=${name}`, `--data-dir=${join(directory, name)}`, '--ballast-bytes=0'];
  const urls = [`--listen-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`];
  const server = new ServerProcess(process.execPath, [REPORT_LOADED, SERVER_BIN, ...own, ...urls, ...flags]);
  processes.push(server);
  server.start();
  await waitUntil(`${name} is ready`, () => server.output.includes('ready to serve'));
  return { server, url, peerUrl };
}

beforeAll(async () => {
  tracing = ['--enable-distributed-tracing', `--distributed-tracing-address=${await collector.listen()}`];
  member = await start('n1', tracing);
});

afterAll(async () => {
  await Promise.all(processes.map((server) => server.stop()));
  collector.close();
  rmSync(directory, { recursive: true });
});

function newTrace(flags = '01') {
  const id = randomBytes(16).toString('hex');
  return {
    traceparent: `00-${id}-${PARENT}-${flags}`,
    spans: () => collector.spans.filter(({ traceId }) => traceId === id),
    span: (): Promise<ReceivedSpan> =>
      waitUntil('the span arrives', () => collector.spans.find(({ traceId }) => traceId === id) ?? null),
  };
}

async function jsonPut(url: string, headers: Record<string, string> = {}, key = 'a2V5'): Promise<number> {
  const answer = await fetch(`${url}/v3/kv/put`, { method: 'POST', headers, body: JSON.stringify({ key }) });
  await answer.text();
  return answer.status;
}

/** Resolves when the first answer has come; the stream stays open. */
async function grpc(url: string, path: string, body: Uint8Array, metadata: Record<string, string>) {
  const session = connect(url);
  onTestFinished(() => session.destroy());
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...metadata });
  if (path.endsWith('Watch')) stream.write(body);
  else stream.end(body);
  await once(stream, 'data');
  return session;
}

const PUT = encodeGrpcMessage(PutRequest, PutRequest.create({ key: Buffer.from('key') }));

it("a call by gRPC has a span under the caller's, also through a standby", async () => {
  const standby = await start('s1', [`--join=${member.peerUrl}`, '--role=standby-only']);
  for (const { url } of [member, standby]) {
    const { traceparent, span } = newTrace();
    await grpc(url, '/etcdserverpb.KV/Put', PUT, { traceparent, tracestate: 'shop=1' });
    expect(await span()).toEqual({
      ...{ name: 'etcdserverpb.KV/Put', traceId: expect.any(String), parentId: PARENT, traceState: 'shop=1' },
      ...{ kind: 2, isError: false },
      attributes: {
        ...{ 'service.name': 'etcd', 'service.instance.id': 'n1' },
        ...{ 'rpc.system': 'grpc', 'rpc.service': 'etcdserverpb.KV', 'rpc.method': 'Put', 'rpc.grpc.status_code': 0 },
      },
    });
  }
  await standby.server.stop();
  expect(standby.server.output).toContain('loaded: false');
});

it('a call by HTTP has one only if its caller samples it, and a stream has one when it ends', async () => {
  const [unsampled, refused, watch] = [newTrace('00'), newTrace(), newTrace()];
  const before = collector.spans.length;
  for (const headers of [{}, { traceparent: unsampled.traceparent }, { traceparent: '00-nonsense' }]) {
    expect(await jsonPut(member.url, headers)).toBe(200);
  }
  expect(await jsonPut(member.url, { traceparent: refused.traceparent }, '')).toBe(400);
  const create = encodeGrpcMessage(WatchRequest, WatchRequest.decode(Uint8Array.of(10, 3, 10, 1, 97)));
  (await grpc(member.url, '/etcdserverpb.Watch/Watch', create, { traceparent: watch.traceparent })).destroy();
  expect(await watch.span()).toMatchObject({
    name: 'etcdserverpb.Watch/Watch',
    attributes: { 'rpc.grpc.status_code': 1 },
  });
  expect(refused.spans()).toMatchObject([{ isError: false, attributes: { 'rpc.grpc.status_code': 3 } }]);
  expect(collector.spans.length).toBe(before + 2);
});

it('a collector that refuses or hangs fails no call, and does not hold up the stop', async () => {
  const put = () => jsonPut(member.url, { traceparent: newTrace().traceparent });
  collector.mood = 'refusing';
  await waitUntil(
    'the log says so',
    async () => (await put()) === 200 && /queue full.*accepts no spans/.test(member.server.output),
  );
  collector.mood = 'working';
  await waitUntil(
    'it is over',
    async () => (await put()) === 200 && member.server.output.includes('accepts spans again'),
  );
  collector.mood = 'silent';
  expect(await put()).toBe(200);
  expect(await member.server.end('SIGTERM')).toEqual({ code: 0, signal: null });
  expect(member.server.output).toMatch(/"cause":"this member stops"/);
  expect(member.server.output).toContain('loaded: true');
});

it('the sampling rate is for calls without a context, and the last spans are sent at a stop', async () => {
  collector.mood = 'working';
  const names = ['--distributed-tracing-service-name=shop', '--distributed-tracing-instance-id=first'];
  const { server, url } = await start('n2', [...tracing, ...names, '--distributed-tracing-sampling-rate=1000000']);
  await jsonPut(url);
  await server.stop();
  const attributes = { 'service.name': 'shop', 'service.instance.id': 'first' };
  expect(collector.spans.at(-1)).toMatchObject({ name: 'etcdserverpb.KV/Put', parentId: '', attributes });
});

it('an address that cannot be dialled is refused at the start', async () => {
  const options = { enableDistributedTracing: true, distributedTracingAddress: 'collector' };
  await expect(startServer(options)).rejects.toThrow('distributedTracingAddress: "collector" is neither HOST:PORT');
});
