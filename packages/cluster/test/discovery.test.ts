import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { probeMachines } from '../src/bootstrap/probe.js';
import { PLAIN_DIAL } from '../src/net/dial.js';
import { sameUrls } from '../src/net/urls.js';
import { machineHeaders, memoryHeaders } from '../src/peers/cluster-memory.js';
import { survey } from '../src/peers/discovery.js';
import { formatId } from '../src/records/member-id.js';
import { searchCluster } from '../src/standby/cluster-search.js';
import { clusterReport, memberView } from './fixtures.js';

const REPORT = clusterReport([memberView(1)]);

// No request times out unless the test says so.
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  return () => void vi.useRealTimers();
});

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const answer =
  (status: number, body: object = {}, headers = {}): RequestListener =>
  (_, response) =>
    response.writeHead(status, headers).end(JSON.stringify(body));

it.each<[string, string, RequestListener]>([
  ['reports a cluster', 'member', answer(200, REPORT)],
  ['says that it never had one', 'none', answer(404, {}, memoryHeaders({ kind: 'none', registration: '' }))],
  ['only answers 404', 'unsure', answer(404)],
  ['is starting', 'unsure', answer(503, REPORT)],
  ['redirects', 'unsure', answer(307, {}, { location: '/members' })],
  ['reports an invalid id', 'unsure', answer(200, { ...REPORT, clusterId: 'x' })],
  [
    'reports an invalid member',
    'unsure',
    answer(200, { ...REPORT, members: [{ ...memberView(1), directoryId: null }] }),
  ],
  ['sends too much', 'unsure', answer(200, { ...REPORT, padding: ' '.repeat(5e6) })],
  ['drops the connection', 'silent', ({ socket }) => socket.destroy()],
  ['does not answer in time', 'silent', () => vi.advanceTimersByTime(2000)],
])('a machine that %s counts as `%s`', async (_, kind, listener) => {
  const url = await listen(listener);
  expect((await survey([url, url])).map((one) => one.kind)).toEqual([kind]);
});

it('a probe and a search reach the members through a standby', async () => {
  const peerUrls = [await listen(answer(200, REPORT))];
  const standby = await listen(
    answer(404, {}, memoryHeaders({ kind: 'remembers', clusterId: REPORT.clusterId, peerUrls })),
  );
  expect((await probeMachines([standby], PLAIN_DIAL)).reports).toEqual([REPORT]);
  expect(await searchCluster(PLAIN_DIAL)([standby])).toEqual([REPORT]);
});

it.each([
  ['at its recorded address', 'http://n1:2380', '', 1],
  ['at a new address, with a leader', 'http://new:2380', formatId(1), 1],
  ['that may be a copy', 'http://new:2380', '', 0],
])('a search decides on the report of a member %s', async (_, peerUrl, leaderId, reports) => {
  const url = await listen(answer(200, { ...REPORT, leaderId }, machineHeaders({ peerUrl, memberId: formatId(1) })));
  expect(await searchCluster(PLAIN_DIAL)([url])).toHaveLength(reports);
});

it('lists of URLs are the same only if they are complete', () => {
  expect([['b', 'a'], ['a'], ['a', 'c']].map((urls) => sameUrls(urls, ['a', 'b']))).toEqual([true, false, false]);
});
