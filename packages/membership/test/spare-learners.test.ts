import { expect, it } from 'vitest';
import type { MemberView, StandbyView } from '../src/index.js';
import type { SparePolicy } from '../src/internal/index.js';
import { everyCluster, everyClusterWithLosses } from './model/every-cluster.js';
import { exhaust } from './model/exhaust.js';
import { World } from './model/world.js';
import { learner, NOW_MS, planned, STEADY, silentFor, standby, voter } from './views.js';

const VOTERS = [voter(1), voter(2), voter(3)];
const ONE_DOWN = [voter(1), voter(2), voter(3, silentFor(20_000))];
const RESERVED = standby(9, { reservation: { token: 1, term: 7, purpose: 'size', forMemberId: 0 } });

const spare = (id: number, rest: Partial<MemberView> = {}) => learner(id, { origin: 'automation', ...rest });

function withSpares(members: MemberView[], standbys: StandbyView[] = [], settings: Partial<SparePolicy> = {}) {
  return planned(members, { activeSize: 3, spareLearners: true, ...settings }, { standbys });
}

it('standbys become learners one at a time', () => {
  expect(withSpares(VOTERS, [standby(8), standby(9)]).does).toEqual(['reserve 8 size 0']);
  expect(withSpares(VOTERS, [standby(8), RESERVED]).does).toEqual(['activate 9 size 0']);
});

it('a spare is surplus only beyond maxLearners, or when the setting is off', () => {
  const members = [...VOTERS, spare(4), spare(5)];
  expect(withSpares(members, [], { maxLearners: 2 }).does).toEqual([]);
  expect(withSpares(members, [], { maxLearners: 1 }).does).toEqual(['remove 4 surplus']);
  expect(withSpares(members, [], { spareLearners: false }).does).toEqual(['remove 4 surplus']);
});

it('a spare replaces a lost voter, and fills a larger size', () => {
  expect(withSpares([...ONE_DOWN, spare(4)]).does).toEqual(['swap 3 for 4']);
  expect(withSpares([...VOTERS, spare(4)], [], { activeSize: 5 }).does).toEqual(['promote 4']);
});

it('a spare keeps its data through an outage, but not its place among maxLearners', () => {
  const members = [...VOTERS, spare(4, silentFor(60_000))];
  expect(withSpares(members).does).toEqual([]);
  expect(withSpares(members, [RESERVED], { maxLearners: 1 }).does).toEqual(['activate 9 size 0']);
});

it.each([
  ['stalled', silentFor(300_000)],
  ['lost', { ...silentFor(2_000), lost: true }],
  ['left', { leaving: { waitsUntilMs: NOW_MS, stops: false } }],
])('a spare is removed with the cause %s', (cause, state) => {
  expect(withSpares([...VOTERS, spare(4, state)]).does).toEqual([`remove 4 ${cause}`]);
});

it('spares that cannot vote hold up no repair, even if none may be removed', () => {
  const slow = spare(4, { track: { ...STEADY, lastRoundMs: 5_000 } });
  const { does } = withSpares([...ONE_DOWN, slow], [RESERVED], { maxLearners: 1, maxAutoRemovals: 0 });
  expect(does).toEqual(['activate 9 failover 3']);
});

it.each([
  ['there are 2 learners, and maxLearners is 2', [spare(4), spare(5)], {}],
  ['n4 (0000000000000004) copies the state first', [spare(4, { replication: 'snapshot' })], {}],
  ['it is removed by an operator', [], { drained: true }],
  ['it is not connected', [], { connected: false }],
])('the plan says why a machine stays a standby: %s', (why, learners, state) => {
  const { does, full } = withSpares([...VOTERS, ...learners], [standby(9, state)], { maxLearners: 2 });
  expect(does).toEqual([]);
  expect(full.explain).toContain(`hold: standby s9 (0000000000000009) is not a learner: ${why}`);
});

it('the planner keeps its invariants and converges in a sample of small clusters', {
  tags: ['slow'],
  timeout: 120_000,
}, () => {
  const clusters = [...everyCluster(499), ...everyClusterWithLosses(499)].map((cluster, at) => ({
    ...cluster,
    policy: { ...cluster.policy, spareLearners: true, maxLearners: 2 + (at % 3) },
  }));
  expect(exhaust(clusters, 1).broken).toBe('');
});

it('the planner keeps its invariants in random runs that switch the setting', {
  tags: ['slow'],
  timeout: 120_000,
}, () => {
  for (let seed = 1; seed <= 5; seed++) {
    const world = new World(seed);
    for (let step = 0; step < 1_000; step++) {
      world.cluster = { ...world.cluster, policy: { ...world.cluster.policy, spareLearners: step % 250 < 200 } };
      expect(world.step(), `seed ${seed}, step ${step}`).toEqual([]);
    }
  }
});
