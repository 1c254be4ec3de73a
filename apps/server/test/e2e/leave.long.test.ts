/** Real processes that leave. The tests go on from each other. */
import { rm } from 'node:fs/promises';
import { Client } from '@understudy/client';
import { TestCluster, type TestMember } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import { ladderStatus, namesIn, seen, voted } from './ladder-status.js';
import { expectNothingLost, WriteLoad } from './write-load.js';

const FLAGS = [
  ...['--leave-on-stop', '--leave-timeout=2m', '--election-timeout=2000'],
  '--policy=stabilizationTime=100ms standbySyncInterval=200ms failoverAfter=10m',
];

let cluster: TestCluster;
let client: Client;
let load: WriteLoad;
let members: TestMember[];

beforeAll(async () => {
  cluster = await TestCluster.start({ flags: FLAGS });
  members = [...cluster.members, await cluster.prepareMachine('n4')];
  client = new Client({ endpoints: members.map(({ clientUrl }) => clientUrl) }, { timeoutMs: 20_000 });
  await seen(
    'the cluster has its version',
    async () => !/not yet \d/.test((await ladderStatus(client)).explain.join()),
  );
  load = new WriteLoad(client, 2);
}, 180_000);

afterAll(async () => {
  await client?.close();
  for (const { process } of members ?? []) if (process.running) await process.end('SIGKILL');
  await cluster?.stop();
});

const running = (): TestMember[] => members.filter(({ process }) => process.running);
const names = (some: readonly TestMember[]): string[] => some.map(({ name }) => name).sort();

async function idOf({ name }: TestMember): Promise<number> {
  return (await ladderStatus(client)).members.find((member) => member.name === name)?.id as number;
}

async function leader(): Promise<TestMember> {
  const { name } = (await ladderStatus(client)).members.find(({ isLeader }) => isLeader) ?? {};
  return members.find((member) => member.name === name) as TestMember;
}

describe('a member that leaves', { timeout: 240_000 }, () => {
  it('hands leadership and vote to a spare, asked through that standby, and its process ends', async () => {
    const spare = members[3] as TestMember;
    spare.process.start();
    await seen('n4 stands by', async () => (await ladderStatus(client)).standbys === 1);
    const old = await leader();
    const endpoints = [spare.clientUrl];
    await using operator = new Client({ endpoints }, { timeoutMs: 20_000 });
    const reasons: string[] = [];
    const answer = await operator.ladder.leave(await idOf(old), {
      waitMs: 120_000,
      onWait: (why) => reasons.push(why),
    });
    expect(answer.left).toBe(true);
    expect(reasons.join()).toMatch(/leaves when .* votes in its place/);
    expect(await old.process.exited()).toMatchObject({ code: 0 });
    expect(await namesIn(client, 'voter')).toEqual(names(running()));
  });

  it('stays, and says why, if the others would be no quorum', async () => {
    const head = await leader();
    const [down, asked] = running().filter((member) => member !== head) as [TestMember, TestMember];
    const id = await idOf(asked);
    // Before the leader takes it for silent.
    await down.process.end('SIGKILL');
    await expect(client.ladder.leave(id)).rejects.toThrow(/the quorum needs .* nobody can take its place/);
    await load.more(5);
    down.process.start();
    await seen('a rollout may go on', async () => (await fetch(`${down.clientUrl}/readyz/rollout`)).ok);
    expect(await namesIn(client, 'voter')).toEqual(names(running()));
  });

  it('goes at SIGTERM together with another, without a spare; both return, with their data and without', async () => {
    onTestFailed(() => console.error(members.map(({ process }) => process.output).join('\n\n')));
    // It has --join, by which it finds the cluster with an empty disk.
    const joiner = members[3] as TestMember;
    const both = [joiner, [await leader(), ...running()].find((member) => member !== joiner) as TestMember];
    const exits = await Promise.all(both.map(({ process }) => process.end('SIGTERM')));
    expect(exits).toMatchObject([{ code: 0 }, { code: 0 }]);
    await load.more(5);
    const [last] = running() as [TestMember];
    expect(await namesIn(client, 'voter')).toEqual([last.name]);
    await expect(client.ladder.leave(await idOf(last))).rejects.toThrow(/only voter, and nobody can take its place/);
    await rm(joiner.dataDir, { recursive: true });
    for (const { process } of both) process.start();
    await voted(client, names(running()));
    await load.stop();
    await expectNothingLost(client, load);
  });

  it('is taken off the register if it only stands by', async () => {
    const spare = members.find(({ process }) => !process.running) as TestMember;
    spare.process.start();
    await seen('it stands by', async () => spare.process.output.includes('registered as a standby'));
    expect(await spare.process.end('SIGTERM')).toMatchObject({ code: 0 });
    await seen('no standby is missed', async () => (await ladderStatus(client)).standbys === 0);
  });

  it('does not wait for its time if all machines stop', async () => {
    const all = running();
    const beganMs = performance.now();
    const exits = await Promise.all(all.map(({ process }) => process.end('SIGTERM')));
    expect(exits.filter(({ code }) => code !== 0)).toMatchObject([{ code: 1 }]);
    expect(performance.now() - beganMs).toBeLessThan(100_000);
    const outputs = all.map(({ process }) => process.output);
    expect(outputs.filter((output) => /has not left the cluster: .* is the only voter/.test(output))).toHaveLength(1);
  });
});
