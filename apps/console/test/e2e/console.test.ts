// One page through the life of one cluster: it is served by the leader, which dies; a standby climbs; the quorum is lost.
import { lacks, type TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Browser, findingsOf } from './browser.js';
import { condition, headline, onRung, QUICK_POLICY, recordRungs, startStandby, startZoned } from './zoned-cluster.js';

const MAX_COMPRESSED_BYTES = 150_000;

describe.skipIf(lacks('chromium'))('the console in Chromium', () => {
  let cluster: TestCluster;
  let browser: Browser;
  let first: TestMember;
  let page: Page;

  beforeAll(async () => {
    [cluster, browser] = await Promise.all([startZoned(QUICK_POLICY), Browser.start()]);
    first = await cluster.leader();
    await startStandby(cluster, 'n4', '--zone=a');
    page = await browser.open(`${first.clientUrl}/console`);
  });

  afterAll(() => Promise.all([browser.stop(), cluster.stop()]));

  it('shows the failure tolerance, and each machine on its rung', async () => {
    await condition(page, 'survives 1 failure').waitFor();
    await onRung(page, 'standby', 'n4').getByText('ready').waitFor();
    await onRung(page, 'leader').waitFor();
    await onRung(page, 'voter').nth(1).waitFor();
    expect(await findingsOf(page)).toEqual([]);
  });

  it('shows the timings of the members, and the heaviest clients', async () => {
    await fetch(`${first.clientUrl}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ=="}' });
    const rows = (name: string) => page.getByRole('table', { name }).getByRole('row');
    await rows('Heaviest clients').filter({ hasText: '127.0.0.1:' }).first().waitFor();
    await rows('Members')
      .filter({ hasText: /([\d.]+ m?s){4}$/ })
      .nth(2)
      .waitFor();
  });

  it('loads at most 150 kB, all from its own machine', async () => {
    const loaded = await page.evaluate(() =>
      (performance.getEntries() as PerformanceResourceTiming[])
        .filter(({ entryType }) => entryType === 'navigation' || entryType === 'resource')
        .map(({ name, encodedBodySize }) => ({ origin: new URL(name).origin, encodedBodySize })),
    );
    expect(new Set(loaded.map(({ origin }) => origin))).toEqual(new Set([first.clientUrl]));
    const bytes = loaded.reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0);
    expect(bytes).toBeGreaterThan(MAX_COMPRESSED_BYTES / 3);
    expect(bytes).toBeLessThanOrEqual(MAX_COMPRESSED_BYTES);
  });

  it('goes on if the leader that served it is killed, and shows a standby climb to its place', async () => {
    const rungs = await recordRungs(page);
    await first.process.end('SIGKILL');
    await onRung(page, 'lost', first.name).waitFor();
    await onRung(page, 'voter', 'n4').waitFor();
    await onRung(page, 'leader', (await cluster.leader()).name).waitFor();
    await condition(page, 'survives 1 failure').waitFor();
    const times = await rungs();
    expect(times['n4 learner']).toBeLessThan(times['n4 voter'] as number);
    await page.getByRole('region', { name: 'Recent events' }).getByText('n4').first().waitFor();
  });

  it('says what to do if the quorum is lost, and forbids commands with the reason', async () => {
    const [, ...others] = cluster.members.filter(({ process }) => process.running);
    await Promise.all(others.map(({ process }) => process.end('SIGKILL')));
    await condition(page, 'The quorum is lost').waitFor();
    await page.getByText('ctl recover').waitFor();
    expect(await onRung(page, 'leader').count()).toBe(0);
    await page.getByRole('button', { name: 'Add member' }).press('Enter');
    await page.getByText('This needs a cluster with a leader.').waitFor();
    expect(await findingsOf(page)).toEqual([]);
  });

  it('says that its picture is old if no machine is left', async () => {
    await Promise.all(cluster.members.map(({ process }) => process.running && process.end('SIGKILL')));
    await condition(page, 'No machine answers this page').waitFor();
    expect(await page.locator('.ladder').evaluate((ladder) => getComputedStyle(ladder).filter)).toBe('grayscale(1)');
    expect(await headline(page, 'What happens next').count()).toBe(0);
  });

  it('says what to do if it is opened at a machine that reaches no member', async () => {
    const { clientUrl } = await startStandby(cluster, 'n5');
    await waitUntil('its page', async () => (await fetch(`${clientUrl}/console`)).ok);
    await page.goto(`${clientUrl}/console`);
    await headline(page, 'No member answers').waitFor();
    expect(await page.getByText('with the same data directories').count()).toBe(1);
  });
});
