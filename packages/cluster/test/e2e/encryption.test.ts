// The secret encrypts. A machine with `tls: false` in a cluster of version 5 stands in for the last release.

import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { freePorts } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { type ReplicaOptions, startReplica } from '../../src/index.js';
import { type Machine, machines, PATIENCE, SECRET, startAll, type Words } from '../machines.js';

const HOST = '127.0.0.1';
const PASSWORD = 'correct-horse-battery';
const HELD = { maxClusterVersion: 5, clusterVersionDelayMs: 0 };
const ALONE = { policy: { activeSize: 1 } };

const portOf = ({ url }: Machine): number => Number(new URL(url).port);
const plainStatus = async ({ url }: Machine): Promise<number> => (await fetch(`${url}/members`)).status;
const canWrite = (machine: Machine) => expect.poll(() => machine.add('word'), PATIENCE).toBeGreaterThan(0);

async function restart(machine: Machine, options: Partial<ReplicaOptions<Words>>): Promise<void> {
  await machine.replica.stop();
  await machine.start(options);
}

/** Puts a port mapping before each machine. Returns a function that gives all bytes that have crossed them. */
async function tap(all: readonly Machine[]): Promise<() => string> {
  const seen: Buffer[] = [];
  for (const [at, port] of (await freePorts(all.length)).entries()) {
    const machine = all[at] as Machine;
    Object.assign(machine.options, { listen: { port } });
    const mapping = createServer((outer) => {
      const inner = connect(port, HOST);
      for (const [from, to] of [
        [outer, inner],
        [inner, outer],
      ] as const)
        from
          .on('data', (bytes: Buffer) => seen.push(bytes))
          .on('error', () => to.destroy())
          .pipe(to);
    });
    onTestFinished(() => void mapping.close());
    await once(mapping.listen(portOf(machine), HOST), 'listening');
  }
  return () => Buffer.concat(seen).toString('latin1');
}

it.each([
  ['is encrypted by default', {}, false],
  ['is encrypted in a new cluster whose version is held', HELD, false],
  ['is plain text with tls: false', { tls: false }, true],
] as const)('the traffic of members and standbys %s', async (_title, options, isPlain) => {
  const [a, b, standby] = await machines(2);
  const seen = await tap([a, b, standby]);
  await startAll([a, b, standby], { ...options, policy: { activeSize: 2 } });
  await standby.add(PASSWORD);
  expect(await b.words()).toEqual([PASSWORD]);
  expect([seen().includes(PASSWORD), seen().includes('HTTP/1.1')]).toEqual([isPlain, isPlain]);
  for (const machine of [a, standby]) await restart(machine, { ...options, policy: { activeSize: 2 } });
  for (const machine of [a, b, standby]) expect((await plainStatus(machine)) !== 426).toBe(isPlain);
});

it('an upgraded cluster accepts plain text until its version rises, on members and standbys, and never again', {
  tags: ['slow'],
}, async () => {
  const [a, b, c, standby, added] = await machines(3);
  const patient = { policy: { failoverAfterMs: 60_000, standbySyncIntervalMs: 500 } };
  await startAll([a, b, c, standby], { ...HELD, ...patient, tls: false });
  for (const machine of [standby, a, b]) {
    await restart(machine, HELD);
    for (const one of [a, b, c, standby]) await canWrite(one);
  }
  await c.replica.stop();
  await startAll([added], HELD);
  await c.start(HELD);
  const all = [a, b, c, standby, added];
  for (const machine of all) await expect.poll(() => plainStatus(machine), PATIENCE).not.toBe(426);

  for (const machine of [a, b, c]) await restart(machine, { clusterVersionDelayMs: 0 });
  const open = connect(portOf(c), HOST)
    .on('error', () => undefined)
    .resume();
  open.write('GET');
  await once(open, 'close');
  expect([open.bytesRead, c.replica.status().clusterVersion]).toEqual([0, 6]);
  for (const machine of all) {
    await expect.poll(() => plainStatus(machine), PATIENCE).toBe(426);
    await canWrite(machine);
  }
  await Promise.all(all.map(({ replica }) => replica.stop()));
  for (const machine of [a, standby]) expect(await plainStatus(await machine.start())).toBe(426);
});

it('a new machine is refused by name if it disagrees with its cluster about tls: false', async () => {
  const [plain, encrypting] = await machines(1);
  await startAll([plain], { ...ALONE, tls: false });
  await expect(encrypting.start()).rejects.toMatchObject({
    code: 'invalid-argument',
    message: expect.stringContaining(`${plain.url} has tls: false`),
  });

  await plain.wipe();
  await startAll([plain], ALONE);
  Object.assign(encrypting.options, { peers: [plain.url, encrypting.url] });
  await encrypting.start({ tls: false });
  await expect.poll(() => encrypting.replica.status().waitsFor, PATIENCE).toContain('remove tls: false');
  expect(plain.log.join()).toContain('a connection in plain text was refused');
});

it('a member that restarts with tls: false is told to remove that option', async () => {
  const [a, b] = await machines(2);
  const policy = { activeSize: 2 };
  await startAll([a, b], { policy });
  await restart(b, { policy, tls: false });
  await expect.poll(() => b.replica.status().waitsFor, PATIENCE).toContain('remove tls: false');
  await expect(b.replica.ready({ timeoutMs: 100 })).rejects.toThrow('remove tls: false');
});

it('a plain answer that does not prove the secret makes a new machine accept nothing', async () => {
  const [stranger, machine] = await machines(2);
  const report = { clusterId: '0000000000000001', members: [], leaderId: '', appliedIndex: 0 };
  const server = createHttpServer((_request, response) => response.end(JSON.stringify(report)));
  onTestFinished(() => void server.close());
  await once(server.listen(portOf(stranger), HOST), 'listening');
  await machine.start();
  await expect.poll(() => machine.replica.status().waitsFor, PATIENCE).toContain('is no replica');
  expect([machine.replica.status().role, await plainStatus(machine)]).toEqual([null, 426]);
});

it('machines that wait to bootstrap with different secrets say so, and neither fails', async () => {
  const [a, b] = await machines(2);
  await a.start();
  await b.start({ secret: 'another secret of the tests' });
  for (const { replica } of [a, b])
    await expect.poll(() => replica.status().waitsFor, PATIENCE).toMatch(/another secret/);
});

it('a new machine finds the one common secret in a long list at its first probe', async () => {
  const [voter, added] = await machines(1);
  await startAll([voter], ALONE);
  const others = Array.from({ length: 7 }, (_, at) => `unknown secret number ${at}`);
  added.replica = await startReplica({ ...added.options, secret: [...others, SECRET] });
  await canWrite(added);
  expect([...voter.log, ...added.log].join()).not.toContain('another secret');
});
