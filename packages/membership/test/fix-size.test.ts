import { describe, expect, it } from 'vitest';
import { sizeAfter } from '../src/commands/size-change.js';
import type { MemberView } from '../src/index.js';
import { sizeToSurvive, sizeToVote } from '../src/planner/size-advice.js';
import { fateOf, voters } from './fate.js';
import { learner, NOW_MS, planned, policy, silentFor, standby, view } from './views.js';

describe('an activeSize of auto', () => {
  const STANDBY = { standbys: [standby(20)] };
  const fixed = (size: number, why: string, places: number): string =>
    `size ${size} | set activeSize to ${size}: ${why}, and the number of voters is ${places}`;

  it.each<[string, Partial<MemberView>, number, number]>([
    ['no learner that has yet to vote', { promotion: 'join' }, 3, 3],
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
      'size | standbys registered, and the number of voters is 10; activeSize cannot become 11, set it to 1 to 9',
    ]);
  });
});

describe('a size that the automation has recorded', () => {
  const recorded = (activeSize: number) => ({ activeSize, activeSizeBy: 'automation' }) as const;
  const JOINING = learner(10, { promotion: 'join' });

  it('rises for a learner that was added to vote, once it is ready', () => {
    expect(planned([...voters(3), JOINING], recorded(3)).does).toEqual(['size 4']);
    expect(planned([...voters(3), { ...JOINING, match: 0 }], recorded(3)).does).toEqual([]);
  });

  it('rises neither to two nor beyond nine', () => {
    expect(planned([...voters(1), JOINING], recorded(1))).toMatchObject({ does: [], holds: ['10 two-voters'] });
    expect(planned([...voters(9), JOINING], recorded(9)).does).toEqual([]);
  });

  it('follows no command among replicas, even while their number is unknown', () => {
    const pods = voters(5, { 1: { ordinal: 0 } });
    expect(planned([...pods, JOINING], recorded(5)).does).toEqual([]);
    expect(sizeAfter(view(pods), policy(recorded(5)), 'remove', 5)).toBeUndefined();
  });

  it('keeps a free place for a learner that has not started, until learnerStall', () => {
    const after = (ms: number) =>
      planned([...voters(2), { ...JOINING, ...silentFor(ms), started: false }], recorded(3), {
        standbys: [standby(20)],
      });
    expect([after(299_000).does, after(300_000).does]).toEqual([[], ['reserve 20 size 0']]);
  });
});

describe('the size to advise', () => {
  it('is given for the learners that a set size leaves no place for', () => {
    const added = [4, 5].map((id) => learner(id, { promotion: 'join', addedAtMs: id }));
    const advice = (given: Parameters<typeof policy>[0]) =>
      added.map((one) => sizeToVote(view([...voters(3), ...added]), policy(given), one));
    expect(advice({ activeSize: 3 })).toEqual([5, 5]);
    expect(advice({ activeSize: 4 })).toEqual([undefined, 5]);
    expect(advice({ activeSize: 3, activeSizeBy: 'automation' })).toEqual([undefined, undefined]);
  });

  it('is three for one voter beside two standbys that could vote', () => {
    const advice = (standbyOnly: boolean) =>
      sizeToSurvive(
        view(voters(1), { standbys: [standby(20), standby(21, { standbyOnly })] }),
        policy({ activeSize: 1 }),
      );
    expect([advice(false), advice(true)]).toEqual([3, undefined]);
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
