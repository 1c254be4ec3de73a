import { expect, it } from 'vitest';
import { type RecoveryCandidate, recoveryAdvice } from '../src/index.js';

function up(name: string, term: number, index: number, stateLost = false): RecoveryCandidate {
  return { name, isVoter: true, answers: true, logEnd: { term, index, stateLost } };
}

const DOWN = ['x', 'y', 'z'].map((name) => ({ name, isVoter: true, answers: false, logEnd: undefined }));
const advice = (...members: RecoveryCandidate[]): string => recoveryAdvice([...members, ...DOWN]).join('\n');
const chosen = (...members: RecoveryCandidate[]) => /"ctl recover DATA-DIR" on (\w+)/.exec(advice(...members))?.[1];

it.each([
  ['a later term beats a longer log', up('a', 2, 900), up('b', 3, 40)],
  ['the index decides within a term', up('a', 3, 39), up('b', 3, 40)],
  ['a learner can be the best survivor', up('a', 3, 39), { ...up('b', 3, 40), isVoter: false }],
  ['an intact state decides between equal logs', up('a', 3, 40, true), up('b', 3, 40)],
  ['an old report of an unreachable member does not count', { ...up('a', 9, 900), answers: false }, up('b', 3, 40)],
])('%s', (_claim, a, b) => {
  expect([chosen(a, b), chosen(b, a)]).toEqual(['b', 'b']);
});

it('names the members that it could not compare', () => {
  expect(advice(up('a', 3, 40))).toMatch(/Start 2 of x, y and z.*last term 3, last index 40.*x, y and z is unknown/s);
});

it('recommends no member if a survivor does not report its last term', () => {
  const members = [up('a', 3, 40), { ...up('b', 0, 0), logEnd: undefined }];
  expect(chosen(...members)).toBeUndefined();
  expect(advice(...members)).toMatch(/--dry-run.*b, x, y and z is unknown/);
});

it('recommends no member if the most recent log has no usable state', () => {
  expect(chosen(up('a', 3, 39), up('b', 3, 40, true))).toBeUndefined();
});

it('does not advise a recovery while a quorum answers', () => {
  expect(advice(...['a', 'b', 'c', 'd'].map((name) => up(name, 1, 1)))).not.toContain('recover');
});

it('blames a slow disk for a long election only if the quorum needs it', () => {
  const voter = (name: string, answers = true) => ({ name, isVoter: true, answers, logEnd: undefined });
  const two = [voter('a'), { ...voter('b'), hasSlowDisk: true }];
  expect(recoveryAdvice([...two, voter('c', false)]).join(' ')).toMatch(/slow storage of b\..*start c again/);
  expect(recoveryAdvice([...two, voter('c')]).join(' ')).toMatch(/a few seconds.*peer URLs/);
});
