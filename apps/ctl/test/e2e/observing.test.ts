import { TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Captured, type CaptureOptions, capture } from '../capture.js';

let cluster: TestCluster;

const ctl = (line: string, options?: CaptureOptions): Promise<Captured> =>
  capture([`--endpoints=${cluster.endpoints}`, '--command-timeout=60s', ...line.split(' ')], options);

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1, flags: ['--zone=west'] });
  await ctl('member add l2 --learner --peer-urls=http://127.0.0.1:1');
});
afterAll(() => cluster?.stop());

it('no preview changes anything, and one that would be refused says why', async () => {
  const { members } = JSON.parse((await ctl('member list -w json')).stdout) as {
    members: { ID: number; name?: string }[];
  };
  const learner = members.find(({ name }) => name === undefined)?.ID.toString(16);
  const everything = async () =>
    Promise.all(['member list', 'policy get', 'events --kind=command'].map((line) => ctl(line)));
  const before = await everything();
  const previews: Record<string, string> = {
    'member add n3 --reader --peer-urls=http://127.0.0.1:2': 'n3 is added as a reader',
    [`member remove ${learner}`]: 'is removed',
    [`member update ${learner} --peer-urls=http://127.0.0.1:3`]: 'is reached at http://127.0.0.1:3',
    [`drain ${learner}`]: 'is drained',
    'drain n1 --cancel': 'n1 stays',
    'member replace n1 n3 --peer-urls=http://127.0.0.1:2': 'to replace n1',
    'move-leader n1': 'n1 leads already',
    'policy set activeSize=3': 'the policy becomes activeSize=3',
    pause: 'the automation is paused',
    resume: 'the automation resumes',
  };
  for (const [line, step] of Object.entries(previews)) {
    expect([line, await ctl(`${line} --dry-run`)]).toEqual([
      line,
      {
        code: 0,
        stderr: expect.stringMatching(line.startsWith('policy') ? /^Warning: .*1 of 3/ : /^$/),
        stdout: expect.stringContaining(step),
      },
    ]);
  }
  const refusals: Record<string, string> = {
    'member demote n1': 'n1 is the only voter',
    [`member promote ${learner}`]: 'has not started',
    'leave n1': 'nobody can take its place',
    'standby approve n1': 'n1 is a member, not a standby',
    'policy set activeSize=99': 'activeSize',
  };
  for (const [line, reason] of Object.entries(refusals)) {
    expect([line, await ctl(`${line} --dry-run`)]).toEqual([
      line,
      { code: 1, stdout: '', stderr: expect.stringContaining(reason) },
    ]);
  }
  expect(await everything()).toEqual(before);
});

it('plan plays a failure forward, and names what there is if a machine is unknown', async () => {
  expect((await ctl('plan --fail-zone west')).stdout).toMatch(/The quorum is lost.*0s +0 of 1 +NO QUORUM +n1 fails/s);
  expect(JSON.parse((await ctl('plan --fail n1 -w json')).stdout)).toMatchObject({ loses_quorum: true });
  expect(await ctl('plan --fail n7')).toMatchObject({ code: 1, stderr: expect.stringMatching(/"n7"; there are .*n1/) });
});

it('events are followed, filtered, and printed as text whatever they contain', async () => {
  const interrupt = new AbortController();
  let printed = '';
  const following = ctl('events --follow --limit=1 --kind=command', {
    interrupted: interrupt.signal,
    onStdout: (text) => {
      printed = text;
    },
  });
  await waitUntil('the last command', () => printed.includes('member add'));
  await ctl('member add r3 --reader --peer-urls=http://127.0.0.1:2 --zone=a\n\x1b[2Jb');
  await waitUntil('the new command', () => printed.includes('--reader'));
  interrupt.abort();
  const { code, stdout } = await following;
  expect([code, stdout.split('\n').map((line) => line.replace(/^\S+Z +/, ''))]).toEqual([
    0,
    [
      'command   member add --peer-urls=http://127.0.0.1:1 --learner (at n1)',
      'command   member add --peer-urls=http://127.0.0.1:2 --reader --zone=a\\n\\x1b[2Jb (at n1)',
      '',
    ],
  ]);
  expect(JSON.parse((await ctl('events --kind=election -w json')).stdout)).toMatchObject({ sequence: 1, member: 'n1' });
  expect(await ctl('events --since=0')).toEqual({ code: 0, stdout: '', stderr: '' });
  for (const flag of ['--kind=gossip', '--since=soon', '--limit=-1'])
    expect((await ctl(`events ${flag}`)).code).toBe(128);
});

it("the status has the last events, and each member's release and disk", async () => {
  // The first report of a slow disk has no figures.
  const screen = await waitUntil('the disk', async () =>
    /RECENT.*RESOURCES.*GiB +[\d.]+ [MGT]iB/s.exec((await ctl('status')).stdout),
  );
  expect(screen[0]).toMatch(/ago: member add .*\n +n1 +\d+\.\d+\.\d+ +\d+[sm] +\d+ B of 2 GiB/s);
});

it('an alarm is the same problem in the status, the metrics and the health check', async () => {
  const { clientUrl } = cluster.member('n1');
  const get = async (path: string) => (await fetch(`${clientUrl}${path}`)).text();
  const status = async () => JSON.parse((await ctl('status -w json')).stdout);
  const body = JSON.stringify({ action: 'ACTIVATE', alarm: 'NOSPACE', memberID: (await status()).leader });
  await fetch(`${clientUrl}/v3/maintenance/alarm`, { method: 'POST', body });
  expect((await status()).problems.items[0]).toMatchObject({ code: 'NOSPACE', severity: 'critical', machine: 'n1' });
  expect(await get('/metrics')).toContain('understudy_problems{code="NOSPACE",severity="critical"} 1');
  expect(await get('/health')).toContain('ALARM NOSPACE');
});
