// What the first screen says as a large cluster with long names gets into trouble.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Client } from '@understudy/client';
import { lacks, ServerProcess, type TestCluster, waitUntil } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hexId } from '../../src/ui/format.js';
import { Browser, inspect } from './browser.js';
import { clientOf, condition, onRung, startVoters } from './zoned-cluster.js';

const STANDBY_HOST = fileURLToPath(new URL('standby-host.mjs', import.meta.url));
const QUOTA_BYTES = 1024 * 1024;

const machine = (number: number) => ({
  name: `understudy-production-payments-kv-${String(number).padStart(2, '0')}`,
  zone: `eu-central-1${'cab'[number % 3]}`,
});

describe.skipIf(lacks('chromium'))('the health of 3 voters and 30 standbys', { timeout: 300_000 }, () => {
  let cluster: TestCluster;
  let client: Client;
  let browser: Browser;
  let page: Page;
  let folder: string;
  let hosts: [ServerProcess, ServerProcess];

  const problem = (text: string | RegExp) => page.getByRole('region', { name: 'Problems' }).getByText(text);
  const visit = (name: string) => page.getByRole('link', { name, exact: true }).click();

  function startStandbys(first: number, length: number): ServerProcess {
    const options = Array.from({ length }, (_, at) => ({
      ...machine(first + at),
      dataDir: join(folder, String(first + at)),
      join: cluster.endpoints,
      listenClientUrls: ['http://127.0.0.1:0'],
      listenPeerUrls: ['http://127.0.0.1:0'],
    }));
    const host = new ServerProcess(process.execPath, [STANDBY_HOST, JSON.stringify(options)]);
    host.start();
    return host;
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'console-standbys-'));
    const flags = [`--quota-backend-bytes=${QUOTA_BYTES}`, '--policy=failoverAfter=10m', '--election-timeout=5000'];
    [cluster, browser] = await Promise.all([startVoters([1, 2, 3].map(machine), flags), Browser.start()]);
    client = clientOf(cluster);
    hosts = [startStandbys(4, 14), startStandbys(18, 16)];
    page = await browser.open(`${cluster.endpoints[0]}/console`);
  });

  afterAll(async () => {
    await Promise.all([client.close(), cluster.stop(), ...hosts.map((host) => host.running && host.end('SIGKILL'))]);
    await Promise.all([browser.stop(), rm(folder, { recursive: true })]);
  });

  it('is healthy, and the frame and the title name the cluster', async () => {
    await page.getByRole('heading', { name: 'Standbys (30)' }).waitFor();
    await condition(page, 'Healthy').waitFor();
    const name = `Cluster ${hexId((await client.ladder.status()).header?.clusterId ?? 0)}`;
    await page.getByRole('banner').getByText(name).waitFor();
    expect(await page.title()).toBe(`Healthy · Cluster · ${name}`);
    await condition(page, 'Security: open').waitFor();
    await inspect(page, 'large-healthy');
  });

  it('warns before the quota is reached, is unavailable in every view after it, and gives a remedy that works', async () => {
    const fill = (share: number) => client.put('key', 'x'.repeat(share * QUOTA_BYTES));
    for (let puts = 0; puts < 3; puts += 1) await fill(0.3);
    await problem(/nearly full.*90%/).waitFor();
    await expect(fill(0.3)).rejects.toThrow('space exceeded');
    await condition(page, 'Unavailable').waitFor();
    await inspect(page, 'large-nospace');
    const command = await problem(/^ctl compact \d+$/).textContent();
    await visit('Keys');
    await page.getByText('(NOSPACE): writes are refused').waitFor();
    await waitUntil('the title', async () => (await page.title()).startsWith('Unavailable · Keys'));
    await inspect(page, 'large-nospace-keys');
    await visit('See what to do');
    await client.compact(Number(command?.split(' ')[2]), { physical: true });
    await client.maintenance.disarm();
    await condition(page, 'Healthy').waitFor();
  });

  it('names a dead voter first, and has one problem and an event for 16 dead standbys', async () => {
    const { name } = machine((await cluster.leader()).name === machine(2).name ? 3 : 2);
    await Promise.all([cluster.member(name).process.end('SIGKILL'), hosts[1].end('SIGKILL')]);
    await condition(page, `${name} is down: one more failure stops writes.`).waitFor();
    await problem('16 standbys are unreachable').waitFor();
    await page.getByRole('heading', { name: 'Down (17)' }).waitFor();
    await page.getByRole('region', { name: 'Recent events' }).getByText('standbys are unreachable').first().waitFor();
    await inspect(page, 'large-degraded');
    await page.getByRole('list', { name: 'Next steps' }).getByText('forget 16').waitFor();
    expect((await onRung(page, 'lost', name).boundingBox())?.y).toBeLessThan(page.viewportSize()?.height ?? 0);
  });

  it('is unavailable without a quorum, and gives one remedy for both voters', async () => {
    await cluster.members.findLast(({ process }) => process.running)?.process.end('SIGKILL');
    await condition(page, 'The quorum is lost').waitFor();
    await inspect(page, 'large-no-quorum');
    expect(await problem('Check that it runs').count()).toBe(1);
  });
});
