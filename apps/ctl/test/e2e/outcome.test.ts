// What commands say about the voters afterwards, and the commands that the status advises, against real servers.
import { Client } from '@understudy/client';
import { TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { type Captured, capture } from '../capture.js';

const SOON = { timeout: 60_000 };
let cluster: TestCluster;

const run = (words: string): Promise<Captured> =>
  capture(['--endpoints', cluster.member('n1').clientUrl, '--command-timeout=20s', ...words.split(' ')]);
const screen = async (): Promise<string> => (await run('status')).stdout;
const status = async () => JSON.parse((await run('status -w json')).stdout);

async function commandOf(code: string): Promise<string | undefined> {
  const problems: { code: string; command?: { args: string[] } }[] = (await status()).problems.items ?? [];
  return problems.find((problem) => problem.code === code)?.command?.args.join(' ');
}

async function remedy(code: string): Promise<void> {
  await expect.poll(() => commandOf(code), SOON).toBeDefined();
  expect(await run(`${await commandOf(code)}`)).toMatchObject({ code: 0 });
  await expect.poll(() => commandOf(code), SOON).toBeUndefined();
}

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 3 });
  await run('policy set stabilizationTime=0s');
  await run('move-leader n1');
  (await cluster.prepareMachine('s1', [`--join=${cluster.member('n1').peerUrl}`])).process.start();
}, 180_000);

afterAll(() => cluster?.stop());

it('the status has the size, who chose it, and the headline for programs', async () => {
  await expect.poll(screen, SOON).toMatch(/activeSize is 3, recorded by the leader.*s1 +standby +ready/s);
  await expect.poll(status, SOON).toMatchObject({
    health: 'Healthy',
    wanted_voters: 3,
    _wanted_voters: { WantedVoters: 3 },
    size_chosen_by: 'leader',
  });
});

it('an added member counts before it starts, and an even number gets a warning', async () => {
  expect((await run('member add n8 --peer-urls=http://127.0.0.1:1')).stderr).toMatch(
    /n1, n2, n3 and n8 vote.*waits for n8 to start.*Warning: .* even.*"ctl policy set activeSize=3"/s,
  );
  expect((await run('member add n9 --peer-urls=http://127.0.0.1:2')).stderr).toMatch(
    /n3, n8 and n9 vote; the cluster survives 2 failures.\nThis waits for n8 and n9 to start.\n$/,
  );
  await run('member remove n9');
  await run('policy set learnerStall=1s');
  await remedy('never-started');
  expect((await run('policy set learnerStall=default')).stderr).toBe('');
});

it('a drain during a pause says that nothing happens yet, and its forecast comes true', async () => {
  await run('pause');
  expect(await run('drain n3')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Member \w+ is drained\n$/),
    stderr: expect.stringMatching(
      /^Outcome: Once the leader has finished, n1, n2 and s1 vote.*nothing yet.*"ctl resume"/s,
    ),
  });
  await remedy('paused');
  await expect.poll(screen, SOON).toMatch(/s1 +voter.*n3 +standby +drained/s);
});

it('a size without enough machines is accepted with a warning', async () => {
  expect((await run('policy set activeSize=5')).stderr).toMatch(/Warning: .*3 of 5. Start 2 more machines/);
  await remedy('under-size');
});

it('a drained machine returns as a spare, and an extra voter leaves the cluster healthy', async () => {
  await remedy('standby-drained');
  await expect.poll(async () => (await run('member promote n3')).stderr, SOON).toMatch(/Warning: .*4 instead of 3/);
  await expect.poll(screen, SOON).toMatch(/Healthy.*set by an operator.*more voters than activeSize/s);
  await remedy('over-size');
  await expect.poll(screen, SOON).toMatch(/3 of 3 voters.*n3 +standby +ready/s);
  expect(await screen()).not.toContain('may lack');
});

it('a forecast that hangs or fails does not fail the command', async () => {
  const client = new Client({ endpoints: [cluster.member('n1').clientUrl] });
  const whatIf = vi.spyOn(Object.getPrototypeOf(client.ladder), 'whatIf');
  await client.close();
  onTestFinished(() => whatIf.mockRestore());
  whatIf.mockReturnValueOnce(new Promise(() => undefined)).mockRejectedValue(new Error('lost'));
  expect(await run('policy set activeSize=3')).toEqual({
    code: 0,
    stdout: 'activeSize=3 (default auto)\n',
    stderr: expect.stringContaining('no forecast'),
  });
});

it('a standby is removed only after it has stopped', async () => {
  expect((await run('member remove n3')).stderr).toContain('"ctl standby remove n3"');
  for (const words of ['standby remove n3', 'standby remove n3 --dry-run'])
    expect(await run(words)).toMatchObject({ code: 1, stderr: expect.stringContaining('stop it first') });
  expect((await run('standby remove n2')).stderr).toContain('no standby has the name');
  await cluster.member('n3').process.stop();
  await remedy('standbys-unreachable');
});

it('the removal of the only endpoint still ends with its outcome', async () => {
  expect(await run('member remove n1')).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/n2 and s1 vote.*2 of 3.*tolerance falls from 1 to 0/s),
  });
});
