// The command `ok-to-stop` against real servers.
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Captured, type CaptureOptions, capture } from '../capture.js';

/** The leader takes so long to miss a voter that stands still. */
const FLAGS = ['--election-timeout=10000', '--policy=failoverAfter=10m'];

let cluster: TestCluster;
let leader: TestMember;
let followers: TestMember[];

const ctl = (args: readonly string[], options?: CaptureOptions): Promise<Captured> =>
  capture([`--endpoints=${leader.clientUrl}`, '--command-timeout=20s', ...args], options);
const ask = (...args: string[]): Promise<Captured> => ctl(['ok-to-stop', ...args]);

async function begin(voters: number, flags = FLAGS): Promise<void> {
  cluster = await TestCluster.start({ voters, flags });
  leader = await cluster.leader();
  followers = cluster.members.filter((member) => member !== leader);
}

async function addMachine(name: string): Promise<void> {
  (await cluster.prepareMachine(name)).process.start();
  await waitUntil(`${name} is listed`, async () => (await ctl(['status'])).stdout.includes(`\n  ${name} `));
}

describe('with three voters and a standby', { timeout: 180_000 }, () => {
  beforeAll(async () => {
    await begin(3);
    await addMachine('n4');
  }, 180_000);
  afterAll(() => cluster?.stop());

  it.each([
    [[], 128, /needs the name or id of a machine/],
    [['n1', '--wait=soon'], 128, /--wait: "soon" is not a duration/],
    [['n9', '--wait=1h'], 1, /n9 may not stop: no machine has the name or id "n9"/],
    [['n1', 'n2', '--wait=1h'], 1, /n1, n2 may not stop: 1 of 3 voters would be left, and a write needs 2/],
  ])('refuses %j at once', async (words, code, error) => {
    expect(await ask(...words)).toEqual({ code, stdout: '', stderr: expect.stringMatching(error) });
  });

  it.each(['n1', 'n2', 'n3', 'n4', 'n3, n4'])('lets %s stop', async (names) => {
    const words = names.split(', ');
    const { code, stdout } = await ask(...words, '--wait=1m');
    expect(stdout).toMatch(new RegExp(`^${names} may stop: the voters n\\d, n\\d.* are in sync`));
    expect(code).toBe(0);
  });

  it('prints its answer as a table too', async () => {
    expect((await ask('n4', '--wait=1m', '-w=table')).stdout).toMatch(/MAY STOP.*n4 .* in sync/s);
  });

  it('refuses at the moment that another voter stands still, before the leader misses it', async () => {
    const [paused, asked] = followers as [TestMember, TestMember];
    paused.process.signal('SIGSTOP');
    onTestFinished(() => paused.process.signal('SIGCONT'));
    const stderr = expect.stringContaining(`${paused.name} does not serve a read`);
    expect(await ask(asked.name, '--dial-timeout=500ms')).toMatchObject({ code: 1, stderr });
  });

  it('waits while a voter is down, and says yes when it is back', async () => {
    const [down, asked] = followers as [TestMember, TestMember];
    await down.process.stop();
    await waitUntil('the status has a tolerance of 0', async () => {
      expect(JSON.parse((await ctl(['status', '-w=json'])).stdout)).toMatchObject({
        failure_tolerance: 0,
        paused: false,
      });
    });
    const stderr = expect.stringContaining(`may not stop: ${down.name} is not in sync (unreachable for`);
    await waitUntil('the leader misses the voter', async () => {
      expect(await ask(asked.name, '--wait=100ms', '--dial-timeout=500ms')).toMatchObject({ code: 1, stderr });
    });
    expect(await ask(down.name)).toMatchObject({ code: 0 });

    const interrupt = new AbortController();
    const waiting = ['ok-to-stop', asked.name, '--wait=2m'];
    const interrupted = await ctl(waiting, { interrupted: interrupt.signal, onStderr: () => interrupt.abort() });
    expect(interrupted).toMatchObject({ code: 5, stdout: '' });

    const start = (): void => void (down.process.running || down.process.start());
    expect(await ctl(waiting, { onStderr: start })).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^waiting: /),
    });
  });

  it('refuses if another machine answers at the URL of a voter', async () => {
    const [misled, asked] = followers as [TestMember, TestMember];
    await misled.process.stop();
    misled.process.start([`--advertise-client-urls=${leader.clientUrl}`]);
    const stderr = expect.stringContaining(`${misled.name} does not serve a read (another machine answers at`);
    await waitUntil('it has published that URL', async () => {
      expect(await ask(asked.name)).toMatchObject({ code: 1, stderr });
    });
  });

  it('refuses without a leader, and the status then has a tolerance of 0 and no unknown field', async () => {
    await Promise.all(followers.map(({ process }) => process.end('SIGKILL')));
    expect(await ask('n4', '--command-timeout=1s')).toMatchObject({ code: 1, stdout: '' });
    const status = await waitUntil('the leader has stepped down', async () => {
      const seen = JSON.parse((await ctl(['status', '-w=json', '--command-timeout=2s'])).stdout);
      return seen.leader === undefined && seen;
    });
    expect(status).toMatchObject({ failure_tolerance: 0 });
    expect(status).not.toHaveProperty('paused');
  });
});

describe('with five voters', { timeout: 180_000 }, () => {
  beforeAll(() => begin(5), 180_000);
  afterAll(() => cluster?.stop());

  it('lets a second voter stop only if the first is named too', async () => {
    const [down, asked] = followers as [TestMember, TestMember];
    expect(await ask(down.name, '--wait=1m')).toMatchObject({ code: 0 });
    await down.process.stop();
    expect(await ask(asked.name)).toMatchObject({ code: 1, stderr: expect.stringContaining(down.name) });
    expect(await ask(asked.name, down.name, '--wait=1m')).toMatchObject({ code: 0 });
  });
});

describe('while the leader changes the members', { timeout: 180_000 }, () => {
  beforeAll(() => begin(2, ['--election-timeout=3000', '--policy=activeSize=3']), 180_000);
  afterAll(() => cluster?.stop());

  it('waits for a voter that the leader plans for', async () => {
    expect(await ask('n1', '--wait=1h')).toMatchObject({ code: 1, stderr: expect.stringMatching(/^Error: /) });
    await addMachine('n3');
    const stderr = expect.stringMatching(/^waiting: 1 of 2 voters would be left/);
    expect(await ask('n1', '--wait=2m')).toMatchObject({ code: 0, stderr });
  });

  it('waits for an unknown name just after a removal, since that machine may return as a standby', async () => {
    await addMachine('n4');
    await ctl(['drain', 'n3']);
    await waitUntil('the leader has removed n3', async () => {
      const stderr = expect.stringMatching(/^waiting: no machine has the name or id "n9"/);
      expect(await ask('n9', '--wait=500ms')).toMatchObject({ code: 1, stderr });
    });
    expect(await ask('n3', '--wait=1m')).toMatchObject({ code: 0 });
  });
});
