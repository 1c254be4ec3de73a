import { expect, it } from 'vitest';
import { pauseForCost } from '../../src/integrity/hash-check.js';
import { type Answer, contradict, verdictsOf } from '../../src/integrity/verdicts.js';

const SAME = { hash: 1, hashRevision: 9, compactRevision: 4, revision: 9, protocol: 7, isElsewhere: false };
const OTHER = { hash: 2 };
const AHEAD = { isElsewhere: true, hashRevision: 10, hash: 3 };

/** The first answer is that of the member that compares; null stands for none. Members after the voters are learners. */
it.each<[string, number, (Partial<Answer> | null)[], string | undefined]>([
  ['agrees with all', 3, [{}, {}, {}], 'agrees'],
  ['agrees with a majority', 3, [{}, {}, OTHER], 'agrees'],
  ['is outvoted by both other voters', 3, [OTHER, {}, {}], 'outvoted'],
  ['is outvoted as a learner of one voter', 1, [OTHER, {}], 'outvoted'],
  ['is not outvoted by the other of two voters', 2, [OTHER, {}], 'differs'],
  ['is not outvoted in an even split', 4, [OTHER, OTHER, {}, {}], 'differs'],
  ['is not outvoted while the third voter is away', 3, [OTHER, {}, null], 'differs'],
  ['is not outvoted by two of five voters', 5, [OTHER, {}, {}, null, null], 'differs'],
  ['is not outvoted by learners', 2, [OTHER, {}, {}, {}], 'differs'],
  ['is not outvoted by voters that differ from each other', 3, [OTHER, {}, { hash: 3 }], 'differs'],
  ['is not outvoted by a newer release', 3, [OTHER, { protocol: 8 }, { protocol: 8 }], 'differs'],
  ['is outvoted by an older release', 3, [OTHER, { protocol: 6 }, { protocol: 6 }], 'outvoted'],
  ['is not compared across compactions', 3, [{ ...OTHER, compactRevision: 5 }, {}, {}], undefined],
  ['is not compared across revisions', 3, [{ ...OTHER, hashRevision: 8 }, {}, {}], undefined],
  ['is outvoted by voters whose position contradicts its own', 3, [{}, AHEAD, AHEAD], 'outvoted'],
])('a member %s', (title, voterCount, answers, verdict) => {
  const [own, ...peers] = answers.flatMap((answer, at) => (answer ? { ...SAME, ...answer, member: at + 1 } : []));
  const first = title.includes('as a learner') ? 2 : 1;
  const voters = Array.from({ length: voterCount }, (_, at) => first + at);
  expect(verdictsOf(own as Answer, peers, voters).get(1)).toBe(verdict);
});

it.each([
  ['the same', [20, 9, 4], false],
  ['one that lags', [19, 8, 3], false],
  ['one that is ahead', [21, 10, 5], false],
  ['another revision at the same index', [20, 10, 4], true],
  ['a lower revision at a later index', [21, 8, 4], true],
  ['a later compaction at an earlier index', [19, 9, 5], true],
] as const)('a position and %s', (_, [index, revision, compactRevision], contradicts) => {
  const own = { index: 20, revision: 9, compactRevision: 4 };
  expect(contradict(own, { index, revision, compactRevision })).toBe(contradicts);
});

it('the hashes for all members take under 1% of the time between two rounds', () => {
  expect((2500 * 7) / pauseForCost(2500, 7)).toBeLessThan(0.01);
});
