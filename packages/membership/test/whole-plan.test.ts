import { describe, expect, it } from 'vitest';
import { type Action, type ClusterView, changesConfig, type MemberView } from '../src/index.js';
import { learner, NOW_MS, planned, STEADY, silentFor, standby, voter } from './views.js';
import { holdsOf, n } from './wording.js';

const PAIR = [voter(1), voter(2)];
const TRIO = [...PAIR, voter(3)];
const DOWN = silentFor(20_000);
const FULL = { ...DOWN, fault: 'disk-full' } as const;

describe('a plan in which all actions are blocked', () => {
  const NO_QUORUM = 'leadership-unconfirmed: no quorum has just answered this leader';
  const IN_FLIGHT = 'config-in-flight: another change of the configuration is under way';
  // One is ready to be promoted, and one will be by time alone.
  const LEARNERS = [learner(4), learner(5, { track: { ...STEADY, closeSinceMs: NOW_MS } })];

  it.each<[string, MemberView[], Partial<ClusterView>]>([
    [NO_QUORUM, [...PAIR, voter(3, FULL)], { leadershipConfirmed: false }],
    [NO_QUORUM, [voter(1), voter(2, DOWN), voter(3, DOWN), learner(6, FULL)], {}],
    [
      'leadership-unconfirmed: the voters that answer and can write are not a quorum',
      [voter(1), voter(2, DOWN), voter(3, { ...DOWN, fault: 'disk-failed' })],
      {},
    ],
    [
      'leadership-unconfirmed: no quorum of the voters before the change or after it has just answered this leader',
      [...TRIO, learner(6, DOWN)],
      { outgoingVoters: [1, 6] },
    ],
    ['nothing-committed: nothing is committed in term 7 yet', TRIO, { committedInTerm: false }],
    [IN_FLIGHT, TRIO, { configInFlight: true }],
    [IN_FLIGHT, TRIO, { outgoingVoters: [1] }],
  ])('gives the reason, and schedules no next check: %s', (why, members, rest) => {
    const { full } = planned([...members, ...LEARNERS], {}, rest);
    expect(full).toMatchObject({ actions: [], nextCheckAtMs: null });
    expect(holdsOf(full, 0)).toEqual([why]);
  });

  it('announces no failover and no removal during a pause', () => {
    const members = [voter(1), voter(2), voter(3, silentFor(9000))];
    const delays = (paused: boolean) =>
      planned(members, { activeSize: 3, paused })
        .full.holds.map(({ text }) => text)
        .filter((text) => text.includes('; after '));
    expect(delays(false)).toEqual([
      `${n(3)} has been unreachable for 9s; after 30m, it is removed`,
      `${n(3)} has been unreachable for 9s; after 15s, another may take its place`,
    ]);
    expect(delays(true)).toEqual(delays(false).map((text) => `but for the pause: ${text}`));
  });

  it('lists the blocked actions only if the cause is a pause', () => {
    const members = [...TRIO, learner(4)];
    const state = '3 of 3 voters answer; quorum 2, spare voters 1';
    expect(planned(members, { paused: true }).full.explain).toEqual([
      state,
      `but for the pause: promote ${n(4)}, 0 entries behind`,
      'hold: automation is paused',
    ]);
    expect(planned(members, {}, { committedInTerm: false }).full.explain).toEqual([
      state,
      'hold: nothing is committed in term 7 yet',
    ]);
  });
});

describe('a plan', () => {
  it('still acts if there is a quorum only when voters with full disks are counted', () => {
    const members = [voter(1), voter(2, FULL), voter(3, FULL), voter(4, DOWN), voter(5, silentFor(60_000))];
    expect(planned([...members, learner(6)], { activeSize: 5 }).does).toEqual(['swap 5 for 6']);
  });

  it('does not shrink below the failure tolerance of activeSize', () => {
    const members = [...[1, 2, 3, 4, 5, 6].map((id) => voter(id)), voter(7, { ...silentFor(2_000), pinned: true })];
    const { does, holds } = planned(members, { activeSize: 5 });
    expect(does).toEqual([]);
    expect(holds).toContain('6 slack');
  });

  it('adjusts activeSize to the replica count before any other action', () => {
    const replicas = { count: 5, maxVoters: 5 };
    const { does, holds } = planned([...TRIO, learner(4)], { activeSize: 1 }, { replicas });
    expect([does, holds]).toEqual([['size 5'], []]);
  });

  it.each<[string, MemberView[]]>([
    ['swap 3 for 4', [...PAIR, voter(3, DOWN), learner(4)]],
    ['remove 4 lost', [...TRIO, learner(4, { ...DOWN, lost: true })]],
  ])('has no holds for the members that it changes: %s', (action, members) => {
    const { does, holds } = planned([...members, learner(5, { promotion: 'manual' })], { activeSize: 3 });
    expect([does, holds]).toEqual([[action], ['5 manual']]);
  });

  it('explains why a voter that answers adds no failure tolerance', () => {
    expect(planned([...PAIR, voter(3, { recovering: true })]).full.explain).toEqual([
      '3 of 3 voters answer; quorum 2, spare voters 0',
      `${n(3)} counts in no quorum until it has refetched its log`,
    ]);
  });

  it('schedules no next check for a connected standby', () => {
    expect(planned(TRIO, { activeSize: 3 }, { standbys: [standby(9)] }).full.nextCheckAtMs).toBeNull();
  });
});

it('only promote, swap, remove and activate change the configuration', () => {
  const stamp = { term: 7, configIndex: 42, text: '' };
  const place = { registrationId: 9, purpose: 'size', forMemberId: 0 } as const;
  const actions: Action[] = [
    { ...stamp, type: 'promote', memberIds: [4] },
    { ...stamp, type: 'swap', promoteId: 4, demoteId: 3 },
    { ...stamp, type: 'remove', memberIds: [3], cause: 'drained', automatic: false },
    { ...stamp, type: 'activate', ...place, token: 5, promotion: 'auto', triggers: {} },
    { ...stamp, type: 'reserve', ...place },
    { ...stamp, type: 'release', registrationId: 9, token: 5 },
    { ...stamp, type: 'forget', registrationIds: [9] },
    { ...stamp, type: 'transfer-leadership', toId: 2 },
    { ...stamp, type: 'alarm', alarm: 'stalled', memberId: 4, raised: true },
    { ...stamp, type: 'fix-active-size', size: 3 },
  ];
  expect(actions.filter(changesConfig).map(({ type }) => type)).toEqual(['promote', 'swap', 'remove', 'activate']);
});
