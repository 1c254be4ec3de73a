// The figures of the console in tools/bench/README.md.
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { lacks, slowness, type TestCluster, waitUntil } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Browser } from './browser.js';
import { condition, onRung, recordRungs, startZoned } from './zoned-cluster.js';

const ROUNDS = 5;
const PAGES = 20;
const WINDOW_MS = 20_000;
const MS_PER_TICK = 10;

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] as number;

/** The share of one core that a process uses in the next `WINDOW_MS`, in percent. */
async function processorShare(pid: number): Promise<number> {
  const usedMs = (): number => {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? [];
    return (Number(user) + Number(system)) * MS_PER_TICK;
  };
  const before = usedMs();
  await setTimeout(WINDOW_MS);
  return (100 * (usedMs() - before)) / WINDOW_MS;
}

describe.skipIf(lacks('chromium'))('the figures of the console', { timeout: 400_000 }, () => {
  let cluster: TestCluster;
  let browser: Browser;

  async function openAtLeader(): Promise<Page> {
    const page = await browser.open(`${(await cluster.leader()).clientUrl}/console`);
    await condition(page, 'survives 1 failure').waitFor();
    return page;
  }

  beforeAll(async () => {
    [cluster, browser] = await Promise.all([startZoned(), Browser.start()]);
  });

  afterAll(() => Promise.all([browser.stop(), cluster.stop()]));

  it('paints within a second, with an empty cache', async () => {
    const paints: number[] = [];
    const ladders: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const page = await browser.open('about:blank');
      await page.addInitScript(() => {
        const observer = new MutationObserver(
          () => document.querySelector('[data-machine]') && performance.mark('ladder'),
        );
        observer.observe(document, { childList: true, subtree: true });
      });
      await page.goto(`${cluster.endpoints[0]}/console`);
      const timeOf = (name: string): Promise<number> =>
        waitUntil(name, () =>
          page.evaluate((entry) => performance.getEntriesByName(entry)[0]?.startTime ?? null, name),
        );
      paints.push(Math.round(await timeOf('first-contentful-paint')));
      ladders.push(Math.round(await timeOf('ladder')));
      await page.close();
    }
    console.log(`first paint after ${paints} ms, the ladder after ${ladders} ms`);
    expect(median(ladders)).toBeLessThan(1000 * (await slowness()));
  });

  it('shows the new leader within a second after the one that served it is killed', async () => {
    const times: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const page = await openAtLeader();
      const old = await cluster.leader();
      const rungs = await recordRungs(page);
      const killedAt = Date.now();
      await old.process.end('SIGKILL');
      const { name } = await cluster.leader();
      await onRung(page, 'leader', name).waitFor();
      times.push(((await rungs())[`${name} leader`] as number) - killedAt);
      await page.close();
      old.process.start();
    }
    console.log(`the new leader is shown ${times} ms after the kill`);
    expect(median(times)).toBeLessThan(1000 * (await slowness()));
  });

  it.skipIf(process.platform !== 'linux')(`costs the leader little, also with ${PAGES} pages`, async () => {
    await (await openAtLeader()).close();
    const leader = await cluster.leader();
    // A process that has just started still compiles.
    await processorShare(leader.process.pid);
    const alone = await processorShare(leader.process.pid);
    const pages: Page[] = [];
    while (pages.length < PAGES) pages.push(await openAtLeader());
    const watched = await processorShare(leader.process.pid);
    await Promise.all(pages.map((page) => page.close()));
    console.log(`the leader uses ${alone} % of a core without a page, and ${watched} % with ${PAGES}`);
    expect(await cluster.leader()).toBe(leader);
    expect(watched - alone).toBeLessThan(5);
  });
});
