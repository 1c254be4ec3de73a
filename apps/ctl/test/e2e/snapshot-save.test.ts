// `snapshot save` at a member that has lost its quorum, while the others acknowledge a write.
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { Client } from '@understudy/client';
import {
  freePorts,
  LAST_RELEASE,
  lacks,
  lacksReleases,
  releasedServer,
  TestCluster,
  type TestClusterOptions,
  type TestMember,
} from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';

const ROOT = '--user=root:secret';
const PATIENT = '--command-timeout=30s';

let cluster: TestCluster;
let file: string;

const at = ({ clientUrl }: TestMember, ...words: string[]) => capture([`--endpoints=${clientUrl}`, ...words]);

async function succeeds(member: TestMember, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await at(member, PATIENT, ...words);
  expect(code, stderr).toBe(0);
  return stdout;
}

async function savedKeys(member: TestMember, ...flags: string[]): Promise<number> {
  await succeeds(member, 'snapshot', 'save', file, ...flags);
  return JSON.parse((await capture(['snapshot', 'status', file, '-w=json'])).stdout).totalKey;
}

async function enableAuth(member: TestMember): Promise<void> {
  for (const line of ['user add root:secret', 'user add guest:guest', 'auth enable']) {
    await succeeds(member, ...line.split(' '));
  }
}

/** Resolves with a follower that has one of two keys, and with the leader. */
async function cutOffFollower(...flags: string[]): Promise<[stale: TestMember, leader: TestMember]> {
  const leader = await cluster.leader();
  const stale = cluster.members.find((member) => member !== leader) as TestMember;
  await succeeds(stale, 'put', 'first', '1', ...flags);
  const others = cluster.members.flatMap(({ name }) => (name === stale.name ? [] : name));
  cluster.links.partition([stale.name], others);
  await succeeds(leader, 'put', 'second', '2', ...flags);
  return [stale, leader];
}

async function start(options: TestClusterOptions): Promise<void> {
  cluster = await TestCluster.start({ linked: true, ...options });
  file = join(cluster.directory, 'nightly.db');
}

async function expectRefusal(member: TestMember, ...flags: string[]): Promise<string> {
  writeFileSync(file, 'last night');
  const { code, stderr } = await at(member, 'snapshot', 'save', file, '--command-timeout=2s', ...flags);
  expect(code).toBe(1);
  expect(stderr).toMatch(/no quorum .* run: ctl --endpoints=\S+ snapshot save \S+nightly.db .*--consistency=s\n$/);
  expect(readFileSync(file, 'utf8')).toBe('last night');
  expect(readdirSync(cluster.directory).filter((name) => name.includes('nightly'))).toHaveLength(1);
  return stderr;
}

describe('a voter that is cut off', () => {
  let stale: TestMember;
  let leader: TestMember;
  beforeAll(async () => {
    await start({});
    [stale, leader] = await cutOffFollower();
  });
  afterAll(() => cluster.stop());

  it('refuses a save, and its data is rescued by the printed command', async () => {
    await expectRefusal(stale);
    expect(await savedKeys(stale, '--consistency=s')).toBe(1);
    expect(await savedKeys(leader)).toBe(2);
  });

  it('refuses a client that reads nothing first', async () => {
    const answer = await fetch(`${stale.clientUrl}/v3/maintenance/snapshot`, { method: 'POST', body: '{}' });
    expect(await answer.text()).toMatch(/no quorum confirms .* --consistency=s/);
  });

  it.skipIf(lacks('etcdctl'))('makes etcdctl exit with the reason', async () => {
    writeFileSync(file, 'last night');
    const saving = promisify(execFile)('etcdctl', [`--endpoints=${stale.clientUrl}`, 'snapshot', 'save', file]);
    await expect(saving).rejects.toThrow(/no quorum confirms .* --consistency=s/);
    expect(readFileSync(file, 'utf8')).toBe('last night');
  });

  it('is passed over by a client that has other endpoints', async () => {
    const client = new Client({ endpoints: [stale.clientUrl, leader.clientUrl] }, { timeoutMs: 30_000 });
    onTestFinished(() => client.close());
    for (const _turn of [1, 2]) expect((await buffer(client.maintenance.snapshot())).includes('second')).toBe(true);
  });

  it('has the missed write in a save right after it is back', async () => {
    cluster.links.healAll();
    expect(await savedKeys(stale)).toBe(2);
  });
});

