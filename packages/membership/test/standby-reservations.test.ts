import { describe, expect, it } from 'vitest';
import type { MemberView, Reservation, StandbyPurpose, StandbyView } from '../src/index.js';
import { learner, NOW_MS, planned, STEADY, silentFor, standby, voter } from './views.js';
import { actionTexts, holdsOf, n, s } from './wording.js';

const PAIR = [voter(1), voter(2)];
const TRIO = [...PAIR, voter(3)];
const SUSPECT = silentFor(2_000);
const OF_THREE = 'there are 2 voters, and activeSize is 3';

function reserved(id: number, purpose: StandbyPurpose, forMemberId: number, rest: Partial<Reservation> = {}) {
  return standby(id, { reservation: { token: 100 + id, term: 7, purpose, forMemberId, ...rest } });
}

describe('a reservation', () => {
  const TWO_SUSPECTS = [...TRIO, voter(4, silentFor(3_000)), voter(5, SUSPECT)];
  const heldFor = (id: number, memberId: number): string =>
    `suspect: ${s(id)} is reserved: ${n(memberId)} has been unreachable for ${memberId === 4 ? 3 : 2}s`;

  it.each<[string, StandbyView[]]>([
    ['stays with the voter that it was made for', [reserved(8, 'failover', 5), reserved(9, 'failover', 4)]],
    ['goes to another voter if its own is back', [reserved(8, 'failover', 3), reserved(9, 'failover', 4)]],
    ['yields to one for the same voter and the right purpose', [reserved(8, 'drain', 4), reserved(9, 'failover', 4)]],
  ])('%s', (_, standbys) => {
    const { does, full } = planned(TWO_SUSPECTS, { activeSize: 5 }, { standbys });
    expect(does).toEqual([]);
    expect(holdsOf(full, 0)).toEqual([heldFor(8, 5), heldFor(9, 4)]);
  });

  it('fills only one vacancy', () => {
    const standbys = [reserved(8, 'failover', 4)];
    expect(holdsOf(planned(TWO_SUSPECTS, { activeSize: 5 }, { standbys }).full, 5)).toContain(
      `no-standby: ${n(5)} has been unreachable for 2s; no standby can be activated: 1 reserved for another place`,
    );
  });

  it('is released if a standby with a lower id is reserved for the same vacancy', () => {
    const standbys = [reserved(9, 'size', 0), reserved(8, 'size', 0)];
    expect(planned(PAIR, { activeSize: 3 }, { standbys }).does).toEqual(['release 9', 'activate 8 size 0']);
  });

  it('is released with the reason', () => {
    const standbys = [reserved(8, 'size', 0), { ...reserved(9, 'size', 0, { term: 6 }), name: '' }];
    expect(actionTexts(planned(TRIO, { activeSize: 3 }, { standbys }).full)).toEqual([
      `release ${s(8)}: it is not needed now`,
      'release standby 0000000000000009: its reservation is of term 6',
    ]);
  });
});

describe('a standby', () => {
  const falls = [NOW_MS - 50_000, NOW_MS - 40_000, NOW_MS - 30_000];

  it.each<[string, StandbyPurpose, Partial<MemberView>]>([
    ['is being drained', 'drain', { draining: true }],
    ['is leaving', 'drain', { leaving: { waitsUntilMs: NOW_MS + 30_000, stops: false } }],
    ['keeps becoming unreachable', 'failover', { track: { ...STEADY, falls } }],
  ])('is activated at once for a voter that %s', (words, purpose, state) => {
    const { full } = planned([...PAIR, voter(3, state)], { activeSize: 3 }, { standbys: [reserved(9, purpose, 3)] });
    const text = `activate ${s(9)} as a learner: ${n(3)} ${words}`;
    expect(full.actions.at(-1)).toMatchObject({ type: 'activate', token: 109, purpose, forMemberId: 3, text });
  });

  it('is reserved for the vacancy, not for a voter whose replacement already votes', () => {
    const members = [...PAIR, voter(3, { replaces: 2 })];
    expect(planned(members, { activeSize: 3 }, { standbys: [standby(9)] }).does).toEqual(['reserve 9 size 0']);
  });

  it('waits while another is activated', () => {
    const standbys = [reserved(8, 'size', 0), reserved(9, 'size', 0)];
    const { does, full } = planned(TRIO, { activeSize: 5 }, { standbys });
    expect(does).toEqual(['activate 8 size 0']);
    expect(holdsOf(full, 0)).toEqual([`next: ${s(9)} is to be activated, and waits for the change that goes first`]);
  });

  it('waits while maxLearners is reached, counting a learner that has yet to start', () => {
    const begins = learner(5, { ...SUSPECT, origin: 'automation', started: false });
    const members = [...TRIO, learner(4, { promotion: 'manual' }), begins];
    const standbys = [reserved(9, 'size', 0)];
    const { does, full } = planned(members, { activeSize: 5, maxLearners: 2 }, { standbys });
    expect(does).toEqual([]);
    expect(holdsOf(full, 0)).toEqual([
      `too-many-learners: ${s(9)} is to be activated; there are 2 learners, and maxLearners is 2`,
    ]);
  });

  it('replaces an unreachable voter only with the trigger failover', () => {
    const members = [...PAIR, voter(3, SUSPECT)];
    const withFailover = (failover: boolean) => {
      const autoPromote = { join: true, size: !failover, failover };
      return planned(members, { activeSize: 3, autoPromote }, { standbys: [standby(9)] });
    };
    expect(withFailover(true).does).toEqual(['reserve 9 failover 3']);
    expect(withFailover(false).does).toEqual([]);
    expect(holdsOf(withFailover(false).full, 3)).toContain(
      `trigger-off: ${n(3)} has been unreachable for 2s; no standby is activated for that, since autoPromote is without failover`,
    );
  });

  it('is not reserved if a scale-down excludes it, or it does not support the cluster protocol', () => {
    const standbys = [standby(8, { ordinal: 3, protocol: { min: 1, max: 2 } }), standby(9)];
    const rest = { standbys, protocol: 2, replicas: { count: 3, maxVoters: 3 } };
    expect(holdsOf(planned(PAIR, { activeSize: 3 }, rest).full, 0)).toEqual([
      `no-standby: ${OF_THREE}; no standby can be activated: 1 of another protocol, 1 scaled away`,
    ]);
  });

  it.each<[string, Partial<StandbyView>]>([
    ['unreachable for removeDelay', { lastSeenMs: NOW_MS - 1_800_000 }],
    ['scaled away', { ordinal: 5 }],
  ])('is dropped from the registry, with its reservation, if it is disconnected and %s', (words, state) => {
    const standbys = [reserved(9, 'size', 0), standby(8)].map((one) => ({ ...one, connected: false, ...state }));
    const { full } = planned(TRIO, { activeSize: 3 }, { standbys, replicas: { count: 3, maxVoters: 3 } });
    const text = `forget 2 standbys that were ${words}`;
    expect(full.actions).toMatchObject([{ type: 'forget', registrationIds: [8, 9], text }]);
  });
});
