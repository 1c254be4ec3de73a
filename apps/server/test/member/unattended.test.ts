// Servers that are part of an app, and have no operator.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Client } from '@understudy/client';
import type { Memory } from '@understudy/mvcc';
import { freePorts, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { type StartOptions, startServer, systemEnvironment } from '../../src/index.js';

const MIB = 2 ** 20;

async function start(memoryLimit: Memory, options: StartOptions = {}) {
  const dataDir = mkdtempSync(`${tmpdir()}/understudy-unattended-`);
  const peerUrls = (await freePorts(1)).map((port) => `http://127.0.0.1:${port}`);
  const warnings: string[] = [];
  const ignore = (): void => undefined;
  const warn = (...line: unknown[]): void => void warnings.push(JSON.stringify(line));
  const server = await startServer({
    dataDir,
    listenPeerUrls: peerUrls,
    initialAdvertisePeerUrls: peerUrls,
    listenClientUrls: ['http://127.0.0.1:0'],
    logger: { debug: ignore, info: ignore, warn, error: warn },
    environment: { ...systemEnvironment, memoryLimit, isUnattended: true },
    ...options,
  });
  const client = new Client({ endpoints: server.clientUrls });
  onTestFinished(async () => {
    await client.close();
    await server.stop();
    rmSync(dataDir, { recursive: true });
  });
  await server.joined;
  return { server, client, peerUrls, warnings };
}

it('a full store names no flag, and accepts writes again as soon as there is space', async () => {
  const { client, warnings } = await start({ heapBytes: 5000, totalBytes: MIB });
  const fill = async (): Promise<void> => {
    for (let at = 0; ; at += 50) await Promise.all(Array.from({ length: 50 }, (_, n) => client.put(`k${at + n}`, '')));
  };
  await expect(fill()).rejects.toThrow('space exceeded');
  expect(warnings.join()).toMatch(/of heap, .* give it more memory/);
  await client.delete({ prefix: 'k1' });
  const { header } = await client.delete({ prefix: 'k' });
  await client.compact(header.revision, { physical: true });
  await expect(client.put('next', '')).resolves.toBeDefined();
});

it('a much smaller machine takes over from a voter', { tags: ['slow'] }, async () => {
  const policy = { activeSize: 3, stabilizationTimeMs: 500 };
  const large = await start({ heapBytes: 2000 * MIB, totalBytes: 2000 * MIB }, { policy });
  await large.client.put('kept', 'yes');
  const small = await start({ heapBytes: 16 * MIB, totalBytes: 16 * MIB }, { name: 'small', join: large.peerUrls });
  await waitUntil('the rollout may go on', async () => (await small.server.whyNotReady()) === null);
  expect(await large.server.leave()).toEqual({ left: true });
  expect((await small.client.get('kept')).kv?.text()).toBe('yes');
});
