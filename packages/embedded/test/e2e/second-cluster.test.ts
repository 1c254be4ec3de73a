// Copies that could form a second cluster. A list that has only the copy itself stands for a name that hides the others.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { freePorts, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Cluster, type JoinOptions, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

let folder: string;
let ports: number[];
let started: Cluster[];

beforeEach(async () => {
  folder = mkdtempSync(`${tmpdir()}/second-`);
  vi.stubEnv('TMPDIR', folder);
  ports = await freePorts(2);
  started = [];
});
afterEach(async () => {
  for (const copy of started.reverse()) await copy.leave();
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

async function start(at: number, sees: readonly number[], more: Partial<JoinOptions> = {}): Promise<Cluster> {
  const peers = sees.map((other) => `127.0.0.1:${ports[other]}`);
  const copy = await join({
    peers,
    port: ports[at],
    secret: 'the secret of this test',
    logger: recordingLogger(),
    dir: 'temporary',
    autoRecover: true,
    ...more,
  });
  started.push(copy);
  return copy;
}

async function write(copy: Cluster, motto: string): Promise<Cluster> {
  await copy.whenReady();
  await (await copy.value('motto', '')).set(motto);
  return copy;
}

const says = (copy: Cluster, text: string) =>
  waitUntil(`it says "${text}"`, () => copy.status().reason?.includes(text) ?? false);

it('a second cluster refuses writes until it is told to yield, while the first one serves', {
  tags: ['slow'],
}, async () => {
  const manual = { autoRecover: undefined };
  const first = await write(await start(0, [0], manual), 'first');
  await (await write(await start(1, [1], manual), 'second')).leave();
  const second = await start(1, [0, 1], manual);
  await says(second, 'call cluster.recover({ yield: true }) here');
  await expect(second.recover()).rejects.toThrow('recover() has changed nothing');
  await expect(second.client.put('key', 'value', { timeoutMs: 2000 })).rejects.toMatchObject({ name: 'ClientError' });
  await write(first, 'kept');

  await second.recover({ yield: true });
  expect((await second.value('motto', '')).current).toBe('kept');
  expect(second.status().generation).toMatchObject({ cause: 'clusters-met' });
  expect(first.status().generation).toBeUndefined();
});

it('a copy that has left waits for its cluster, even if it sees only itself', { tags: ['slow'] }, async () => {
  const voter = await write(await start(0, [0]), 'first');
  await (await write(await start(1, [0, 1]), 'kept')).leave();
  await voter.leave();

  const early = await start(1, [1]);
  await says(early, 'needs 2 of the 2 copies');
  await start(0, [0, 1]);
  await early.whenReady();
  expect((await early.value('motto', '')).current).toBe('kept');
});

it('the last copy waits for a listed copy that starts late, and hands the data to it', { tags: ['slow'] }, async () => {
  await (await write(await start(0, [0]), 'first')).leave();
  const lines: string[] = [];
  const logger = { ...recordingLogger(), info: (_: object, text: string) => void lines.push(text) };
  const left = (await write(await start(0, [0, 1], { logger }), 'kept')).leave();
  await waitUntil('it says that it waits', () => lines.some((line) => line.includes('to take the data')));
  const successor = await start(1, [0, 1]);
  await left;
  await successor.whenReady();
  expect((await successor.value('motto', '')).current).toBe('kept');
});

it('a copy that leaves does not free the lock of a callback that still runs', { tags: ['slow'] }, async () => {
  const staying = await write(await start(0, [0]), 'first');
  const leaving = await write(await start(1, [0, 1]), 'second');
  await new Promise((began) => void leaving.lock('l', () => new Promise(began), { ttlSeconds: 600 }));
  await leaving.leave();
  expect(await staying.tryLock('l', () => {})).toEqual({ acquired: false });
});
