/** A fault that keeps members apart is reported once when it begins, and once when it is over. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { causeOf } from '../src/fault-watch.js';
import type { Verdict } from '../src/identity.js';
import { closeMembers, eventually, introduce, type Member, type MemberSetup, member } from './cluster.js';

afterEach(closeMembers);

interface Line {
  readonly level: 'info' | 'warn';
  readonly cause?: string;
}

async function talkative(id: number, setup: MemberSetup = {}): Promise<{ one: Member; lines: Line[] }> {
  const lines: Line[] = [];
  const log = (level: Line['level']) => (_message: string, fields?: object) => void lines.push({ level, ...fields });
  const logger = { info: log('info'), warn: log('warn') };
  return { one: await member(id, { ...setup, deps: { ...setup.deps, logger } }), lines };
}

const dials = ({ transport }: Member): number => transport.peerDetails(2)?.counters.failedDials ?? 0;

test('an unreachable peer is logged once, and again when it reconnects', async () => {
  const gone = await member(2);
  await gone.close();
  const { one, lines } = await talkative(1, { options: { faultAfterMs: 50 } });
  one.transport.setPeers([gone.address]);
  await eventually(() => one.transport.peerDetails(2)?.fault != null);
  const before = dials(one);
  await eventually(() => dials(one) > before + 6);
  expect(lines).toEqual([{ level: 'warn', peer: 2, urls: gone.address.urls, cause: expect.stringMatching(/REFUSED/) }]);
  const back = await member(2, { port: gone.port });
  introduce(one, back);
  await one.recorder.bothLanes(2);
  expect(lines.slice(1)).toEqual([{ level: 'info', peer: 2, lastedMs: expect.any(Number) }]);
  expect(one.transport.peerDetails(2)?.fault).toBeNull();
});

test('a restart that is over before it counts as a fault is not reported', async () => {
  const { one, lines } = await talkative(1, { options: { faultAfterMs: 60_000 } });
  const two = await member(2);
  await two.close();
  one.transport.setPeers([two.address]);
  await eventually(() => dials(one) > 2);
  introduce(one, await member(2, { port: two.port }));
  await one.recorder.bothLanes(2);
  expect(lines).toEqual([]);
});

test('a peer that is disconnected must pass admit again', async () => {
  let verdict: Verdict = { ok: true };
  const one = await member(1, { deps: { admit: () => verdict } });
  introduce(one, await member(2));
  await one.recorder.bothLanes(2);
  verdict = { ok: false, reason: 'protocol-range' };
  one.transport.disconnect(2);
  await eventually(() => one.transport.peerDetails(2)?.fault != null);
  expect(one.transport.peerDetails(2)).toMatchObject({ control: { hello: null }, bulk: { hello: null } });
});

test('a peer of another cluster is logged once per cause', async () => {
  const { one, lines } = await talkative(1, { options: { dialStaggerMs: 0 } });
  const two = await member(2, { clusterId: 9 });
  introduce(one, two);
  await two.recorder.until(
    () => two.recorder.count({ what: 'refused' }) > 0 && one.recorder.count({ what: 'refused' }) > 0,
  );
  const causes = lines.map(({ cause }) => cause);
  expect(causes.length).toBeGreaterThan(0);
  expect(new Set(causes).size).toBe(causes.length);
  for (const cause of causes) expect(cause).toMatch(/wrong-cluster/);
  expect(lines[0]).toMatchObject({ refusal: 'wrong-cluster' });
});

test.each([
  ['removed', 0],
  ['busy', 0],
  ['unknown-member', 1],
] as const)('an unknown caller that is refused as %s causes %i warnings', async (reason, count) => {
  const { one, lines } = await talkative(1, { deps: { admit: () => ({ ok: false, reason }) } });
  const two = await member(2, { options: { dialStaggerMs: 0 } });
  two.transport.setPeers([one.address]);
  await one.recorder.saw({ what: 'refused', reason });
  expect(lines).toHaveLength(count);
});

test('a busy peer is a fault without a warning, on both sides', async () => {
  const options = { faultAfterMs: 0 };
  const busy = await talkative(1, { options, deps: { admit: () => ({ ok: false, reason: 'busy' }) } });
  const other = await talkative(2, { options });
  introduce(busy.one, other.one);
  await eventually(() => [busy, other].every(({ lines }) => lines.length > 0));
  expect([...busy.lines, ...other.lines].filter(({ level }) => level === 'warn')).toEqual([]);
  expect(other.one.transport.peerDetails(1)?.fault?.cause).toContain('busy');
});

test('an HTTP answer is logged with its status, and its connection is closed', async ({ onTestFinished }) => {
  const server = createServer((_request, response) => response.writeHead(503).flushHeaders()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const closed = new Promise((resolve) => server.once('connection', (socket) => socket.once('close', resolve)));
  const { one, lines } = await talkative(1, { options: { faultAfterMs: 0 } });
  one.transport.setPeers([{ id: 2, urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] }]);
  await closed;
  expect(lines).toMatchObject([
    { peer: 2, httpStatus: 503, cause: 'a process answers there, but is not ready (HTTP 503)' },
  ]);
  expect(one.transport.peerDetails(2)?.fault?.httpStatus).toBe(503);
});

test('repeated HTTP errors from a peer slow its redials to refusedRetryMs', async ({ onTestFinished }) => {
  let [answers, resets] = [0, 0];
  const answering = createServer((_request, response) => response.writeHead(503).end(String(++answers)));
  const resetting = createServer(({ socket }) => {
    socket.destroy();
    if (++resets === 100) resetting.emit('enough');
  });
  const servers = [answering, resetting];
  onTestFinished(() => {
    for (const server of servers) server.close();
  });
  await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
  const one = await member(1, { options: { backoffMinMs: 2, backoffMaxMs: 2, refusedRetryMs: 600_000 } });
  one.transport.setPeers(
    servers.map((server, at) => ({ id: 2 + at, urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] })),
  );
  await once(resetting, 'enough');
  // Eleven for each lane.
  expect(answers).toBe(22);
});

test('the cause of a dial error is a stable text', () => {
  const alert = Object.assign(new Error('write EPROTO 80AC:error:0A000412:SSL routines'), {
    reason: 'bad certificate',
  });
  expect(causeOf(alert)).toBe('bad certificate');
  expect(causeOf(new AggregateError([new Error('a'), new Error('a'), new Error('b')]))).toBe('a; b');
});
