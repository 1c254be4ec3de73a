// Runs the commands of the manual's pages on operation, on machines with a network of their own.
import { fileURLToPath } from 'node:url';
import { ServerProcess } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { describeManual, type Operator, read, START_PLAIN, START_VOTERS, threeVoters, VOTER_NAMES } from './manual.js';

const KEYS = 100_000;

/** One entry for each key, so that the log is cut and a learner needs a snapshot. */
const FILL = `
  const { Client } = await import('./packages/client/src/index.ts');
  const client = new Client({ endpoints: ['10.0.0.1', '10.0.0.2', '10.0.0.3'] }, { retry: 'at-least-once', timeoutMs: 60000 });
  let next = 0;
  const write = async () => { while (next < ${KEYS}) await client.put('key/' + next++, 'x'.repeat(100)); };
  await Promise.all(Array.from({ length: 500 }, write));
  await client.close();`;

async function fill(operator: Operator): Promise<void> {
  const node = [process.execPath, '--conditions=@understudy/source', '--import=tsx', '--input-type=module'];
  const inRoot = ['env', `--chdir=${fileURLToPath(new URL('../../../..', import.meta.url))}`];
  const writer = new ServerProcess('nsenter', [...operator.on(1), ...inRoot, ...node, '-e', FILL]);
  writer.start();
  expect(await writer.exited(), writer.output).toEqual({ code: 0, signal: null });
}

/** The cluster with which machines.md ends, without its backups. */
async function threeVotersAndStandby(machines: number): Promise<Operator> {
  const operator = await threeVoters(machines);
  const next = read('machines.md', 'Add a standby');
  await operator.follow(next());
  await operator.sees(1, /n4 +standby +ready/, next().commands);
  return operator;
}

