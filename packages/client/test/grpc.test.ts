// The gRPC transport against a scripted server.

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { constants } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { etcdErrors, WatchRequest } from '@understudy/protocol';
import { MEMORY_REFUSAL } from '@understudy/protocol/internal';
import { expect, it } from 'vitest';
import { type Handler, refuse, scripted } from './fake/scripted-etcd.js';

const reset =
  (code: number): Handler =>
  (stream) =>
    stream.close(code);
const page =
  (status: number): Handler =>
  (stream) =>
    stream.respond({ ':status': status }, { endStream: true });
const badGateway = page(502);

it.each([
  ['no leader', refuse(14, etcdErrors.noLeader.text), 'retried'],
  ['a dropped proposal', refuse(2, 'raft proposal dropped'), 'retried'],
  ['a busy memory budget', refuse(14, MEMORY_REFUSAL.text), 'retried'],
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
  (await scripted({ Watch: watches }, { version })).client.watch('k');
  expect(WatchRequest.decode((await resumed).subarray(5)).createRequest?.startRevision).toBe(revision);
});

it('a snapshot gets a new token if its own has expired, but not for ever', async () => {
  const expired = refuse(16, etcdErrors.invalidAuthToken.text);
  const hashOfNothing: Handler = (_, answer) => answer({ blob: createHash('sha256').digest() });
  const Snapshot = [expired, hashOfNothing, ...Array(100).fill(expired)];
  const { client, calls } = await scripted({ Snapshot }, { deps: { auth: { user: 'u', password: 'p' } } });
  expect(await buffer(client.maintenance.snapshot())).toHaveLength(32);
  expect(calls.filter((name) => name === 'Authenticate')).toHaveLength(2);
  await expect(buffer(client.maintenance.snapshot())).rejects.toThrow('invalid auth token');
});

it('close releases a lock although the connection refuses the first request', async () => {
  const LeaseRevoke = [reset(constants.NGHTTP2_REFUSED_STREAM)];
  const LeaseGrant: Handler[] = [(_, answer) => answer({ id: 1n, ttl: 600 })];
  const { client, calls } = await scripted(
    { LeaseGrant, LeaseRevoke, Txn: [() => {}] },
    { options: { backoffBaseMs: 1 } },
  );
  client.lock('l', { ttl: 600 }).catch(() => {});
  await expect.poll(() => calls).toContain('Txn');
  await client.close();
  expect(calls.filter((name) => name === 'LeaseRevoke').length).toBeGreaterThan(1);
});
