// What an operator does in the views of the cluster, and how each state looks.
import type { Client } from '@understudy/client';
import { AlarmAction, AlarmType, MaintenanceService } from '@understudy/protocol';
import { freePorts, lacks, type TestCluster, waitUntil } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Browser, inspect, logIn } from './browser.js';
import { runCommandOf } from './commands.js';
import { clientOf, condition, headline, onRung, startStandby, startZoned } from './zoned-cluster.js';

/** The name of a machine may have no `=`. */
const MARKUP = '<img><script>alert(1)</script>';

describe.skipIf(lacks('chromium'))('the views of the cluster', { timeout: 300_000 }, () => {
  let cluster: TestCluster;
  let client: Client;
  let browser: Browser;
  let page: Page;

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const memberNamed = async (name: string) => (await client.ladder.status()).members.find((each) => each.name === name);
  const followers = async (): Promise<string[]> =>
    (await client.ladder.status()).members.filter((m) => m.role === 'voter' && !m.isLeader).map(({ name }) => name);

  async function openCommand(name: string, verb: string): Promise<void> {
    await button(`Details and commands of ${name}`).click();
    await button(verb).click();
  }

  /** The click waits until the preview has allowed it. */
  async function confirm(action: string): Promise<void> {
    await button(action).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  }

  async function tabTo(name: RegExp): Promise<void> {
    for (let presses = 0; presses < 100; presses += 1) {
      await page.keyboard.press('Tab');
      const focused = await page.evaluate(
        () => document.activeElement?.ariaLabel ?? document.activeElement?.textContent,
      );
      if (name.test(focused ?? '')) return;
    }
    throw new Error(`the keyboard does not reach ${name}`);
  }

  beforeAll(async () => {
    const policy = '--policy=stabilizationTime=1s standbySyncInterval=500ms';
    [cluster, browser] = await Promise.all([startZoned(policy, '--bcrypt-cost=4'), Browser.start()]);
    client = clientOf(cluster, 'secret');
    await startStandby(cluster, 'n4', '--zone=a');
    page = await browser.open(`${cluster.member('n1').clientUrl}/console`);
    await onRung(page, 'standby', 'n4').waitFor();
  });

  afterAll(() => Promise.all([client.close(), browser.stop(), cluster.stop()]));

  it('draws the load', async () => {
    const chart = page.getByRole('img', { name: /^Throughput in the last .*: at most [1-9]/ });
    await waitUntil('writes in the chart', async () => {
      await client.put('key', 'value');
      return chart.isVisible();
    });
    await inspect(page, 'cluster');
  });

  it('plays forward what happens if a machine fails, and changes nothing', async () => {
    const [name] = await followers();
    await onRung(page, 'voter', name).getByRole('button', { pressed: false }).first().click();
    await page.getByRole('list', { name: 'Steps of the what-if' }).getByText('no failure tolerance').first().waitFor();
    await button('Play').click();
    await onRung(page, 'voter', 'n4').waitFor();
    await page.getByText('Simulation').waitFor();
    await inspect(page, 'what-if');
    expect(await memberNamed('n4')).toBeUndefined();
    await button('Clear').click();
    await onRung(page, 'standby', 'n4').waitFor();
  });

  it('names the leader, and shows the result of a what-if, on the screen of a phone', async () => {
    const desktop = page.viewportSize() ?? expect.fail();
    onTestFinished(() => page.setViewportSize(desktop));
    await page.setViewportSize({ width: 360, height: 640 });
    const isOnScreen = (text: string) =>
      page
        .getByText(text)
        .first()
        .evaluate((element) => element.getBoundingClientRect().bottom <= innerHeight);
    await page.evaluate(() => scrollTo(0, 0));
    expect(await isOnScreen(`leader ${(await cluster.leader()).name}`)).toBe(true);
    await onRung(page, 'leader').evaluate((tile) => tile.scrollIntoView({ block: 'center' }));
    await onRung(page, 'leader').getByRole('button').first().click();
    expect(await isOnScreen('The failure tolerance falls')).toBe(true);
    await button('Clear').click();
  });

  it('says that two failed zones cost the quorum', async () => {
    await button('Zone b').click();
    await button('Zone c').click();
    await page
      .getByRole('list', { name: 'Steps of the what-if' })
      .getByText('no quorum', { exact: true })
      .first()
      .waitFor();
    await button('Clear').click();
  });

  it('moves the leadership by keyboard alone, and leaves the focus on the machine', async () => {
    const [name] = await followers();
    await tabTo(new RegExp(`^Details and commands of ${name}$`));
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').getByText('Size on disk').waitFor();
    await inspect(page, 'machine');
    await tabTo(/^Make leader$/);
    await page.keyboard.press('Enter');
    await page.getByText('What will happen').waitFor();
    await tabTo(new RegExp(`^Make ${name} the leader$`));
    await page.keyboard.press('Enter');
    await onRung(page, 'leader', name).locator(':focus').waitFor();
  });

  it('previews a policy, refuses a wrong one, and sets a good one', async () => {
    await page.getByRole('link', { name: 'Policy' }).click();
    await page.getByLabel('failoverAfter', { exact: true }).fill('soon');
    await button('Preview').click();
    await page.getByRole('alert').getByText('failoverAfter').waitFor();
    expect(await button('Set failoverAfter to soon').isDisabled()).toBe(true);
    await page.keyboard.press('Escape');
    await page.getByLabel('failoverAfter', { exact: true }).fill('20s');
    await inspect(page, 'policy');
    for (const name of ['Events', 'Policy']) await page.getByRole('link', { name }).click();
    await button('Preview').click();
    await confirm('Set failoverAfter to 20s');
    expect((await client.ladder.policy()).settings).toContainEqual(
      expect.objectContaining({ name: 'failoverAfter', value: '20s' }),
    );
    await page.getByLabel('failoverAfter', { exact: true }).fill('20s');
    await button('Preview').click();
    await confirm('Set failoverAfter to 20s');
    await page.getByRole('link', { name: 'Cluster' }).click();
  });

  it('pauses and resumes the automation', async () => {
    await button('Pause automation').click();
    await confirm('Stop all automatic changes');
    expect((await client.ladder.status()).paused).toBe(true);
    await button('Resume automation').click();
    await confirm('Allow automatic changes again');
    expect((await client.ladder.status()).paused).toBe(false);
  });

  it('adds a learner, corrects its address, promotes, demotes and removes it', async () => {
    const machine = await cluster.prepareMachine('n5');
    await button('Add member').click();
    await page.getByLabel('Name').fill('misspelt');
    await page.getByLabel('Peer URL').fill(`http://127.0.0.1:${await freePorts(1)}`);
    await page.getByRole('dialog').getByRole('combobox').selectOption('learner');
    await page.getByText('What will happen').waitFor();
    await inspect(page, 'add');
    await confirm('Add a learner');
    await onRung(page, 'learner').getByText('not started').waitFor();
    await onRung(page, 'learner')
      .getByRole('button', { name: /^Details/ })
      .click();
    await button('Change address').click();
    await page.getByLabel('Peer URL').fill(machine.peerUrl);
    await page.getByRole('button', { name: /^Reach .* at this address$/ }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await button('Details and commands of misspelt').click();
    machine.process.start();
    await page.getByRole('dialog', { name: 'n5' }).getByText('in sync').waitFor();
    await button('Close').click();
    await openCommand('n5', 'Promote');
    await confirm('Give n5 a vote');
    expect((await memberNamed('n5'))?.role).toBe('voter');
    await onRung(page, 'voter', 'n5').waitFor();
    await openCommand('n5', 'Demote');
    await confirm('Take the vote from n5');
    await onRung(page, 'learner', 'n5').waitFor();
    await openCommand('n5', 'Remove');
    await confirm('Remove n5 from the cluster now');
    expect(await memberNamed('n5')).toBeUndefined();
  });

  it('shows the command that starts a member, whatever its name, also after a reload', async () => {
    const name = `-it's $(echo a) "name"`;
    const [peerUrl = '', clientUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    await button('Add member').click();
    await page.getByLabel('Name').fill(name);
    await page.getByLabel('Peer URL').fill(peerUrl);
    await page.getByRole('textbox', { name: 'Zone' }).fill('b');
    await page.getByRole('dialog').getByRole('combobox').selectOption('spare');
    await confirm('Add a spare');
    await page.reload();
    await page.locator('pre', { hasText: '--bcrypt-cost=4' }).waitFor();
    await inspect(page, 'start');
    const server = await runCommandOf(page, name, cluster.directory, [
      `--listen-client-urls=${clientUrl}`,
      '--data-dir=spare',
    ]);
    onTestFinished(() => server.stop());
    await onRung(page, 'learner', name).getByText('in sync').waitFor();
    const member = await memberNamed(name);
    expect(member).toMatchObject({ started: true, zone: 'b', promotionTriggers: ['size', 'failover'] });
    await client.cluster.memberRemove(member?.id ?? 0);
  });

  it('opens no dialog by itself when a standby returns', async () => {
    const { process } = cluster.member('n4');
    await button('Details and commands of n4').click();
    await process.stop();
    const { standbys } = await client.ladder.standbyList();
    const registration = standbys.find(({ name }) => name === 'n4')?.registration ?? '';
    await waitUntil('the removal', () => client.ladder.standbyRemove(registration));
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    process.start();
    await onRung(page, 'standby', 'n4').getByText('ready').waitFor();
    expect(await page.getByRole('dialog').count()).toBe(0);
  });

  it('shows an alarm with what to do, and clears it', async () => {
    const { leader: memberId } = await client.ladder.status();
    await client.call(MaintenanceService.methods.alarm, {
      action: AlarmAction.ACTIVATE,
      memberId,
      alarm: AlarmType.NOSPACE,
    });
    await page.getByRole('region', { name: 'Problems' }).getByText('ctl alarm disarm').waitFor();
    await inspect(page, 'alarm');
    await button('Clear NOSPACE').click();
    await confirm('Clear it and accept writes');
    expect((await client.maintenance.alarms()).alarms).toEqual([]);
  });

  it('says what happens next if a voter is silent, and does not give a command that would be refused', async () => {
    const [silent = '', other = ''] = (await followers()).sort().reverse();
    cluster.member(silent).process.signal('SIGSTOP');
    try {
      await client.ladder.setPolicy({ failoverAfter: '10m' });
      await onRung(page, 'lost', silent).waitFor();
      await condition(page, 'failure stops writes').waitFor();
      await page.getByRole('list', { name: 'Next steps' }).getByText('n4').first().waitFor();
      await inspect(page, 'degraded');
      await openCommand(other, 'Remove');
      await page.getByText('The leader would refuse this').waitFor();
      expect(await button(`Remove ${other} from the cluster now`).isDisabled()).toBe(true);
      await page.keyboard.press('Escape');
    } finally {
      cluster.member(silent).process.signal('SIGCONT');
    }
    await condition(page, 'survives 1 failure').waitFor();
  });

  it('asks for a login once users are on, and tells a user what it may not do', async () => {
    for (const name of ['root', MARKUP]) await client.auth.userAdd(name, { password: 'secret' });
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
    await page.getByLabel('User', { exact: true }).fill('root');
    await page.getByLabel('Password').press('Enter');
    await page.getByRole('alert').getByText('authentication failed').waitFor();
    await inspect(page, 'login');
    await logIn(page, MARKUP, 'secret');
    const reason = `This needs the role root, which ${MARKUP} does not have.`;
    await page.getByTitle(reason).first().press('Enter');
    await page.getByText(reason).waitFor();
    expect(await page.context().storageState({ indexedDB: true })).toEqual({ cookies: [], origins: [] });
    expect(await page.evaluate(() => sessionStorage.length)).toBe(0);
    await client.auth.userGrantRole(MARKUP, 'root');
    await button('Pause automation').click();
    await confirm('Stop all automatic changes');
  });

  it('lists who gave a command, as text', async () => {
    await page.getByRole('link', { name: 'All events' }).click();
    await page.getByText(`by ${MARKUP}`).waitFor();
    await inspect(page, 'events');
    await page.getByLabel('Search').fill('election');
    await page.locator('.events .badge', { hasText: 'election' }).first().waitFor();
    await page.getByLabel('Search').fill('');
    await page.getByRole('radio', { name: 'Elections' }).check();
    await page.getByText(`by ${MARKUP}`).waitFor({ state: 'detached' });
    await page.getByRole('link', { name: 'Cluster' }).click();
  });

  it('approves a standby whose name is markup', async () => {
    await startStandby(cluster, 'n6', `--name=${MARKUP}`, '--zone=c');
    await onRung(page, 'standby', MARKUP).getByText('needs approval').waitFor();
    await openCommand(MARKUP, 'Approve');
    await page.getByText('What will happen').waitFor();
    await inspect(page, 'approve');
    await confirm(`Trust ${MARKUP} with all data`);
    await onRung(page, 'standby', MARKUP).getByText('ready').waitFor();
    expect(await page.locator('img').count()).toBe(0);
  });

  it('lets a user log in without a quorum, and works again when it is back', async () => {
    await Promise.all(['n2', 'n3'].map((name) => cluster.member(name).process.end('SIGKILL')));
    await page.reload();
    await logIn(page, 'root', 'secret');
    await condition(page, 'The quorum is lost').waitFor();
    await inspect(page, 'no-quorum');
    cluster.member('n2').process.start();
    await button('Resume automation').click();
    await confirm('Allow automatic changes again');
    await button('Log out').click();
    await headline(page, 'Log in').waitFor();
  });
});
