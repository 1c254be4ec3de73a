import { describe, expect, it } from 'vitest';
import type { MemberView, StandbyView } from '../src/index.js';
import { type Changes, fateOf, voters } from './fate.js';
import { learner, planned, silentFor, standby, voter } from './views.js';

const THREE = { activeSize: 3 };
const REPLICAS = { replicas: { count: 6, maxVoters: 3 } };

/** Voters with these ordinals, and the ids from 1. */
const pods = (ordinals: readonly number[], changes: Changes = {}): MemberView[] =>
  ordinals.map((ordinal, place) => voter(place + 1, { ordinal, ...changes[place + 1] }));
const zones = (names: string): Changes => Object.fromEntries([...names].map((zone, place) => [place + 1, { zone }]));

describe('a vote among replicas', () => {
  const planWith = (members: readonly MemberView[], how: Partial<StandbyView>) =>
    planned(members, THREE, { standbys: [standby(9, how)], ...REPLICAS });

  it.each<[string, MemberView[], Partial<StandbyView>, number]>([
    ['to an emptier zone, even with a higher ordinal', pods([0, 1, 2], zones('aab')), { ordinal: 3, zone: 'c' }, 2],
    ['not from a voter that an operator added', pods([0, 2, 4], { 3: { pinned: true } }), { ordinal: 1 }, 2],
    ['not from a voter that is no replica', [...pods([0, 2]), voter(3)], { ordinal: 1 }, 2],
  ])('moves %s', (_, members, how, fromId) => {
    expect(planWith(members, how).does).toEqual([`reserve 9 size ${fromId}`]);
  });

  it.each<[string, MemberView[], Partial<StandbyView>]>([
    ['the standby has a higher ordinal', pods([0, 1, 2]), { ordinal: 3 }],
    ['the standby is no better', pods([0, 1, 2]), { ordinal: 2 }],
    ['each voter has a zone to itself', pods([0, 1, 2], zones('abc')), { ordinal: 3, zone: 'd' }],
    ['the better machine may only stand by', pods([0, 2, 4]), { ordinal: 1, standbyOnly: true }],
    ['a voter refetches its log', pods([0, 2, 4], { 2: { recovering: true } }), { ordinal: 1 }],
  ])('stays if %s', (_, members, how) => {
    expect(planWith(members, how)).toMatchObject({ does: [], holds: [] });
  });

  it('does not move until the previous move has completed', () => {
    expect(planWith(pods([0, 2, 3, 4]), { ordinal: 1 }).does).toEqual(['remove 4 over-size']);
  });

  it('moves one at a time, and its standby is activated as soon as it is reserved', () => {
    const members = pods([0, 3, 4]);
    const standbys = [standby(8, { ordinal: 1 }), standby(9, { ordinal: 2 })];
    expect(fateOf(3, members, THREE, { standbys, ...REPLICAS })).toEqual([
      expect.stringMatching(/^reserve 8 size 3 \| .*: the vote of n3 moves to a lower ordinal$/),
    ]);
    const reservation = { token: 1, term: 7, purpose: 'size', forMemberId: 3 } as const;
    expect(planWith(members, { ordinal: 1, reservation }).does).toEqual(['activate 9 size 3']);
  });

  const UNSTARTED = { started: false, ...silentFor(1_000) };

  it.each<[string, Partial<MemberView>, string[]]>([
    ['goes to a learner with a lower ordinal', { ordinal: 1 }, ['swap 3 for 4']],
    ['does not go to one with a higher ordinal', { ordinal: 5 }, ['remove 4 surplus']],
    ['does not go to one that is no replica', {}, ['remove 4 surplus']],
    ['waits for one that has yet to start and tell its ordinal', UNSTARTED, []],
    ['does not wait for one whose ordinal is known to be higher', { ordinal: 5, ...UNSTARTED }, ['remove 4 surplus']],
  ])('%s', (_, how, does) => {
    const members = [...pods([0, 2, 4]), learner(4, { origin: 'automation', ...how })];
    expect(planned(members, THREE, REPLICAS).does).toEqual(does);
  });
});

describe('the zone of a standby', () => {
  it.each<[string, string, number, number]>([
    ['outweighs one failed activation, if the other would give a zone most voters', 'ab', 1, 9],
    ['does not outweigh two', 'ab', 2, 8],
    ['outweighs none, if the other would give a zone only half of the voters', 'abc', 1, 8],
  ])('%s', (_, names, failedActivations, chosen) => {
    const standbys = [standby(8, { zone: 'a' }), standby(9, { zone: 'z', failedActivations })];
    const { does } = planned(voters(names.length, zones(names)), { activeSize: names.length + 1 }, { standbys });
    expect(does).toEqual([`reserve ${chosen} size 0`]);
  });

  it('counts as empty if its only voter is the one to be replaced', () => {
    const members = voters(3, { ...zones('ab'), 3: { zone: 'c', ...silentFor(1_000) } });
    const standbys = [standby(7, { zone: 'a' }), standby(8, { zone: 'c' }), standby(9, { zone: 'd' })];
    expect(planned(members, THREE, { standbys }).does).toEqual(['reserve 8 failover 3']);
  });
});
