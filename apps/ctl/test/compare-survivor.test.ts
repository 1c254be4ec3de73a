import { expect, test } from 'vitest';
import { refuseShortBump } from '../src/backups/compare-survivor.js';

test('a bump that does not pass the backups is refused, with one that does', () => {
  const raiseTo = (raised: number) => () => refuseShortBump(2, raised, 1004);
  expect(raiseTo(1002)).toThrow('--bump-revision 2002');
  expect(raiseTo(2004)).not.toThrow();
  expect(raiseTo(2)).not.toThrow();
});
