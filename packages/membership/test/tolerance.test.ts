import { expect, it } from 'vitest';
import { checkRollout, failureTolerance, type MemberView, redundancyProblems, zoneTolerance } from '../src/index.js';
import { learner, NOW_MS, policy, silentFor, standby, view, voter } from './views.js';

/** One voter for each letter, which is its zone. In `broken`, 23 means that n2 reports no connection to n3. */
function voters(zones: string, ...broken: number[]): MemberView[] {
  return [...zones].map((zone, at) =>
    voter(at + 1, {
      zone: zone.trim(),
      unconnectedIds: broken.filter((pair) => Math.floor(pair / 10) === at + 1).map((pair) => pair % 10),
    }),
  );
}

it.each([
  [3, [], 1],
  [3, [23], 0],
  [3, [32], 0],
  [5, [], 2],
  [5, [23], 1],
  [5, [23, 24, 25], 1],
  [5, [23, 45], 0],
  [5, [23, 24, 25, 34, 35, 45], 0],
])('%i voters without the links %j survive %i failures', (count, broken, expected) => {
  expect(failureTolerance(view(voters(' '.repeat(count), ...broken)))).toBe(expected);
});

it('a slow voter does not count', () => {
  expect(failureTolerance(view([voter(1), voter(2), voter(3, { slowByMs: 1500 })]))).toBe(0);
});

it('both halves of a joint configuration must survive', () => {
  expect(failureTolerance(view(voters('     '), { outgoingVoters: [1, 2, 3] }))).toBe(1);
});

it.each([
  ['spread', voters('abc'), 'abc'],
  ['most in one zone', voters('aba'), 'b'],
  ['with a broken link', voters('abc', 23), 'bc'],
  ['with one down', [...voters('ab'), voter(3, { zone: 'c', ...silentFor(5000) })], 'c'],
  ['with one in an unknown zone', voters('ab '), ''],
])('zoneTolerance reports which zone outages the cluster survives, for voters %s', (_, members, expected) => {
  const survived = zoneTolerance(view(members)).filter(({ survivesLoss }) => survivesLoss);
  expect(survived.map(({ zone }) => zone).join('')).toBe(expected);
});

it('missing voters, broken links and an avoidable majority in one zone are problems', () => {
  const codes = (...given: Parameters<typeof view>): string[] =>
    redundancyProblems(view(...given), policy({ activeSize: 3 })).map(({ code }) => code);
  expect(codes(voters('aba'))).toEqual([]);
  expect(codes(voters('a'))).toEqual(['under-size']);
  expect(codes(voters('abc', 23, 32))).toEqual(['link-down']);
  expect(codes(voters('aba'), { standbys: [standby(9, { zone: 'c' })] })).toEqual(['zone-majority']);
});

it('too few voters call for another machine only if no learner can take the vote', () => {
  const remedyWith = (state: Partial<MemberView>) =>
    redundancyProblems(view([...voters('aa'), learner(3, state)]), policy({ activeSize: 3 }))[0]?.remedy;
  expect(remedyWith({ promotion: 'auto' })).toMatch(/^Enough learners/);
  expect(remedyWith({ promotion: 'manual' })).toMatch(/^Start another machine/);
  expect(remedyWith({ promotion: 'auto', ...silentFor(60_000) })).toMatch(/^Start another machine/);
});

it('spares that already run are not counted among the machines to start', () => {
  const remedyOf = (...given: Parameters<typeof view>) =>
    redundancyProblems(view(...given), policy({ activeSize: 3 }))[0]?.remedy;
  expect(remedyOf(voters('a'))).toMatch(/^Start 2 more machines/);
  expect(remedyOf(voters('a'), { standbys: [standby(9)] })).toMatch(/^Start another machine/);
  expect(remedyOf([...voters('a'), learner(2)])).toMatch(/^Start another machine/);
});

it('a promotion is advised only if it gives no zone the majority', () => {
  const commandWith = (zones: string) => {
    const learners = [...zones].map((zone, at) => learner(3 + at, { zone, promotion: 'manual' }));
    const standbys = [standby(9, { zone: 'c', standbyOnly: true })];
    return redundancyProblems(view([...voters('ab'), ...learners], { standbys }), policy({ activeSize: 3 }))[0]
      ?.command;
  };
  expect([commandWith('b'), commandWith('bc')]).toEqual([undefined, { args: ['member', 'promote', 'n4'] }]);
});

it('a rollout waits while two other voters have no connection', () => {
  const check = checkRollout(view(voters('abc', 23)), { memberId: 0, waitingIds: [] }, policy(), NOW_MS);
  expect(check.ok).toBe(false);
});
