import type { Chain } from '@understudy/backup';
import { expect, test } from 'vitest';
import { comparisonLines, refuseShortBump } from '../src/backups/compare-survivor.js';

const survivor = { formerClusterId: 12, revision: 50, lastIndex: 70, knownCommitted: 60 };

function chain(lastRevision: number, lastIndex: number, number = 1, cluster = 'c'): Chain {
  return { timeline: { number, clusterId: cluster.padStart(16, '0') }, lastRevision, lastIndex, untilMs: 0 } as Chain;
}

test.each([
  ['are ahead', [chain(9, 9), chain(51, 80)], [/NEWER .* revision 50; .* revision 51, .*--timeline 1/]],
  ['end within the committed log', [chain(40, 60)], [/not newer/]],
  ['end within a tail that a later leader may have replaced', [chain(45, 65)], [/may be newer: they reach index 65/]],
  ['are of another cluster', [chain(1, 1, 1, 'd')], [/not checked/]],
  ['were continued by a successor', [chain(1, 1), chain(2, 2, 2, 'd')], [/not newer/, /later cluster/]],
])('recover reports backups that %s', (_, chains, lines) => {
  expect(comparisonLines(survivor, chains)).toEqual(lines.map((line) => expect.stringMatching(line)));
});

test('a bump that does not pass the backups is refused, with one that does', () => {
  const raiseTo = (raised: number) => () => refuseShortBump({ revision: 2 }, raised, [{ lastRevision: 1004 }]);
  expect(raiseTo(1002)).toThrow('--bump-revision 2002');
  expect(raiseTo(2004)).not.toThrow();
  expect(raiseTo(2)).not.toThrow();
});
