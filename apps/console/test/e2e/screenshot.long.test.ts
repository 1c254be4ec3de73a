// Takes the screenshot of the README and the manual. `npm run screenshot` writes it to docs/images/console.png.
import { lacks } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { Browser } from './browser.js';
import { clientOf, condition, onRung, startStandby, startZoned } from './zoned-cluster.js';

const WIDTH = 1280;
const MARGIN = 24;
const KEYS = 48;

it.skipIf(lacks('chromium'))(
  'the screenshot shows a lost voter, the learner and the standby',
  { timeout: 400_000 },
  async () => {
    const cluster = await startZoned();
    onTestFinished(() => cluster.stop());
    const browser = await Browser.start();
    onTestFinished(() => browser.stop());
    await using client = clientOf(cluster);
    for (let n = 0; n < KEYS; n += 1) await client.put(`services/${n}`, 'x'.repeat(2000), { retry: 'at-least-once' });

    const leader = await cluster.leader();
    const [lost, zone] = leader.name === 'n3' ? ['n2', 'b'] : ['n3', 'c'];
    const learner = await cluster.prepareMachine('n4', [`--zone=${zone}`]);
    await client.ladder.add({ peerUrls: [learner.peerUrl], role: 'learner', promote: 'failover', zone });
    learner.process.start();
    await startStandby(cluster, 'n5', '--zone=a');

    const page = await browser.open(`${leader.clientUrl}/console`);
    await onRung(page, 'learner', 'n4').getByText('in sync').waitFor();
    await onRung(page, 'standby', 'n5').getByText('ready').waitFor();
    await condition(page, 'survives 1 failure').waitFor();
    await cluster.member(lost).process.end('SIGKILL');
    await onRung(page, 'lost', lost)
      .getByText(/unreachable for ([3-9]|\d\d)/)
      .waitFor();
    await page.getByRole('list', { name: 'Next steps' }).waitFor();

    // The standby is on the lowest rung.
    const bottom = await onRung(page, 'standby', 'n5').evaluate((machine) => machine.getBoundingClientRect().bottom);
    await page.setViewportSize({ width: WIDTH, height: Math.ceil(bottom) + MARGIN });
    const path = process.env['CONSOLE_PICTURE'];
    const picture = await page.screenshot({ caret: 'initial', ...(path === undefined ? {} : { path }) });
    expect(picture.length).toBeLessThan(250_000);
  },
);
