// What an operator reads between `member add` and the machine's first start.
import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { type Captured, type CaptureOptions, capture } from '../capture.js';

let cluster: TestCluster;

const ctl = (line: string, options?: CaptureOptions): Promise<Captured> =>
  capture([`--endpoints=${cluster.member('n1').clientUrl}`, '--command-timeout=60s', ...line.split(' ')], options);

const status = async (): Promise<string> => (await ctl('status')).stdout.replace(/\s+/g, ' ');

async function add(words: string, port = 1): Promise<{ id: string; warnings: string }> {
  const { stdout, stderr } = await ctl(`member add ${words} --peer-urls=http://127.0.0.1:${port}`);
  const id = /^Member (\w+) added/.exec(stdout)?.[1] ?? expect.unreachable(stderr);
  onTestFinished(async () => void (await ctl(`member remove ${id}`)));
  return { id, warnings: stderr };
}

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1 });
});
afterAll(() => cluster?.stop());

it('the status says how to start a learner, and is degraded only after learnerStall, also while paused', async () => {
  expect((await add('n2 --learner')).warnings).toMatch(/^Outcome: n1 votes.*\n$/);
  await waitUntil('a dial has failed', async () =>
    (await ctl('cluster status -w json')).stdout.includes('ECONNREFUSED'),
  );
  const screen = await status();
  expect(screen).toMatch(/Healthy.*n2 was added.*environment.*"ctl member promote n2"/);
  expect(screen).not.toMatch(/network|reached/);
  await ctl('policy set paused=true learnerStall=1s');
  onTestFinished(async () => void (await ctl('policy set paused=default learnerStall=default')));
  await expect.poll(status, { timeout: 30_000 }).toMatch(/Degraded.*ECONNREFUSED.*"ctl member remove n2"/);
});

it('a taken name gets a warning, and commands then need an id', async () => {
  const { id, warnings } = await add('n1 --learner');
  expect(warnings).toContain('the name "n1" is already taken by member');
  for (const line of ['member promote n1', 'member remove n1', 'drain n1', 'member promote n1 --dry-run']) {
    expect((await ctl(line)).stderr).toMatch(new RegExp(`give the id: .*${id}`));
  }
  expect(await status()).toContain(`member promote ${id}`);
});

it('a member that has not started takes its name too', async () => {
  const { id } = await add('n2 --learner');
  expect((await add('n2 --reader', 2)).warnings).toContain(`taken by member ${id}`);
});

it('member add and the status name the command that raises a size, only if that was set', async () => {
  expect((await add('n2')).warnings).toMatch(/^Outcome: n1 votes.*\n.*waits for a second learner.*\n$/);
  await ctl('policy set activeSize=1');
  const advice = /n3 will wait as a learner.*"ctl policy set activeSize=3"\./;
  expect((await add('n3', 2)).warnings).toMatch(advice);
  expect(await status()).toMatch(advice);
});

it.each([
  ['member remove n1', 'n1 is the only voter; first add'],
  ['member add n2 http://127.0.0.1:1', '--peer-urls=http://127.0.0.1:1'],
  ['member add n2 127.0.0.1:1 --dry-run', '--peer-urls=http://127.0.0.1:1'],
  ['member update n1 http://127.0.0.1:1', '--peer-urls=http://127.0.0.1:1'],
  ['member replace n1 n2 http://127.0.0.1:1', '--peer-urls=http://127.0.0.1:1'],
  ['member replace n1 host:1', 'no standby is named "host:1"'],
])('"%s" is refused with "%s"', async (line, reason) => {
  expect((await ctl(line)).stderr).toContain(reason);
});

it('a terminal gets the measurements on request', async () => {
  expect((await ctl('status', { columns: 80 })).stdout).not.toContain('RESOURCES');
  expect((await ctl('status --all', { columns: 80 })).stdout).toContain('RESOURCES');
});
