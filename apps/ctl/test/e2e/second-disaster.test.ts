// A server loses its data directory again and again, and keeps its backups.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestCluster } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';

async function loneServer() {
  const folder = mkdtempSync(join(tmpdir(), 'disasters-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of ['seed', 'own']) mkdirSync(join(folder, name));
  const cluster = await TestCluster.prepare({ voters: 1, flags: ['--backup-interval=200ms'] });
  onTestFinished(() => cluster.stop());
  const { process, dataDir, clientUrl } = cluster.member('n1');
  const ctl = async (...words: string[]) =>
    (await capture([`--endpoints=${clientUrl}`, '--command-timeout=30s', ...words])).stdout;
  const startEmpty = async (flags: string[]) => {
    if (process.running) await process.end('SIGKILL');
    rmSync(dataDir, { recursive: true, force: true });
    process.start(flags);
  };
  return {
    folder,
    clientUrl,
    ctl,
    own: `--backup-url=file://${folder}/own`,
    async replace(...flags: string[]) {
      await startEmpty(flags);
      await process.answers(`${clientUrl}/metrics`);
    },
    async refusal(...flags: string[]) {
      await startEmpty(flags);
      await process.exited();
      return process.output;
    },
    async backUp(value: string) {
      await ctl('put', 'key', value);
      await expect.poll(() => ctl('backup', 'now')).toContain('has uploaded');
    },
    value: async () => (await ctl('get', 'key', '--print-value-only')).trim(),
  };
}

it('a cluster that does not descend from its backups continues them by the command in its status', async () => {
  const { own, ctl, replace, backUp, value } = await loneServer();
  await replace(own);
  await backUp('before');
  await replace(own);
  await expect.poll(() => ctl('backup', 'status')).toContain('run "ctl backup reset"');
  await ctl('backup', 'reset');
  await backUp('after');
  await replace(own, '--backup-restore=always');
  expect(await value()).toBe('after');
});
