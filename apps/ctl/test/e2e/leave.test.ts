// The command `leave` against real servers, with users on.
import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Captured, capture } from '../capture.js';

let cluster: TestCluster;

const at = (name: string, ...args: string[]): Promise<Captured> =>
  capture(['--endpoints', cluster.member(name).clientUrl, '--command-timeout=20s', '--user=root:secret', ...args]);

beforeAll(async () => {
  cluster = await TestCluster.start({ flags: ['--election-timeout=3000', '--bcrypt-cost=4'] });
  await waitUntil('the version is raised', async () => {
    const { code, stdout } = await at('n1', 'cluster', 'status', '-w=json');
    return code === 0 && !/not yet \d/.test(stdout);
  });
  for (const words of ['user add root:secret', 'user add alice:secret', 'user grant-role root root', 'auth enable']) {
    expect(await at('n1', ...words.split(' '))).toMatchObject({ code: 0 });
  }
}, 180_000);

afterAll(() => cluster?.stop());

describe('leave', { timeout: 180_000 }, () => {
  it.each([
    [[], /needs 1 argument/],
    [['n2', 'n3'], /needs 1 argument/],
    [['n2', '--wait=soon'], /--wait: "soon" is not a duration/],
    [['n2', '--wait=25h'], /from 1ms to 24h/],
    [['n9'], /no member has the name or id "n9"/],
    [['00000000000000aa'], /member not found/],
    [['n2', '--user=alice:secret'], /permission denied/],
  ])('refuses %j', async (words, error) => {
    const { code, stderr } = await at('n1', 'leave', ...words);
    expect(stderr).toMatch(error);
    expect(code).not.toBe(0);
  });

  it('says why it waits, and fails when its time is up', async () => {
    await at('n1', 'pause');
    const { code, stderr } = await at('n1', 'leave', 'n2', '--wait=500ms');
    expect(stderr).toMatch(/has not left in 500ms: automation is paused/);
    expect(code).toBe(1);
  });

  it('succeeds at the member that leaves, whose process ends; one whose time was up stays', async () => {
    await at('n1', 'resume');
    expect(await at('n3', 'leave', 'n3')).toMatchObject({ code: 0, stdout: expect.stringMatching(/has left\n$/) });
    expect(await cluster.member('n3').process.exited()).toMatchObject({ code: 0 });
    expect((await at('n1', 'member', 'list')).stdout.match(/n\d/g)?.sort()).toEqual(['n1', 'n2']);
  });
});
