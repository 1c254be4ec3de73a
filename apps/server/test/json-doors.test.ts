/** JSON as people send it, at a real server: by HTTP, in a stream and over WebSocket. */
import { once } from 'node:events';
import { request } from 'node:http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { type LoneServer, startLoneServer } from './lone-server.js';

let server: LoneServer;

beforeAll(async () => {
  server = await startLoneServer(['--metrics=extensive']);
});
afterAll(() => server.end());

const WATCH = '{"create_request":{"key":"YQ=="}}\r\n';

/** The first piece of the answer. The request is not ended. */
async function stream(...pieces: readonly Buffer[]): Promise<string> {
  const asking = request(`${server.clientUrl}/v3/watch`, { method: 'POST', agent: false });
  for (const piece of pieces) asking.write(piece);
  const [response] = await once(asking, 'response');
  const [first] = await once(response, 'data');
  asking.destroy();
  return String(first);
}

/** The first answer, or the code with which the server closes. */
async function overWebSocket(message: Buffer): Promise<string> {
  const socket = new WebSocket(`${server.clientUrl.replace('http', 'ws')}/v3/watch`);
  await once(socket, 'open');
  socket.send(message);
  const [answer] = await Promise.race([once(socket, 'message'), once(socket, 'close')]);
  socket.terminate();
  return String(answer);
}

it.each([
  ['UTF-8', (text: string) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['big-endian UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('%s with a byte-order mark is taken', async (_, saved) => {
  const put = await fetch(`${server.clientUrl}/v3/kv/put`, { method: 'POST', body: saved('{"key":"YQ=="}\r\n') });
  expect(put.status).toBe(200);
  expect(await stream(saved(WATCH).subarray(0, 1), saved(WATCH).subarray(1))).toContain('"created":true');
  expect(await overWebSocket(saved(WATCH))).toContain('"created":true');
});

it('brackets without end are refused for their depth, in a stream before they have all arrived', async () => {
  const brackets = Buffer.alloc(3_000_000, '[');
  const answer = await fetch(`${server.clientUrl}/v3/kv/txn`, { method: 'POST', body: brackets });
  expect(await answer.text()).toContain('nested deeper than 100');
  expect(await stream(brackets.subarray(0, 2000))).toContain('nested deeper than 100');
  expect(await overWebSocket(brackets)).toContain('nested deeper than 100');
});

it('a message over WebSocket has the limit of a body', async () => {
  const limit = 2 * 1_572_864 + 512 * 1024;
  expect(await overWebSocket(Buffer.from(WATCH.padEnd(limit)))).toContain('"created":true');
  expect(await overWebSocket(Buffer.from(WATCH.padEnd(limit + 1)))).toBe('1009');
});

it('the root path says what answers here, and what it serves', async () => {
  const answer = await fetch(server.clientUrl);
  expect([answer.status, await answer.text()]).toEqual([200, expect.stringMatching(/^understudy.*\/health/is)]);
  expect((await fetch(`${server.clientUrl}/other`)).status).toBe(404);
});

it('histograms have the bounds that queries for etcd name', async () => {
  await fetch(`${server.clientUrl}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ=="}' });
  const metrics = await (await fetch(`${server.clientUrl}/metrics`)).text();
  const bounds = [...metrics.matchAll(/^grpc_server_handling_seconds_bucket.*"Put",le="(.*?)"/gm)].map(([, le]) => le);
  expect(bounds.join(' ')).toBe('0.005 0.01 0.025 0.05 0.1 0.25 0.5 1 2.5 5 10 +Inf');
  expect(metrics).toContain('etcd_disk_wal_fsync_duration_seconds_bucket{le="8.192"}');
});
