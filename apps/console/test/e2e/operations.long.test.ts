// What the first view says of backups and of a migration from etcd, and the commands that take a voter out.
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacks, ServerProcess, TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Browser, inspect } from './browser.js';
import { CTL_BIN } from './commands.js';
import { clientOf, onRung, QUICK_POLICY, startStandby, startZoned } from './zoned-cluster.js';

describe.skipIf(lacks('chromium'))('operations in the console', { timeout: 300_000 }, () => {
  let browser: Browser;

  async function openAt(starting: Promise<TestCluster>) {
    const cluster = await starting;
    onTestFinished(() => cluster.stop());
    const page = await browser.open(`${cluster.endpoints[0]}/console`);
    onTestFinished(() => page.close());
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    return { cluster, page, press };
  }

  beforeAll(async () => {
    browser = await Browser.start();
  });

  afterAll(() => browser.stop());

  it('makes a backup, and says if backups fail', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'console-backups-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const place = await mkdtemp(join(folder, 'place-'));
    const flags = [`--backup-url=file://${place}`, '--backup-interval=1s'];
    const { cluster, page, press } = await openAt(TestCluster.start({ voters: 1, flags }));
    await page.getByRole('region', { name: 'Backups' }).getByText(/ ago$/).waitFor();
    await press('Back up now');
    await press('Upload a full backup');
    await page.getByText('The backup is uploaded and checked.').waitFor();
    await rename(place, join(folder, 'away'));
    await writeFile(place, 'a file in place of the folder');
    await using client = clientOf(cluster);
    await client.put('key', 'value');
    await page.getByRole('region', { name: 'Problems' }).getByText('Backups are failing').waitFor();
    await inspect(page, 'backups');
  });

  it.skipIf(lacks('etcd'))('follows a migration from etcd', async () => {
    const etcd = await TestCluster.start({ kind: 'etcd', voters: 1 });
    onTestFinished(() => etcd.stop());
    const { cluster, page } = await openAt(TestCluster.start({ voters: 1 }));
    const card = page.getByRole('region', { name: 'Migration from etcd' });
    await onRung(page, 'leader').waitFor();
    expect(await card.count()).toBe(0);
    const ctl = new ServerProcess(process.execPath, [
      CTL_BIN,
      'migrate',
      `--endpoints=${cluster.endpoints}`,
      `--from=${etcd.endpoints}`,
    ]);
    ctl.start();
    onTestFinished(() => ctl.stop());
    await card.locator('[aria-current=step]', { hasText: 'following' }).waitFor();
    await card.getByText('Clients are refused').waitFor();
    await inspect(page, 'move');
  });

  it('drains, replaces and lets leave, each time with a standby as the successor', async () => {
    const { cluster, page, press } = await openAt(startZoned(`${QUICK_POLICY} maxAutoRemovals=9`));
    await using client = clientOf(cluster);
    for (const [name, verb, action, successor] of [
      ['n2', 'Drain', 'Take n2 out when it is safe', 'n4'],
      ['n3', 'Replace', 'Replace n3 by a spare machine', 'n5'],
      ['n4', 'Leave', 'Have n4 hand over and stop', 'n6'],
    ] as const) {
      await startStandby(cluster, successor);
      await onRung(page, 'standby', successor).getByText('ready').waitFor();
      await press(`Details and commands of ${name}`);
      await press(verb);
      await page.getByRole('list', { name: 'Preview' }).getByText(successor).first().waitFor();
      await press(action);
      await page
        .getByRole('table', { name: 'Members' })
        .getByText(name, { exact: true })
        .waitFor({ state: 'detached' });
      await onRung(page, 'voter', successor)
        .or(onRung(page, 'leader', successor))
        .waitFor();
    }
    expect((await client.ladder.status()).members.map(({ name }) => name).sort()).toEqual(['n1', 'n5', 'n6']);

    await onRung(page, 'standby', 'n2').getByText('drained').waitFor();
    await press('Details and commands of n2');
    await press('Use again');
    await press('Add a spare');
    await onRung(page, 'learner', 'n2').getByText('in sync').waitFor();
  });
});