describeManual('operation', () => {
  it('probes a machine, shows the status after its loss, and replaces it without a standby', async () => {
    const operator = await threeVoters(6);
    const monitoring = read('monitoring.md');
    await operator.follow(monitoring(), { repeat: true });
    await operator.follow(monitoring(), { repeat: true });

    const status = read('status.md');
    // The page shows the loss of a follower.
    await operator.sees(1, /n1 leads cluster/, 'ctl move-leader n1 || true; ctl status');
    await operator.server(3).end('SIGKILL');
    await operator.sees(1, /raise alarm no-replacement/, 'ctl events');
    await operator.follow(status());
    await operator.follow(status(), { repeat: true, anyOrder: true });

    const replacement = read('members.md', 'Replace a lost machine');
    await operator.follow(replacement());
    await operator.sees(1, /^n1 n2 n6\n/, VOTER_NAMES);
    await operator.follow(replacement().commands);
    await operator.sees(1, /Healthy/);
  });

  it('forecasts a failover, carries it out, and takes the voter back as a learner', async () => {
    const operator = await threeVotersAndStandby(4);
    const next = read('failover.md');
    // The forecast has an election if n3 leads.
    await operator.sees(1, /n1 leads cluster/, 'ctl move-leader n1 || true; ctl status');
    await operator.follow(next(), { repeat: true });

    await operator.server(3).stop();
    await operator.sees(1, /activate standby n4/, 'ctl events');
    await operator.sees(1, /^n1 n2 n4\n/, VOTER_NAMES);
    await operator.follow(next());
    await operator.follow(START_VOTERS, { on: [3] });
    await operator.sees(1, /Healthy.*n3 +learner +in sync/s);
    await operator.sees(1, /n3 becomes a voter in place of n2/, 'ctl plan --fail n2');
    await operator.follow(next());
  });

  it('adds and promotes a learner, removes a voter, and replaces a lost machine', async () => {
    const operator = await threeVotersAndStandby(6);
    const next = read('members.md');
    await operator.follow(next());
    expect(await operator.follow(next())).toMatch(
      /^understudy --cluster-dir cluster --name n5\nOutcome: n1, n2 and n3 vote.*\n$/m,
    );
    await operator.follow(next());
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /Degraded.*4 of 4 voters answer/s);

    await operator.follow(next());
    await operator.sees(1, /n2 +standby +drained/);
    await operator.server(2).stop();
    await operator.sees(1, /n2 +standby +unreachable/);
    await operator.follow(next());

    await operator.server(3).end('SIGKILL');
    await operator.sees(1, /activate standby n4/, 'ctl events');
    await operator.sees(1, /^n1 n4 n5\n/, VOTER_NAMES);
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(6, /^hello\nworld\n/, 'ctl get hello');

    await operator.run(1, 'ctl member replace n4 n6');
    await operator.sees(1, /^n1 n5 n6\n/, VOTER_NAMES);
  });

  it('promotes a learner that has copied 100,000 keys', async () => {
    const operator = await threeVoters(5, START_PLAIN);
    await fill(operator);
    await operator.run(1, 'ctl member add n5 --learner --peer-urls http://10.0.0.5:2380 | grep ^UNDERSTUDY_ > n5.env');
    await operator.run(1, 'scp n5.env 10.0.0.5:');
    await operator.follow('set -a; . ./n5.env\nunderstudy --zone b', { on: [5] });
    await operator.sees(5, /n5 +learner +in sync +0 +b +10\.0\.0\.5:2379/);
    expect(operator.server(5).output).toMatch(/snapshot/);
    const count = 'ctl --endpoints 10.0.0.5:2379 get key/ --prefix --consistency=s --count-only -w json';
    expect(JSON.parse(await operator.run(2, count))).toMatchObject({ count: KEYS });

    await operator.run(1, 'ctl member promote n5');
    await operator.sees(1, /4 of 4 voters answer/);
    await operator.server(2).end('SIGKILL');
    await operator.sees(5, /3 of 4 voters answer/);
    expect(await operator.run(5, 'ctl put hello again')).toBe('OK\n');
  });

  it('takes back a voter that has lost its disk', async () => {
    const operator = await threeVoters();
    await operator.server(3).end('SIGKILL');
    await operator.run(3, 'sudo rm -r /var/lib/understudy');
    await operator.follow(START_VOTERS, { on: [3] });
    await operator.sees(1, /activate standby n3/, 'ctl events');
    await operator.sees(1, /3 of 3 voters answer/);
    await operator.sees(3, /^hello\nworld\n/, 'ctl --endpoints 127.0.0.1:2379 get hello --consistency=s');
  });

  it('adds, replaces and drains a voter, and lets one leave, as the reference says', async () => {
    const operator = await threeVoters(5, START_PLAIN);
    const next = read('reference/ladder.md');
    const start = (n: number) => operator.follow(`set -a; . ./n${n}.env\nunderstudy`, { on: [n] });
    await operator.run(1, 'ctl member add n4 --peer-urls http://10.0.0.4:2380 | grep ^UNDERSTUDY_ > n4.env');
    await operator.run(1, 'scp n4.env 10.0.0.4:');
    await start(4);
    await operator.sees(1, /^n1 n2 n3 n4\n/, VOTER_NAMES);

    await operator.server(2).end('SIGKILL');
    await operator.sees(1, /3 of 4 voters answer/);
    await operator.follow(next());
    await start(5);
    await operator.sees(1, /^n1 n3 n4 n5\n/, VOTER_NAMES);

    await operator.run(1, 'ctl drain n3');
    await operator.sees(1, /^n1 n4 n5\n/, VOTER_NAMES);
    await operator.sees(3, /^hello\nworld\n/, 'ctl get hello');
    expect(await operator.run(5, 'ctl get hello --consistency=s')).toBe('hello\nworld\n');

    await operator.follow(next());
    expect(await operator.process(4).exited()).toMatchObject({ code: 0 });
    await operator.sees(1, /^n1 n5\n/, VOTER_NAMES);
  });
});
