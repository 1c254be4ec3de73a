import { expect, it } from 'vitest';
import { lostProblem, memberArgument } from '../src/internal/index.js';
import { policy, voter } from './views.js';

it.each([
  [{}, /^Wait/],
  [{ paused: true }, /"ctl resume"/],
  [{ maxAutoRemovals: 0 }, /policy set maxAutoRemovals/],
])('under the policy %j, the advice for a wiped voter is %s', (settings, remedy) => {
  expect(lostProblem(policy(settings), voter(3)).remedy).toMatch(remedy);
});

it('a suggested command has the id if the name is shared, or is no plain word', () => {
  const members = ['a', 'b', 'b', '$(c)'].map((name, id) => ({ id, name }));
  const words = members.map((member) => memberArgument(member, members));
  expect(words).toEqual(['a', '0000000000000001', '0000000000000002', '0000000000000003']);
});
