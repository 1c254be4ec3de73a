import { expect, it } from 'vitest';
import { isSameOutput } from '../src/same-output.js';

it.each([
  ['ids', 'Member 489716ddd0aaf added', 'Member 000bc7f3a4eaa638 added'],
  ['times', 'at 2027-01-01T10:00:00.123Z', 'at 2028-02-03T04:05:06Z'],
  ['durations', 'down for 1m3s (0.4ms)', 'down for 7s (12ms)'],
  ['sizes', '20 kB of 76 GiB', '1.5 MB of 900 MiB'],
  ['positions in the log', 'index 12 in term 2', 'index 140 in term 3'],
  ['the leader', 'n1 leads\nn1  leader  ok\nn2  voter   ok', 'n2 leads\nn1  voter   ok\nn2  leader  ok'],
  ['padding', '+----+\n| a  |', '+------+\n|    a |\n'],
  ['wrapping', 'one two\n  three', 'one\n  two three'],
  ['lines that are left out', '...\nb\n  ...\ne\n...', 'a\nb\nc\nd\ne'],
])('outputs may differ in %s', (_, shown, printed) => {
  expect(isSameOutput(shown, printed)).toBe(true);
});

it.each([
  ['a word', 'n2 is down', 'n2 is up'],
  ['a name', 'n2 is down', 'n3 is down'],
  ['a count', '2 of 3 voters', '3 of 3 voters'],
  ['a revision', 'at revision 2', 'at revision 3'],
  ['an address', '10.0.0.1:2379', '10.0.0.1:2380'],
  ['a role', 'n1  leader  ok', 'n1  learner  ok'],
  ['a setting', 'RETENTION=1h', 'RETENTION=2h'],
  ['punctuation', 'a.c', 'abc'],
  ['a further line', 'a', 'a\nb'],
  ['a missing line', 'a\n...\nb', 'a'],
  ['the end of a line before a gap', 'a\n...', 'a b\nc'],
  ['the start of a line after a gap', '...\nc', 'a\nb c'],
  ['order', 'a\nb', 'b\na'],
  ['being empty', '', 'a'],
])('outputs must not differ in %s', (_, shown, printed) => {
  expect(isSameOutput(shown, printed)).toBe(false);
});

it('masks what a test declares to vary, and nothing else', () => {
  const varies = [/n[1-3]/];
  expect(isSameOutput('n4 replaced n1; n1 is down', 'n4 replaced n2; n2 is down', { varies })).toBe(true);
  expect(isSameOutput('n4 replaced n1', 'n5 replaced n1', { varies })).toBe(false);
});

it('counts each line once if the order is free', () => {
  const matches = (shown: string) => isSameOutput(shown, 'a\nb\nc', { anyOrder: true });
  expect(['c\na\nb', 'c\n...', 'c\na', 'a\na\n...'].map(matches)).toEqual([true, true, false, false]);
});
