// Machines lose their disks and start again. No empty store may serve under the identity of a cluster that had data.
import { readdir, rm } from 'node:fs/promises';
import { type ClusterReport, formatId } from '@understudy/cluster/internal/tables';
import { recoverSurvivor } from '@understudy/data-dir';
import { answerAsEmpty, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterEach, describe, expect, it } from 'vitest';
import { equalMachines } from './equal-machines.js';
import { LadderView } from './ladder-view.js';

type Three = [TestMember, TestMember, TestMember];

const PATIENCE_MS = 90_000;
const KEY = Buffer.from('kept').toString('base64');
const QUICK = 'activeSize=3 failoverAfter=2s stabilizationTime=500ms standbySyncInterval=500ms';

let cluster: TestCluster;
afterEach(() => cluster.stop());

async function call({ clientUrl }: TestMember, path: string, body: object): Promise<Record<string, unknown>> {
  const response = await fetch(`${clientUrl}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Record<string, unknown>;
}

const put = (machine: TestMember) => waitUntil('a put', () => call(machine, 'kv/put', { key: KEY }), PATIENCE_MS);
const hasKey = async (machine: TestMember, serializable = false): Promise<boolean> =>
  'kvs' in (await waitUntil('a read', () => call(machine, 'kv/range', { key: KEY, serializable }), PATIENCE_MS));
const reportOf = async ({ peerUrl }: TestMember) => (await (await fetch(`${peerUrl}/members`)).json()) as ClusterReport;
const memoryOf = async ({ peerUrl }: TestMember) => (await fetch(peerUrl)).headers.get('understudy-cluster');
const says = ({ name, process }: TestMember, text: RegExp) =>
  waitUntil(`${name} says ${text}`, async () => text.test(process.output), PATIENCE_MS);

function start(...machines: TestMember[]): void {
  for (const { process } of machines) process.start();
}

async function kill(...machines: TestMember[]): Promise<void> {
  await Promise.all(machines.map(({ process }) => process.end('SIGKILL')));
}

async function wipe(...machines: TestMember[]): Promise<void> {
  await kill(...machines);
  for (const { dataDir } of machines) await rm(dataDir, { recursive: true });
}

/** Resolves when each has the key, and knows the directories of all. */
async function fill(...voters: Three): Promise<void> {
  await put(voters[0]);
  for (const voter of voters) {
    const knowsAll = async () => (await reportOf(voter)).members.every(({ directoryId }) => directoryId !== '');
    await waitUntil('all are published', knowsAll, PATIENCE_MS);
    await put(voter);
  }
}

async function equalThree(expected: number): Promise<Three> {
  const begun = await equalMachines(3, expected, QUICK);
  cluster = begun.cluster;
  return [...begun.machines] as Three;
}

describe('with --bootstrap-expect', { timeout: 240_000 }, () => {
  it('initial members wait for the last one and say so once; the same flags on new disks give other ids', async () => {
    const [a, b, c] = await equalThree(3);
    start(a, b);
    await says(a, new RegExp(`never had one: ${c.peerUrl} \\(connect ECONNREFUSED`));
    const ready = await fetch(`${a.clientUrl}/readyz`);
    expect([ready.status, await ready.text()]).toEqual([503, expect.stringContaining(c.peerUrl)]);
    expect((await fetch(`${a.peerUrl}/members`)).status).toBe(404);
    await kill(b);
    start(b, c);
    await fill(a, b, c);
    expect(a.process.output.split(`never had one: ${c.peerUrl} (connect`)).toHaveLength(2);
    const first = await reportOf(a);
    await wipe(a, b, c);
    start(a, b, c);
    expect(await hasKey(a)).toBe(false);
    expect((await reportOf(a)).clusterId).not.toBe(first.clusterId);
  });

  it('initial members with different lists wait until that is corrected', async () => {
    const [a, b, c] = await equalThree(3);
    c.process.start([`--join=${c.peerUrl},${b.peerUrl}`, '--bootstrap-expect=2']);
    await says(c, /never had one/);
    start(a, b);
    for (const machine of [a, b, c]) await says(machine, /give all machines the same --join/);
    expect(await Promise.all([a, b, c].map(memoryOf))).toEqual(['none', 'none', 'none']);
    await kill(c);
    start(c);
    await fill(a, b, c);
  });

  it('machines that lose their disks one after the other bootstrap nothing', async () => {
    const begun = await equalMachines(3, 3, 'activeSize=3');
    cluster = begun.cluster;
    const machines = [...begun.machines] as Three;
    start(...machines);
    await fill(...machines);
    const { clusterId } = await reportOf(machines[0]);
    for (const machine of machines) {
      await wipe(machine);
      start(machine);
      await waitUntil('it remembers the cluster', async () => (await memoryOf(machine)) === clusterId, PATIENCE_MS);
    }
    for (const { dataDir } of machines) expect(await readdir(dataDir)).toContain('standby.json');
  });

  it('an initial member that is wiped after it has answered is replaced, and the others bootstrap the cluster', async () => {
    const machines = await equalThree(3);
    const [first, second, wiped] = machines.sort((one, other) => (one.peerUrl < other.peerUrl ? -1 : 1));
    start(second, wiped);
    for (const machine of [second, wiped])
      await waitUntil('it answers', async () => (await memoryOf(machine)) === 'none');
    const founder = (await fetch(wiped.peerUrl)).headers.get('understudy-founder') ?? '';
    await wipe(wiped);
    start(first);
    await answerAsEmpty(wiped.peerUrl, () => put(first), founder);
    const seat = (await reportOf(first)).members.find(({ registration }) => registration === founder);
    start(wiped);
    await new LadderView(cluster).voters(['m1', 'm2', 'm3'], PATIENCE_MS);
    expect((await reportOf(first)).members.map(({ id }) => id)).not.toContain(seat?.id ?? expect.unreachable());
  });

  it('the only initial member, back first and empty, waits for the others and gets the keys from them', async () => {
    const [a, b, c] = await equalThree(1);
    start(a, b, c);
    await new LadderView(cluster).voters(['m1', 'm2', 'm3'], PATIENCE_MS);
    await fill(a, b, c);
    await kill(b, c);
    await wipe(a);
    start(a);
    await says(a, /never had one/);
    start(b, c);
    await waitUntil('it is a member again', () => reportOf(a), PATIENCE_MS);
    expect(await hasKey(a)).toBe(true);
  });
});

describe('with --initial-cluster', { timeout: 240_000 }, () => {
  async function three(): Promise<Three> {
    cluster = await TestCluster.start({ voters: 3 });
    await fill(...(cluster.members as Three));
    return [...cluster.members] as Three;
  }

  it('two wiped voters wait for the third, stop when it returns, and its keys can be recovered', async () => {
    const [a, b, c] = await three();
    await kill(c);
    await wipe(a, b);
    start(a, b);
    for (const machine of [a, b]) await says(machine, new RegExp(`never had one: ${c.peerUrl}`));
    expect((await fetch(`${a.clientUrl}/readyz`)).status).toBe(503);
    start(c);
    expect(await Promise.race([a.process.exited(), b.process.exited()])).toMatchObject({ code: 1 });
    await kill(a, b, c);
    await recoverSurvivor(c.dataDir);
    start(c);
    expect(await hasKey(c)).toBe(true);
  });

  it('two wiped voters that bootstrap again stop when the third returns, and its keys can be recovered', async () => {
    const [a, b, c] = await three();
    await kill(c);
    await wipe(a, b);
    start(a, b);
    expect(await answerAsEmpty(c.peerUrl, () => hasKey(a))).toBe(false);
    start(c);
    for (const { process } of [a, b]) {
      expect(await process.exited()).toMatchObject({ code: 1 });
      expect(process.output).toContain('has run with another data directory');
    }
    await kill(c);
    start(a);
    expect(await a.process.exited()).toMatchObject({ code: 1 });
    await recoverSurvivor(c.dataDir);
    start(c);
    expect(await hasKey(c)).toBe(true);
  });

  it('a survivor that the second bootstrap has removed keeps its data, and both sides say why', async () => {
    const [a, b, c] = await three();
    const { id } = await cluster.status(c);
    await kill(c);
    await wipe(a, b);
    start(a, b);
    await answerAsEmpty(c.peerUrl, () => hasKey(a));
    await waitUntil('it is removed', () => call(a, 'cluster/member/remove', { ID: id }), PATIENCE_MS);
    // Members dial a removed one for a moment longer.
    await hasKey(b);
    await Promise.all([a.process.stop(), b.process.stop()]);
    start(a, b);
    await hasKey(a);
    start(c);
    await says(c, /bootstrapped or restored twice/);
    await says(a, /bootstrapped or restored twice/);
    expect(await hasKey(c, true)).toBe(true);
    expect(await hasKey(a)).toBe(false);
  });

  async function oneWithStandby(): Promise<[TestMember, TestMember]> {
    cluster = await TestCluster.start({ voters: 1, flags: ['--policy=standbySyncInterval=500ms'] });
    const standby = await cluster.prepareMachine('s');
    start(standby);
    await says(standby, /registered as a standby/);
    return [cluster.member('n1'), standby];
  }

  it('a standby sends no client to a member that was wiped and has bootstrapped again, and says why', async () => {
    const [a, standby] = await oneWithStandby();
    await put(standby);
    await wipe(a);
    start(a);
    await says(standby, /bootstrapped or restored twice.*empty data directory/);
    await expect(call(standby, 'kv/range', { key: KEY })).rejects.toThrow();
  });

  it('a standby follows a survivor that was recovered', async () => {
    const [a, standby] = await oneWithStandby();
    await kill(a);
    const clusterId = formatId((await recoverSurvivor(a.dataDir)).clusterId);
    start(a);
    await says(standby, new RegExp(`${clusterId}.*registered as a standby`));
  });

  it('a wiped voter that stood by bootstraps nothing when no other answers, and then votes again', async () => {
    const [a, b, c] = await three();
    await wipe(a);
    await put(b);
    start(a);
    await says(a, /it is to be removed first/);
    await kill(a, b, c);
    start(a);
    await waitUntil('it remembers its cluster', () => memoryOf(a), PATIENCE_MS);
    start(b, c);
    const votes = async () => (await reportOf(a)).members.filter(({ isLearner }) => !isLearner).length === 3;
    await waitUntil('it votes', votes, 2 * PATIENCE_MS);
    expect(await hasKey(a, true)).toBe(true);
  });

  it('a wiped voter that was refused bootstraps nothing later, even if the others are empty', async () => {
    const [a, b, c] = await three();
    await wipe(a);
    await kill(b);
    await waitUntil('there is no leader', async () => (await reportOf(c)).leaderId === '', PATIENCE_MS);
    start(a);
    expect(await a.process.exited()).toMatchObject({ code: 1 });
    await kill(c);
    start(a);
    const exit = await answerAsEmpty(b.peerUrl, () => answerAsEmpty(c.peerUrl, () => a.process.exited()));
    expect(exit).toMatchObject({ code: 1 });
    expect(a.process.output).toMatch(/delete \S+wiped/);
  });
});

it('a member that was removed while away says how it finds members that it never knew', {
  timeout: 240_000,
}, async () => {
  cluster = await TestCluster.start({ voters: 2, flags: ['--election-timeout=500', '--strict-reconfig-check=false'] });
  const [a, away] = cluster.members as Three;
  const [aId, awayId] = [(await cluster.status(a)).id, (await cluster.status(away)).id];
  const c = await cluster.prepareMachine('c');
  await waitUntil('it is added', () => call(a, 'cluster/member/add', { peerURLs: [c.peerUrl], isLearner: true }));
  start(c);
  const cId = (await waitUntil('it runs', async () => (await reportOf(c)) && cluster.status(c), PATIENCE_MS)).id;
  await waitUntil('it votes', () => call(a, 'cluster/member/promote', { ID: cId }), PATIENCE_MS);
  await kill(away);
  await waitUntil('it is removed', () => call(a, 'cluster/member/remove', { ID: awayId }), PATIENCE_MS);
  const d = await cluster.prepareMachine('d');
  await waitUntil('it is added', () => call(a, 'cluster/member/add', { peerURLs: [d.peerUrl], isLearner: true }));
  start(d);
  const dId = (await waitUntil('it runs', async () => (await reportOf(d)) && cluster.status(d), PATIENCE_MS)).id;
  await waitUntil('it votes', () => call(a, 'cluster/member/promote', { ID: dId }), PATIENCE_MS);
  for (const [machine, ID] of [
    [a, aId],
    [c, cId],
  ] as const) {
    const isGone = async () => !(await reportOf(d)).members.some(({ peerUrls }) => peerUrls.includes(machine.peerUrl));
    await waitUntil('it is removed', () => call(d, 'cluster/member/remove', { ID }).then(isGone, isGone), PATIENCE_MS);
    await says(machine, /stands by/);
    await kill(machine);
  }
  start(away);
  await says(away, /start it with --join=URL of a present member/);
  await kill(away);
  const told = cluster.addMachine(away.name, away.clientUrl, away.peerUrl, [`--join=${d.clientUrl}`]);
  start(told);
  await says(told, /was removed from the cluster; its data is set aside/);
});