it('without a quorum, only the password of root rescues the data, from a voter or a learner', async () => {
  await start({ voters: 1, linked: false, flags: ['--bcrypt-cost=4'] });
  onTestFinished(() => cluster.stop());
  const [voter, learner] = [cluster.member('n1'), await cluster.prepareMember('n2')];
  await succeeds(voter, 'member', 'add', 'n2', '--learner', `--peer-urls=${learner.peerUrl}`);
  learner.process.start([`--initial-cluster=n1=${voter.peerUrl},n2=${learner.peerUrl}`]);
  await enableAuth(voter);
  await succeeds(voter, ROOT, 'put', 'key', 'value');
  await expect.poll(() => savedKeys(learner, ROOT, '--consistency=s').catch(String), { timeout: 30_000 }).toBe(1);
  await voter.process.end('SIGKILL');

  const rescue = (...flags: string[]) => at(learner, PATIENT, 'snapshot', 'save', file, '--consistency=s', ...flags);
  const refusals = await Promise.all([rescue(), rescue('--user=guest:guest'), rescue('--user=root:guess')]);
  expect(refusals.map(({ stderr }) => stderr)).toEqual(
    ['user name is empty', 'permission denied', 'authentication failed'].map((text) => expect.stringContaining(text)),
  );
  expect(await savedKeys(learner, ROOT, '--consistency=s')).toBe(1);
});

it('a login that finds no quorum prints the rescue, without the password', async () => {
  await start({ flags: ['--bcrypt-cost=4'] });
  onTestFinished(() => cluster.stop());
  const [survivor, ...lost] = cluster.members as [TestMember, ...TestMember[]];
  await enableAuth(survivor);
  await succeeds(survivor, ROOT, 'put', 'key', 'value');
  await Promise.all(lost.map(({ process }) => process.end('SIGKILL')));
  expect(await expectRefusal(survivor, ROOT)).not.toContain('secret');
  expect(await savedKeys(survivor, ROOT, '--consistency=s')).toBe(1);
  expect(survivor.process.output).toContain('snapshot save --consistency=s');
});

it.each(['l', 's'])('a server that is not reached is not said to lack a quorum, with consistency %s', async (level) => {
  const [port] = await freePorts(1);
  const { stderr } = await capture([
    `--endpoints=127.0.0.1:${port}`,
    '--command-timeout=1s',
    'snapshot',
    'save',
    devNull,
    `--consistency=${level}`,
  ]);
  expect(stderr).toMatch(/ECONNREFUSED/);
  expect(stderr).not.toContain('quorum');
});

describe.each<[string, boolean, () => Promise<TestClusterOptions>]>([
  ['an etcd', lacks('etcd'), async () => ({ kind: 'etcd' })],
  [
    'the last release',
    lacksReleases(),
    async () => ({ command: [process.execPath, await releasedServer(LAST_RELEASE)] }),
  ],
])('%s, which sends whatever it has', (_, isMissing, options) => {
  it.skipIf(isMissing)('gives no outdated file unless it is asked for one', { timeout: 600_000 }, async () => {
    await start(await options());
    onTestFinished(() => cluster.stop());
    const [stale, leader] = await cutOffFollower();
    await expectRefusal(stale);
    expect(await savedKeys(stale, '--consistency=s')).toBe(1);
    cluster.links.healAll();
    await enableAuth(leader);
    expect(await savedKeys(leader, ROOT)).toBe(2);
    expect(await savedKeys(leader, ROOT, '--consistency=s')).toBe(2);
  });
});
