import { expect, it } from 'vitest';
import { Comparison, type Digest } from '../src/state/comparison.js';

const VOTERS = [1, 2, 3];

/** One letter for each member: its hash, or `-` if it does not report. A fourth member is a learner. */
function round(comparison: Comparison, hashes: string, digestOf = (_id: number): Partial<Digest> => ({})): string {
  const index = comparison.index + 10;
  const ids = [...hashes].map((_, at) => at + 1);
  comparison.begin(index, VOTERS);
  for (const memberId of ids) {
    const hash = hashes[memberId - 1] as string;
    if (hash !== '-')
      comparison.report(index, { memberId, hash, isExact: true, basis: '', ...digestOf(memberId) }, ids);
  }
  return comparison.differing
    .map(({ memberId, verdict }) => `${memberId} ${verdict}`)
    .sort()
    .join(', ');
}

it.each([
  [['aaa'], ''],
  [['baa'], '1 outvoted'],
  [['aaab'], '4 outvoted'],
  [['abc'], '1 differs, 2 differs, 3 differs'],
  [['abca'], '1 differs, 2 differs, 3 differs, 4 differs'],
  [['ab-'], ''],
  [['ab-', '---'], '1 differs, 2 differs'],
  [['a--', '---'], ''],
  [['baa', 'abc'], '1 outvoted, 2 differs, 3 differs'],
  [['baa', '-aa'], '1 outvoted'],
  [['baa', 'bba'], '3 outvoted'],
  [['baa', 'aa-'], ''],
])('the rounds %j end with "%s"', (rounds, verdicts) => {
  const comparison = new Comparison();
  expect(rounds.map((hashes) => round(comparison, hashes)).at(-1)).toBe(verdicts);
});

it('a hash of serialize() never outvotes a member', () => {
  expect(round(new Comparison(), 'baa', () => ({ isExact: false }))).toBe('1 may-differ');
});

it('digests of different code are not compared', () => {
  expect(round(new Comparison(), 'baa', (id) => ({ basis: String(id === 1) }))).toBe('');
  expect(round(new Comparison(), 'baa', (id) => ({ isExact: id === 1 }))).toBe('');
});

it.each([
  ['baa', '211', '1 outvoted', true],
  ['bba', '221', '3 differs', true],
  ['bba', '121', '3 differs', true],
  ['abc', '221', '1 differs, 2 differs, 3 differs', true],
  ['aaab', '2111', '4 outvoted', false],
  ['aaab', '1111', '4 outvoted', false],
  ['aaa', '321', '', false],
])('the hashes %s of the versions %s end with "%s"', (hashes, versions, verdicts, spansVersions) => {
  const comparison = new Comparison();
  const digestOf = (id: number) => ({ basis: String(id), anyCode: { basis: '', version: Number(versions[id - 1]) } });
  expect(round(comparison, hashes, digestOf)).toBe(verdicts);
  expect(comparison.differing.some((one) => one.spansVersions)).toBe(spansVersions);
});

it('a late or repeated report is no vote', () => {
  const comparison = new Comparison();
  round(comparison, 'ab-');
  comparison.report(10, { memberId: 1, hash: 'a', isExact: true, basis: '' }, VOTERS);
  comparison.report(9, { memberId: 3, hash: 'a', isExact: true, basis: '' }, VOTERS);
  expect([comparison.differing, comparison.isUnsettled]).toEqual([[], true]);
});

it('a verdict names the last agreement, survives a save, and goes with its member', () => {
  const before = new Comparison();
  for (const hashes of ['aaa', 'bbb', 'cdd', 'eff']) round(before, hashes);
  const comparison = new Comparison(JSON.parse(JSON.stringify(before.save())));
  expect(comparison.differing).toEqual([{ memberId: 1, agreedIndex: 20, verdict: 'outvoted' }]);
  comparison.retain([2, 3]);
  expect(round(comparison, '---')).toBe('');
});

it('the survivor of a recovery serves at once', () => {
  const comparison = new Comparison();
  round(comparison, 'baa');
  comparison.retain([1]);
  expect(comparison.differing).toEqual([]);
});
