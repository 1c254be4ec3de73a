// A server loses its data directory again and again, and keeps its backups.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { answerAsEmpty, TestCluster } from '@understudy/testbed';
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

it('backups that wait for a migration are neither failing nor late', async () => {
  const { own, ctl, replace, clientUrl } = await loneServer();
  await replace(own, '--await-migration');
  await expect.poll(() => ctl('backup', 'status')).toMatch(/^Not started: .* migration/);
  const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
  expect(metrics.match(/^understudy_backup_(failing|age_seconds) 0$/gm)).toHaveLength(2);
});

it('backups do not wait for an initial member that has not started', async () => {
  const { own } = await loneServer();
  const cluster = await TestCluster.prepare({ flags: [own, '--backup-interval=200ms'] });
  onTestFinished(() => cluster.stop());
  for (const name of ['n1', 'n2']) cluster.member(name).process.start();
  const ctl = async (...words: string[]) =>
    (await capture([`--endpoints=${cluster.member('n1').clientUrl}`, ...words])).stdout;
  const backsUp = () => expect.poll(() => ctl('backup', 'status')).toContain('The last good backup');
  await answerAsEmpty(cluster.member('n3').peerUrl, backsUp);
});

it.each(['url', 'timeline'])('--backup-restore-%s is used once, and refused if that is unknown', async (kind) => {
  const { folder, own, replace, refusal, backUp, value } = await loneServer();
  const seedUrl = `file://${folder}/seed`;
  await replace(kind === 'url' ? `--backup-url=${seedUrl}` : own);
  const flags = [own, '--backup-restore=if-any', `--backup-restore-${kind}=${kind === 'url' ? seedUrl : 1}`];
  for (const week of ['first', 'second', 'third']) {
    await backUp(week);
    await replace(...flags);
    expect(await value()).toBe(week);
    rmSync(join(folder, 'seed'), { recursive: true, force: true });
  }
  rmSync(join(folder, 'own/seeds'), { recursive: true });
  expect(await refusal(...flags)).toContain('has backups that may be newer');
});

it('if-any does not start empty under a prefix that has lost its backups', async () => {
  const { folder, own, replace, refusal, backUp } = await loneServer();
  await replace(own);
  await backUp('lost');
  await replace();
  rmSync(join(folder, 'own/000001'), { recursive: true });
  expect(await refusal(own, '--backup-restore=if-any')).toContain('a cluster has used this prefix');
});
