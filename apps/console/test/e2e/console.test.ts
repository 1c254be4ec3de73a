import { lacks, TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { Browser, inspect } from './browser.js';

describe.skipIf(lacks('chromium'))('the console in Chromium', () => {
  let cluster: TestCluster;
  let browser: Browser;

  beforeAll(async () => {
    [cluster, browser] = await Promise.all([TestCluster.start({ voters: 1 }), Browser.start()]);
  });

  afterAll(() => Promise.all([browser.stop(), cluster.stop()]));

  it('shows the leader', async () => {
    const page = await browser.open(`${cluster.member('n1').clientUrl}/console`);
    await page.getByText('leader').waitFor();
    await inspect(page, 'cluster');
  });
});
