// Three copies with `dir`. The tests build on each other.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { freePorts, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

const folder = mkdtempSync(`${tmpdir()}/understudy-kept-`);
let ports: number[];
let copies: Cluster[];

function start(port: number): Promise<Cluster> {
  const peers = ports.map((each) => `127.0.0.1:${each}`);
  const options = { peers, port, dir: `${folder}/${port}`, timeoutMs: 3000, logger: recordingLogger() };
  return join({ ...options, secret: 'the secret of this test' });
}

async function startAll(): Promise<Cluster> {
  copies = await Promise.all(ports.map(start));
  await Promise.all(copies.map((copy) => copy.whenReady()));
  return copies[0] as Cluster;
}

const leaveAll = () => Promise.all(copies.map((copy) => copy.leave()));

beforeAll(async () => {
  ports = await freePorts(3);
});
afterAll(async () => {
  await leaveAll();
  rmSync(folder, { recursive: true });
});

it('a copy says which others it waits for', async () => {
  copies = [await start(ports[0] as number)];
  await waitUntil('it names one', () => copies[0]?.status().reason?.includes(`127.0.0.1:${ports[1]}`) ?? false);
  await leaveAll();
});

it('data outlives a restart of all copies', async () => {
  await (await (await startAll()).value('motto', '')).set('kept');
  await leaveAll();
  expect((await (await startAll()).value('motto', '')).current).toBe('kept');
});

it('without a majority there are no locks and no jobs, and values stay readable', async () => {
  const [lone, ...others] = copies as [Cluster, ...Cluster[]];
  await Promise.all(others.map((copy) => copy.leave()));
  await waitUntil('it is not ready', () => !lone.ready);
  const dues: number[] = [];
  lone.cron('tick', '* * * * * *', ({ due }) => dues.push(due.getTime()));
  const failure = { code: 'unavailable', message: expect.stringContaining('this copy is not ready') };
  await expect(lone.lock('any', () => 'had')).rejects.toMatchObject(failure);
  expect((await lone.value('unread', 'initial')).current).toBe('initial');
  const motto = await lone.value('motto', '');
  await expect(motto.set('changed')).rejects.toMatchObject(failure);
  expect([motto.current, dues]).toEqual(['kept', []]);

  copies = [lone, ...(await Promise.all(ports.slice(1).map(start)))];
  await waitUntil('the job runs', () => dues.length > 0);
});

it('a member that hangs makes its copy not ready, and is replaced', { timeout: 120_000 }, async () => {
  const copy = copies[0] as Cluster;
  await copy.whenReady();
  const { pid } = copy.status();
  process.kill(pid as number, 'SIGSTOP');
  await waitUntil('it says why', () => copy.status().reason?.includes('does not answer') ?? false);
  await copy.whenReady();
  expect(copy.status().pid).not.toBe(pid);
});

it('tokens rise after a total loss', async () => {
  const before = await (copies[0] as Cluster).lock('any', ({ token }) => token);
  await leaveAll();
  for (const port of ports) rmSync(`${folder}/${port}`, { recursive: true });
  const fresh = await startAll();
  expect((await fresh.value('motto', '')).current).toBe('');
  expect(await fresh.lock('any', ({ token }) => token)).toBeGreaterThan(before);
});

it('the last copy still works after the others have left for good', async () => {
  const [last, ...others] = copies as [Cluster, ...Cluster[]];
  for (const copy of others) await copy.leave({ forGood: true });
  expect(await last.lock('any', () => 'had')).toBe('had');
});
