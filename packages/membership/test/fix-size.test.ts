import { describe, expect, it } from 'vitest';
import type { MemberView } from '../src/index.js';
import { fateOf, voters } from './fate.js';
import { learner, NOW_MS, planned, standby } from './views.js';

describe('an activeSize of auto', () => {
  const STANDBY = { standbys: [standby(20)] };
  const fixed = (size: number, why: string, places: number): string =>
    `size ${size} | set activeSize to ${size}: ${why} while it was auto; the number of voters, joining ones included, is ${places}`;

  it.each<[string, Partial<MemberView>, number, number]>([
    ['a learner that was added to vote', { promotion: 'join' }, 4, 5],
    ['no learner that waits for a command', { promotion: 'manual' }, 3, 3],
    ['no learner that is drained', { promotion: 'join', draining: true }, 3, 3],
    ['no learner that replaces a voter', { promotion: 'join', replaces: 3 }, 3, 3],
  ])('is set to a number when the first standby registers, counting %s', (_, how, places, size) => {
    expect(fateOf(0, [...voters(3), learner(4, how)], {}, STANDBY)[0]).toBe(fixed(size, 'standbys registered', places));
  });

  it('is set to a number when a voter leaves', () => {
    const members = voters(3, { 3: { leaving: { waitsUntilMs: NOW_MS, stops: false } } });
    expect(fateOf(0, members)[0]).toBe(fixed(3, 'a voter leaves', 3));
  });

  it('is fixed at nine at most; beyond that the operator is asked', () => {
    expect(planned(voters(9), {}, STANDBY)).toMatchObject({ does: ['size 9'], holds: [] });
    expect(fateOf(0, voters(10), {}, STANDBY)).toEqual([
      'size | standbys registered, and activeSize is auto; it cannot be fixed at 11, set it to 1 to 9',
    ]);
  });
});

describe('activeSize follows the replicas before anything else is done', () => {
  it.each([
    [2, 3, 1],
    [4, 5, 3],
    [6, 3, 3],
    [6, 5, 5],
  ])('%i replicas with maxVoters %i give activeSize %i', (count, maxVoters, size) => {
    const members = voters(4, { 4: { draining: true } });
    expect(fateOf(4, members, { activeSize: 7 }, { replicas: { count, maxVoters } })).toEqual([
      `size ${size} | set activeSize to ${size}: the replicas are scaled to ${count}`,
    ]);
  });
});

describe('the explanation of a vacancy', () => {
  const DRAINED = { draining: true };

  it.each<[MemberView[], string]>([
    [voters(1), 'there is 1 voter, and activeSize is 5'],
    [voters(4, { 3: DRAINED, 4: DRAINED }), 'there are 4 voters (n3, n4 to leave), and activeSize is 5'],
    [
      voters(2, { 2: { ordinal: 0 } }),
      'there are 2 voters, and activeSize is 5 (it follows the replicas, whose number is unknown now)',
    ],
  ])('counts the voters, and names those that leave (%#)', (members, text) => {
    expect(fateOf(0, members, { activeSize: 5 })).toContain(`no-standby | ${text}; there is no standby`);
  });
});
