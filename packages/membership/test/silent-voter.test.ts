import { describe, expect, it } from 'vitest';
import type { MemberView } from '../src/index.js';
import { fateOf, voters } from './fate.js';
import { learner, NOW_MS, planned, STEADY, silentFor, standby } from './views.js';

const FIVE = { activeSize: 5 };
const FALLS = { falls: [NOW_MS - 30_000, NOW_MS - 20_000, NOW_MS - 10_000] };
const JUST_BACK = { track: { ...STEADY, falls: [NOW_MS - 30_000] } };
const DUE = silentFor(20_000);

describe('the swap of a voter', () => {
  it.each<[string, Partial<MemberView>, Partial<MemberView>, string]>([
    [
      'is made with a learner that is ready',
      DUE,
      {},
      'swap 5 for 6 | swap: n6 becomes a voter in place of n5, since n5 has been unreachable for 20s',
    ],
    [
      'waits for a learner that is behind',
      DUE,
      { match: 0 },
      'replacing | n5 has been unreachable for 20s; n6 is to take its place',
    ],
    [
      'waits for a standby that was just activated',
      DUE,
      { origin: 'automation', started: false, ...silentFor(1_000) },
      'replacing | n5 has been unreachable for 20s; n6 was activated for its place, and has not begun yet',
    ],
    [
      'waits for the next silence of one that flaps',
      { track: { ...STEADY, ...FALLS } },
      {},
      'flapping | n5 keeps becoming unreachable; n6 takes its place when it does so next',
    ],
    [
      'is made at the next silence of one that flaps',
      silentFor(1_000, FALLS),
      {},
      'swap 5 for 6 | swap: n6 becomes a voter in place of n5, since n5 keeps becoming unreachable',
    ],
    [
      'is not made early with a learner that was unreachable too',
      silentFor(1_000, FALLS),
      JUST_BACK,
      'flapping for 14s | n5 keeps becoming unreachable; n6 was unreachable too, and takes its place only after a full outage',
    ],
    [
      'is made with that learner after a full outage',
      silentFor(15_000, FALLS),
      JUST_BACK,
      'swap 5 for 6 | swap: n6 becomes a voter in place of n5, since n5 keeps becoming unreachable',
    ],
  ])('%s', (_, old, comer, fate) => {
    expect(fateOf(5, [...voters(5, { 5: old }), learner(6, comer)], FIVE)).toContain(fate);
  });

  it('is not used for a drained voter, which must not remain as a learner', () => {
    expect(planned([...voters(5, { 5: { draining: true, ...DUE } }), learner(6)], FIVE).does).toEqual(['promote 6']);
  });

  it('delays the next swap, with a hold for both of its members', () => {
    const { does, holds } = planned([...voters(5, { 4: silentFor(30_000), 5: DUE }), learner(6), learner(7)], FIVE);
    expect(does).toEqual(['swap 4 for 6']);
    expect(holds.filter((held) => held.endsWith('next'))).toEqual(['5 next', '7 next']);
  });

  it('delays an activation, with a hold for the standby', () => {
    const reservation = { token: 1, term: 7, purpose: 'failover', forMemberId: 5 } as const;
    const members = [...voters(5, { 4: silentFor(30_000), 5: DUE }), learner(6)];
    const { does, full } = planned(members, FIVE, { standbys: [standby(9, { reservation })] });
    expect(does).toEqual(['swap 4 for 6']);
    expect(full.holds).toContainEqual({
      memberId: 0,
      registrationId: 9,
      reason: 'next',
      text: expect.stringMatching(/^activate standby s9 .*; another change goes first$/),
      untilMs: null,
    });
  });
});

describe('a voter that nothing replaces', () => {
  const fate = (how: Partial<MemberView>, activeSize: number | 'auto' = 5): string[] =>
    fateOf(5, voters(5, { 5: how }), { activeSize }).filter((line) => !/^(no-standby|suspect)/.test(line));

  it('is removed after removeDelay, but only if activeSize is set', () => {
    expect(fate(silentFor(1_800_000))).toEqual([
      'remove 5 silent, counted | remove n5: it has been unreachable for 30m',
    ]);
    expect(fate(silentFor(1_800_000), 'auto')).toEqual([
      'size | n5 has been unreachable for 30m; while activeSize is auto, only a command removes it',
    ]);
  });

  it('is not removed while it flaps, however long its down-time', () => {
    expect(fate(silentFor(20_000, { ...FALLS, silentSinceMs: NOW_MS - 3_600_000 }))).toEqual([
      'flapping for 50s | n5 keeps becoming unreachable, and is not removed for it',
    ]);
  });

  it('is removed after failoverAfter if it can never vote again', () => {
    expect(fate({ lost: true, ...silentFor(5_000) })).toEqual([
      'silent-delay for 10s | the machine of n5 is back without its data; after 15s without contact, it is removed',
    ]);
    expect(fate({ fault: 'vote-lost', ...silentFor(5_000) })).toEqual([
      expect.stringMatching(/^silent-delay for 10s \| n5 never votes again: .*; after 15s, it is removed$/),
    ]);
    expect(fate({ lost: true, ...silentFor(15_000) })).toEqual([
      'remove 5 lost, counted | remove n5: its machine is back without its data',
    ]);
  });

  it('is not removed while the length of its outage is unknown', () => {
    expect(planned(voters(5, { 5: { answers: false } }), FIVE).does).toEqual([]);
    expect(planned(voters(5, { 5: { answers: false, lost: true } }), FIVE).does).toEqual([]);
  });
});
