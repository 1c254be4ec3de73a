import { readFileSync } from 'node:fs';
import { TestCluster } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';

it('the lines of the README print what it says', { timeout: 180_000 }, async () => {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const session = /```console\n([^`]*)```/.exec(readme)?.[1] as string;
  const cluster = await TestCluster.start({ voters: 1 });
  onTestFinished(() => cluster.stop());
  const env = { UNDERSTUDYCTL_ENDPOINTS: cluster.endpoints.join(',') };
  let actual = '';
  for (const [line, words] of session.matchAll(/^\$ ctl (.*)\n/gm)) {
    const { stdout, stderr } = await capture((words as string).split(' '), { env });
    actual += `${line}${stdout}${stderr}`;
  }
  expect(actual).toBe(session);
});
