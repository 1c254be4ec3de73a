// Three copies in one process change their secret in two rollouts, while they take locks.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { freePorts } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { type Cluster, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

const [OLD, NEW] = ['the old secret of this test', 'the new secret of this test'];

it('two rollouts rotate the secret, with no failed lock and no warning', {
  tags: ['slow'],
  timeout: 240_000,
}, async () => {
  const ports = await freePorts(3);
  const folder = mkdtempSync(`${tmpdir()}/understudy-rotation-`);
  const warnings: string[] = [];
  const shared = { peers: ports.map((port) => `127.0.0.1:${port}`), logger: recordingLogger(warnings) };
  const copies = await Promise.all(
    ports.map((port) => join({ ...shared, port, dir: `${folder}/${port}`, secret: OLD })),
  );
  onTestFinished(async () => {
    for (const copy of copies) await copy.leave();
    rmSync(folder, { recursive: true });
  });
  const copyAt = (at: number) => copies[at % copies.length] as Cluster;
  await Promise.all(copies.map((copy) => copy.whenReady()));
  await (await copyAt(0).value('kept', false)).set(true);
  // A first start warns of copies that are slow to come up.
  warnings.length = 0;

  for (const secrets of [{ secret: NEW, previousSecret: OLD }, { secret: NEW }]) {
    for (const [at, port] of ports.entries()) {
      let isReplaced = false;
      const replace = async () => {
        await copyAt(at).leave();
        copies[at] = await join({ ...shared, port, dir: `${folder}/${port}`, ...secrets });
        await copyAt(at).whenReady();
        isReplaced = true;
      };
      const takeLocks = async () => {
        while (!isReplaced) await copyAt(at + 1).lock('busy', () => undefined);
      };
      await Promise.all([replace(), takeLocks()]);
    }
  }
  expect((await copyAt(2).value('kept', false)).current).toBe(true);
  expect(warnings).toEqual([]);
});
