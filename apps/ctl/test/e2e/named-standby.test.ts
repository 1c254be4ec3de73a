// Commands that get the name of a standby, against real servers.
import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Captured, capture } from '../capture.js';

let cluster: TestCluster;

const run = (words: string): Promise<Captured> =>
  capture(['--endpoints', cluster.member('n1').clientUrl, '--command-timeout=20s', ...words.split(' ')]);

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1 });
  const standbys = { s1: [], s2: [], proxy: ['--role=standby-only'] };
  for (const [name, flags] of Object.entries(standbys)) {
    const { process } = await cluster.prepareMachine(name, [`--join=${cluster.member('n1').peerUrl}`, ...flags]);
    process.start();
    await waitUntil(`${name} is registered`, async () => (await run('standby list')).stdout.includes(name));
  }
}, 180_000);

afterAll(() => cluster?.stop());

it.each([
  ['member promote s1', /is a standby, not a member.*ctl member replace VOTER s1/],
  ['leave s1', /is a standby.*just stop it/],
  ['member replace n1 s9', /no standby is named "s9"/],
  ['member replace n1 n1', /"n1" is a voter already/],
  ['member replace n1 proxy', /cannot vote.*standby-only/],
])('"%s" is refused with the reason', async (words, reason) => {
  expect((await run(words)).stderr).toMatch(reason);
});

it('the status says how to use the standbys', async () => {
  await expect
    .poll(async () => (await run('status')).stdout, { timeout: 60_000 })
    .toMatch(/eligible standbys wait.*"ctl policy set activeSize=3"/s);
});

it('"policy get" shows that the leader recorded the size', async () => {
  expect((await run('policy get activeSize')).stdout).toBe('activeSize=1 (default auto), recorded by the leader\n');
});

it("member add warns of a standby's name at another address", async () => {
  expect((await run('member add s1 --reader --peer-urls=http://127.0.0.1:1')).stderr).toContain('taken by the standby');
  expect((await run('member remove s1 --dry-run')).code).toBe(0);
  expect((await run('member remove s1')).code).toBe(0);
});

it('the status corrects a mistyped peer URL of a machine that runs', async () => {
  const { process } = await cluster.prepareMachine('typo', [`--join=${cluster.member('n1').peerUrl}`]);
  await run('member add typo --learner --peer-urls=http://127.0.0.1:2');
  process.start();
  const status = async () => (await run('status')).stdout;
  const [, remedy = ''] = await waitUntil('it has a remedy', async () =>
    /"ctl (member update .*?)"/.exec(await status()),
  );
  expect((await run(remedy)).code).toBe(0);
  await waitUntil('it has the data', async () => /typo +learner +in sync/.test(await status()));
  await run('member remove typo');
  await process.stop();
});

it('member replace takes the named standby, in a preview too', { timeout: 180_000 }, async () => {
  for (const name of ['s1', 's2']) {
    const { stdout } = await run(`member replace n1 ${name} --dry-run`);
    expect(stdout).toMatch(new RegExp(`promote ${name}`, 'i'));
  }
  expect(await run('member replace n1 s2')).toMatchObject({
    code: 0,
    stdout: expect.not.stringContaining('UNDERSTUDY_'),
  });
  const endpoint = cluster.member('s2').clientUrl;
  await waitUntil('s2 is the only voter', async () =>
    /^\w+, started, s2, .*false\n$/.test((await capture(['--endpoints', endpoint, 'member', 'list'])).stdout),
  );
});
