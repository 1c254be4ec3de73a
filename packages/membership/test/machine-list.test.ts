import { expect, it } from 'vitest';
import { machineListProblems } from '../src/diagnosis/machine-list.js';

const at = (host: string, role = 'voter', port = 2380) => ({ role, peerUrls: [`https://${host}:${port}`] });
const check = (listed: string, ...members: ReturnType<typeof at>[]) =>
  machineListProblems(members, (host) => listed.includes(host), 'the file');

it.each([
  ['abc', 'abc', false],
  ['abc', 'abd', false],
  ['abc', 'ade', true],
  ['a', 'a', false],
  ['a', 'abc', true],
  ['ab', 'abcd', true],
  ['abc', 'd', true],
])('the list %s with the voters %s is outdated: %s', (listed, voters, isOutdated) => {
  expect(check(listed, ...[...voters].map((host) => at(host)))).toHaveLength(isOutdated ? 1 : 0);
});

it('the note counts and lists voters only, and is no warning', () => {
  const [note] = check('ab', at('a', 'learner'), at('b', 'learner'), at('e'), at('[fd00::4]'));
  expect(note).toMatchObject({ code: 'machines-outdated', severity: 'info' });
  expect(note?.remedy.split('\n').at(-1)).toBe('machines: ["[fd00::4]", "e"]');
});

it('there is no note if the list cannot name a voter', () => {
  expect(check('a', at('b'), at('c'), at('d', 'voter', 12380))).toEqual([]);
});
