import { expect, test } from 'vitest';
import { planRecovery } from '../src/checks/recovery.js';
import { NEW_LOG_STATE } from '../src/records/log-state.js';

const point = (index: number, term: number) => ({ ...NEW_LOG_STATE.last, index, term });

function commitWith(intactIndex: number, intactTerm: number): number {
  const value = {
    ...NEW_LOG_STATE,
    anchor: point(10, 1),
    last: point(50, 4),
    hardState: { term: 4, vote: 0, commit: 45 },
  };
  return planRecovery({ state: { ok: true, value }, highWater: { kind: 'absent' } }, point(intactIndex, intactTerm))
    .hardState.commit;
}

test('entries that a lost write may have overwritten do not count as committed', () => {
  expect(commitWith(36, 3)).toBe(10);
});

test('entries stay committed up to an intact entry of the latest term', () => {
  expect([commitWith(36, 4), commitWith(48, 4)]).toEqual([36, 45]);
});
