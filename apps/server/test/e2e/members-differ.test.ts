/** The comparison that is on by default: a member that a majority outvotes repairs itself, and nothing else is replaced. */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Client } from '@understudy/client';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { inspectSurvivor, recoverSurvivor } from '@understudy/data-dir';
import { OutvotedState } from '@understudy/data-dir/internal';
import { systemDisk } from '@understudy/store';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { tamper } from './tamper.js';

const OFTEN = '--hash-check-interval=300ms';
const LIMIT = { timeout: 180_000 };

async function begin(voters: number, flagsOf: (backups: string) => string[] = () => []) {
  const cluster = await TestCluster.prepare({ voters, flags: [OFTEN] });
  const client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
  onTestFinished(() => client.close().finally(() => cluster.stop()));
  const backups = join(cluster.directory, 'backups');
  await mkdir(backups);
  const flags = flagsOf(pathToFileURL(backups).href);
  for (const { process } of cluster.members) process.start(flags);
  const leader = await cluster.leader();
  await client.put('key', 'value');
  const odd = cluster.members.find((member) => member !== leader) as TestMember;
  await waitUntil('it has the key', async () => (await localRead(odd, 'key')) === 'present');
  return { cluster, client, flags, odd, others: cluster.members.filter((member) => member !== odd) };
}

async function localRead({ clientUrl }: TestMember, key: string): Promise<'present' | 'absent' | 'refused'> {
  const { status, body } = await jsonCall(clientUrl, '/v3/kv/range', { key: base64(key), serializable: true });
  return status !== 200 ? 'refused' : 'kvs' in body ? 'present' : 'absent';
}

async function problemsOf(client: Client): Promise<string[]> {
  const { problems } = (await client.ladder.picture()).state;
  return (problems?.items ?? []).filter(({ severity }) => severity === 'critical').map(({ text }) => text);
}

const keptBy = ({ dataDir }: TestMember): string => join(dataDir, 'member', 'outvoted-state');

it('an outvoted member keeps its state aside, gets a new one, and asks for a full backup', LIMIT, async () => {
  const { cluster, client, flags, odd, others } = await begin(3, (url) => [`--backup-url=${url}`]);
  const fullBackups = (): number =>
    cluster.members.flatMap(({ process }) => process.output.match(/made a full backup/g) ?? []).length;
  await waitUntil('the first full backup', async () => fullBackups() > 0);
  await odd.process.stop();
  await tamper(odd);
  odd.process.start(flags);
  await waitUntil('its state is set aside', async () => existsSync(keptBy(odd)));
  const before = fullBackups();
  await client.put('meanwhile', 'yes');
  await waitUntil('it serves again', async () => (await localRead(odd, 'meanwhile')) === 'present');
  expect(await localRead(odd, 'tampered')).toBe('absent');
  await waitUntil('the repair is over', async () => odd.process.output.includes('the old one may be deleted'));
  await waitUntil('another full backup', async () => fullBackups() > before);
  expect(await client.maintenance.alarms()).toMatchObject({ alarms: [] });
  expect(cluster.members.filter((member) => existsSync(keptBy(member)))).toEqual([odd]);

  // It has kept its vote.
  await others[0]?.process.stop();
  await waitUntil('a write succeeds', () => client.put('after', 'yes'));

  // The state that it keeps aside forbids no recovery.
  await odd.process.stop();
  await expect(inspectSurvivor(odd.dataDir)).resolves.toMatchObject({ damage: null });
});

it('without a majority the status says so, and nothing is replaced until there is one', LIMIT, async () => {
  const { client, odd, others } = await begin(3);
  const away = others[0] as TestMember;
  await odd.process.stop();
  await away.process.stop();
  await tamper(odd);
  odd.process.start();
  const noMajority = /no majority of the voters agrees/;
  await waitUntil('the status says so', async () => (await problemsOf(client)).some((text) => noMajority.test(text)));
  expect(await localRead(odd, 'tampered')).toBe('present');
  expect(existsSync(keptBy(odd))).toBe(false);

  away.process.start();
  await waitUntil('it is repaired', async () => (await localRead(odd, 'tampered')) === 'absent');
  await waitUntil('the problem ends', async () => (await problemsOf(client)).length === 0);
});

it('the verdict outlasts a restart, forbids a recovery, and ends when the member agrees again', LIMIT, async () => {
  const { cluster, odd, others } = await begin(3);
  await Promise.all(cluster.members.map(({ process }) => process.stop()));
  await new OutvotedState(systemDisk, dataDirectoryOf(odd.dataDir)).mark();
  for (const attempt of [inspectSurvivor, recoverSurvivor])
    await expect(attempt(odd.dataDir)).rejects.toThrow(/a majority of the voters had other keys.*delete .*OUTVOTED/);
  odd.process.start();
  await waitUntil('it says why it is not ready', async () =>
    (await (await fetch(`${odd.clientUrl}/readyz?verbose`)).text()).includes('STATE CORRUPT'),
  );
  expect(await localRead(odd, 'key')).toBe('refused');
  for (const { process } of others) process.start();
  await waitUntil('it serves again', async () => (await localRead(odd, 'key')) === 'present');
  expect(existsSync(keptBy(odd))).toBe(false);
});

it('a learner that differs repairs itself', LIMIT, async () => {
  const { cluster, client } = await begin(2);
  const learner = await cluster.prepareMember('learner');
  const request = { peerURLs: [learner.peerUrl], isLearner: true };
  const add = () => jsonCall(cluster.endpoints[0] as string, '/v3/cluster/member/add', request);
  await waitUntil('it is added', async () => (await add()).status === 200);
  learner.process.start();
  await client.put('joined', 'yes');
  await waitUntil('it has the data', async () => (await localRead(learner, 'joined')) === 'present');
  await learner.process.stop();
  await tamper(learner);
  learner.process.start();
  await waitUntil('it is repaired', async () => (await localRead(learner, 'tampered')) === 'absent');
  expect(await localRead(learner, 'joined')).toBe('present');
});
