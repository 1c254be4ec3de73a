/** Peers whose URLs have names. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type LookupFunction } from 'node:net';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { closeMembers, eventually, member } from './cluster.js';

afterEach(closeMembers);

const lookupAfter =
  (ms: number): LookupFunction =>
  (_host, { all }, done) => {
    setTimeout(done, ms, null, all === true ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4);
  };

test('a DNS lookup may take longer than the connect timeout', async () => {
  const one = await member(1, { deps: { lookup: lookupAfter(600) }, options: { connectTimeoutMs: 400 } });
  const two = await member(2);
  one.transport.setPeers([{ id: 2, urls: [`http://two.test:${two.port}`] }]);
  two.transport.setPeers([{ id: 1, urls: [] }]);
  await one.recorder.bothLanes(2);
});

test('the connect timeout still applies after the DNS lookup', async () => {
  const silent = createServer((socket) => socket.resume().on('error', () => {})).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const one = await member(1, { deps: { lookup: lookupAfter(10) }, options: { connectTimeoutMs: 50 } });
  one.transport.setPeers([{ id: 2, urls: [`http://two.test:${(silent.address() as AddressInfo).port}`] }]);
  await eventually(() => (one.transport.peerDetails(2)?.counters.failedDials ?? 0) >= 2);
  expect(one.recorder.count({ what: 'dead' })).toBe(0);
});
