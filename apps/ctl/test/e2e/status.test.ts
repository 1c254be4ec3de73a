// What an operator has when things go wrong: one learner as the only endpoint, users on, and then no quorum.
import { once } from 'node:events';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { beforeOutcome, type Captured, capture } from '../capture.js';
import { startCtl } from './processes.js';

let cluster: TestCluster;
let learner: TestMember;
const ROOT = '--user=root:r';

const at = ({ clientUrl }: TestMember, ...args: string[]): Promise<Captured> =>
  capture([`--endpoints=${clientUrl}`, ...args]);

async function must(member: TestMember, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await at(member, '--command-timeout=30s', ...args);
  expect({ args, code, stderr: beforeOutcome(stderr) }).toEqual({ args, code: 0, stderr: '' });
  return stdout;
}

beforeAll(async () => {
  cluster = await TestCluster.start({ flags: ['--bcrypt-cost=4'] });
  learner = await cluster.prepareMember('n4');
  const add = ['member', 'add', 'n4', '--learner', `--peer-urls=${learner.peerUrl}`];
  await must(cluster.member('n1'), ...add);
  learner.process.start();
  await waitUntil('n4 has started', async () =>
    /n4 +learner +in sync/.test(await must(cluster.member('n1'), 'status')),
  );
}, 180_000);
afterAll(() => cluster?.stop());

it('the status is not healthy if its endpoints belong to two clusters', { timeout: 180_000 }, async () => {
  const other = await TestCluster.start({ voters: 1 });
  onTestFinished(() => other.stop());
  const [ours, theirs] = [cluster.member('n1').clientUrl, other.member('n1').clientUrl];
  await waitUntil('both clusters answer', async () => {
    const { code, stdout } = await capture([`--endpoints=${ours},${theirs}`, 'status']);
    expect(code).toBe(0);
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(
      new RegExp(`Degraded.* 2 clusters \\((\\w+) at ${ours}; \\w+ at ${theirs}\\).* leads cluster \\1`),
    );
    expect(text).not.toContain('Healthy');
  });
  expect(await must(learner, `--endpoints=${ours},${learner.clientUrl}`, 'status')).not.toContain('2 clusters');
});

describe('a learner as the only endpoint', { timeout: 180_000 }, () => {
  it('leads to a voter, for writes, for the status and for a change of leader', async () => {
    expect(await must(learner, 'put', 'a', '1')).toBe('OK\n');
    const screen = await waitUntil('all answer', async () => {
      const text = await must(learner, 'status');
      return text.includes('Healthy. The cluster survives 1 failure.') && text;
    });
    expect(screen).toMatch(/^CLUSTER\n {2}Healthy.*\n {2}n\d leads .*\nMACHINES\n.*\nNEXT\n.*"ctl member promote n4"/s);
    const follower = /(n\d) +voter/.exec(screen)?.[1] as string;
    expect(await must(learner, 'move-leader', follower)).toMatch(/^Leadership transferred/);
    expect((await cluster.leader()).name).toBe(follower);
  });

  it('leads a watch there, which ends with 0 at Ctrl-C although its input stays open', async () => {
    const child = startCtl([`--endpoints=${learner.clientUrl}`, 'watch', '-i']);
    child.stdin?.write('watch a --rev=1\n');
    await once(child.stdout as NodeJS.ReadableStream, 'data');
    child.kill('SIGINT');
    expect(await once(child, 'close')).toEqual([0, null]);
  });

  it('does so with users on, and the status needs one', async () => {
    for (const line of ['user add root:r', 'user grant-role root root', 'auth enable']) {
      await must(learner, ...line.split(' '));
    }
    expect(await must(learner, ROOT, 'get', 'a')).toBe('a\n1\n');
    expect(await must(learner, ROOT, 'status')).toContain('survives 1 failure');
    expect(await at(learner, 'status')).toMatchObject({ code: 1, stderr: 'Error: etcdserver: user name is empty\n' });
  });

  it('takes a token in place of a user', async () => {
    const body = JSON.stringify({ name: 'root', password: 'r' });
    const answer = await fetch(`${cluster.member('n1').clientUrl}/v3/auth/authenticate`, { method: 'POST', body });
    const { token } = (await answer.json()) as { token: string };
    expect(await must(cluster.member('n1'), `--auth-jwt-token=${token}`, 'get', 'a')).toBe('a\n1\n');
    expect((await at(cluster.member('n1'), '--auth-jwt-token=x', 'get', 'a')).stderr).toContain('invalid auth token');
  });
});

describe('without a quorum', { timeout: 180_000 }, () => {
  it('the status shows who is left and what to do, from a voter and from a learner, with and without a user', async () => {
    // The learner goes on taking n1 for its leader.
    await must(learner, ROOT, 'move-leader', 'n1');
    await Promise.all(['n2', 'n3'].map((name) => cluster.member(name).process.end('SIGKILL')));
    await waitUntil('the leader is missed', async () => (await at(learner, 'status')).stdout.includes('NO QUORUM'));
    for (const screen of await Promise.all([must(learner, ROOT, 'status'), must(cluster.member('n1'), 'status')])) {
      expect(screen).toContain('Unavailable. The quorum is lost');
      expect(screen).toContain('1 of 3 voters answers, and a leader needs 2.');
      expect(screen).toMatch(/n1 +voter +up.*\n +n2 +voter +no answer.*\n +n3 +voter +no answer.*\n +n4 +learner +up/);
      expect(screen).toMatch(/WHAT TO DO\n +1\. Start n2 or n3 again.*ctl recover/s);
      expect(screen.replace(/\s+/g, ' ')).toMatch(/on n1, which .*last term [1-9].* of n2 and n3 is unknown/);
    }
  });
});
