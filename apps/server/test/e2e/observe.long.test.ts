// What observers cost, how soon they see a new leader, and whether previews come true. It prints its figures.
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Client, type WhatIf } from '@understudy/client';
import { expectEventually, TestCluster, type TestMember } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { leaderOf, namesIn, Observation } from './observation.js';

const WINDOW_MS = 15_000;
const STREAMS = 20;

async function start(flags: readonly string[] = [], voters = 3): Promise<TestCluster> {
  const cluster = await TestCluster.start({ flags, voters });
  onTestFinished(() => cluster.stop());
  return cluster;
}

function observe(members: readonly TestMember[]): Observation {
  const observation = new Observation({ endpoints: members.map(({ clientUrl }) => clientUrl) }, { findVoters: true });
  onTestFinished(() => observation.close());
  return observation;
}

/** Of one processor, in percent, while `WINDOW_MS` pass. */
async function processorShare({ process }: TestMember): Promise<number> {
  const ticks = (): number => {
    const [, , , , , , , , , , , user, system] =
      readFileSync(`/proc/${process.pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
    return Number(user) + Number(system);
  };
  const before = ticks();
  await setTimeout(WINDOW_MS);
  return (1000 * (ticks() - before)) / WINDOW_MS;
}

async function sentToPeers({ clientUrl }: TestMember): Promise<number> {
  const text = await (await fetch(`${clientUrl}/metrics`)).text();
  return [...text.matchAll(/^etcd_network_peer_sent_bytes_total\S* (\d+)/gm)].reduce(
    (sum, [, bytes]) => sum + Number(bytes),
    0,
  );
}

it.skipIf(process.platform !== 'linux')(
  'twenty streams at a follower ask the leader no more than one',
  { timeout: 600_000 },
  async () => {
    const cluster = await start(['--election-timeout=5000']);
    const leader = await cluster.leader();
    const follower = cluster.members.find((member) => member !== leader) as TestMember;
    const measure = async (streams: number, at: TestMember): Promise<number> => {
      const observations = Array.from({ length: streams }, () => observe([at]));
      for (const observation of observations) await observation.until('a state', ({ state }) => state.confirmed);
      const before = await sentToPeers(leader);
      const share = await processorShare(leader);
      const bytes = (await sentToPeers(leader)) - before;
      await Promise.all(observations.map((observation) => observation.close()));
      console.log(
        `${streams} streams at ${at === leader ? 'the leader' : 'a follower'}: ${share.toFixed(1)} % of a processor, ${bytes} bytes to peers`,
      );
      return bytes;
    };
    const one = await measure(1, follower);
    const twenty = await measure(STREAMS, follower);
    await measure(STREAMS, leader);
    const none = await measure(0, leader);
    expect(twenty).toBeLessThan(1.5 * one);
    expect(none).toBeLessThan(one);
  },
);

it('a new leader shows within a second of its election, also to an observer of the old one', {
  timeout: 600_000,
}, async () => {
  const cluster = await start();
  const delays: number[] = [];
  for (let round = 0; round < 5; round++) {
    const old = await cluster.leader();
    const observations = cluster.members.map((member) => observe([member]));
    for (const observation of observations)
      await observation.until('all', ({ state }) => state.condition === 'healthy');
    await old.process.end('SIGKILL');
    for (const observation of observations) {
      const {
        state: { status },
      } = await observation.until('a new leader', (picture) => (leaderOf(picture) ?? old.name) !== old.name);
      const isElection = ({ kind, term }: { kind: string; term: number }): boolean =>
        kind === 'election' && term === status?.term;
      const { events } = await observation.until('its event', ({ events }) => events.some(isElection));
      const first = observation.pictures.find(({ state }) => state.confirmed && state.status?.term === status?.term);
      delays.push((first?.state.timeMs ?? Number.NaN) - (events.find(isElection)?.timeMs ?? Number.NaN));
      await observation.close();
    }
    old.process.start();
    await old.process.answers(`${old.clientUrl}/health`);
  }
  const median = delays.sort((a, b) => a - b)[delays.length >> 1];
  console.log(`from an election to the state with it: ${median} ms in the median, at most ${delays.at(-1)} ms`);
  expect(median).toBeLessThan(1000);
});

it('previews come true, and the events outlast a restart of all members', { timeout: 600_000 }, async () => {
  const cluster = await start([
    '--policy=activeSize=3 failoverAfter=60s stabilizationTime=300ms standbySyncInterval=500ms',
  ]);
  const spares = await Promise.all(['s1', 's2', 's3', 's4'].map((name) => cluster.prepareMachine(name)));
  for (const spare of spares) spare.process.start();
  await using client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 60_000 });
  await client.put('key', 'value');
  const observation = observe(cluster.members);
  await observation.until(
    'the standbys',
    ({ state }) => state.standbys.filter(({ connected }) => connected).length === 4,
  );
  const comesTrue = async (scenario: WhatIf, command: (id: number) => Promise<unknown>): Promise<void> => {
    const { state } = await observation.until(
      'rest',
      ({ state }) => state.condition === 'healthy' && state.next.length === 0,
    );
    const { steps, refusal } = await client.ladder.whatIf(scenario);
    expect(refusal).toBe('');
    await command(state.status?.members.find(({ name }) => name === scenario.command?.machine)?.id ?? 0);
    const roles = (...wanted: string[]): string =>
      `${steps
        .at(-1)
        ?.machines.filter(({ role }) => wanted.includes(role))
        .map(({ name }) => name)
        .sort()}`;
    await observation.until(
      `voters ${roles('voter', 'leader')}`,
      (picture) =>
        `${namesIn(picture, 'voter')}` === roles('voter', 'leader') &&
        `${namesIn(picture, 'learner')}` === roles('learner'),
    );
  };
  const someVoter = async (): Promise<string> => namesIn(await client.ladder.picture(), 'voter')[0] as string;
  await comesTrue({ command: { type: 'drain', machine: 'n1' } }, (id) => client.ladder.drain(id));
  await comesTrue({ command: { type: 'demote', machine: 'n2' } }, (id) => client.ladder.demote(id));
  const atItself = { endpoint: cluster.member('n3').clientUrl };
  await comesTrue({ command: { type: 'remove', machine: 'n3' } }, (id) => client.cluster.memberRemove(id, atItself));

  await comesTrue({ command: { type: 'leave', machine: await someVoter() } }, (id) => client.ladder.leave(id));

  const { events } = await client.ladder.picture();
  const commands = events.filter(({ kind }) => kind === 'command').map(({ text }) => text);
  expect(commands).toEqual(['drain n1', 'member demote n2', 'member remove n3', expect.stringMatching(/^leave s\d$/)]);
  await Promise.all(
    cluster.members.filter(({ process }) => process.running).map(({ process }) => process.end('SIGKILL')),
  );
  for (const spare of spares) spare.process.start();
  await expectEventually('the same events', async () => {
    const after = (await client.ladder.picture()).events;
    expect(after.slice(0, events.length)).toEqual(events);
    return true;
  });
});

it('the state has the status of backups', { timeout: 600_000 }, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'backups-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const cluster = await start([`--backup-url=${pathToFileURL(folder)}`, '--backup-interval=1s'], 1);
  const observation = observe(cluster.members);
  await observation.until('a good backup', ({ state }) => (state.backup?.lastGoodMs ?? 0) > 0);
});
