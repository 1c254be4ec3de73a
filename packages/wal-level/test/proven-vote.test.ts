/** Which term and vote a damaged log goes on with, and whether it may rely on them. */
import { expect, test } from 'vitest';
import { planRecovery, weaker } from '../src/checks/recovery.js';
import { CHAIN_START } from '../src/records/chain.js';
import type { HighWater } from '../src/records/high-water.js';
import { type LogState, NEW_LOG_STATE } from '../src/records/log-state.js';
import { hardStateOf, SYSTEM_BOOT } from './memory-log.js';

type Written = readonly [batch: number, term: number, vote: number];
const INTACT = { index: 4, term: 1, chain: { hi: 1, lo: 2 } };

function stateOf([counter, term, vote]: Written): LogState {
  return { ...NEW_LOG_STATE, counter, hardState: hardStateOf(term, vote, 0), last: INTACT };
}

function recover(value: LogState | null, [counter, term, vote]: Written, slots: number): LogState {
  const rest = { lastIndex: 4, chain: CHAIN_START, bootCount: 1, systemBootId: SYSTEM_BOOT, paranoid: false };
  const highWater: HighWater = { ...rest, counter, term, vote, voteLost: false };
  const state = value === null ? null : ({ ok: true, value } as const);
  return planRecovery({ state, highWater: { kind: 'read', highWater, slot: 0, complete: slots === 2 } }, INTACT);
}

test.each<[string, Written, Written, number, [term: number, vote: number, proven: boolean]]>([
  ['both records agree', [9, 3, 5], [9, 3, 5], 2, [3, 5, true]],
  ['the state is older', [8, 2, 6], [9, 3, 5], 2, [3, 5, true]],
  ['the state is newer, with a later term', [10, 4, 6], [9, 3, 5], 2, [4, 6, true]],
  ['the state is newer, with the first vote of the term', [10, 3, 6], [9, 3, 0], 2, [3, 6, true]],
  ['the state is newer than the only slot', [10, 3, 5], [9, 3, 5], 1, [3, 5, true]],
  ['the state is as new as the only slot', [9, 3, 5], [9, 3, 5], 1, [3, 5, false]],
  ['the state is older than the only slot', [8, 2, 6], [9, 3, 5], 1, [3, 5, false]],
  ['the state is older than the only slot, with a later term', [8, 4, 6], [9, 3, 5], 1, [4, 6, false]],
  ['the same batch has two votes', [9, 3, 6], [9, 3, 5], 2, [3, 6, false]],
  ['a newer state has an earlier term', [10, 2, 5], [9, 3, 5], 2, [3, 5, false]],
])('recovery derives term, vote and voteProven if %s', (_name, state, acknowledged, slots, expected) => {
  const { hardState, recovery } = recover(stateOf(state), acknowledged, slots);
  expect([hardState.term, hardState.vote, recovery?.voteProven]).toEqual(expected);
});

test.each([true, false])('a second recovery keeps voteProven: %s from the first', (voteProven) => {
  const recovery = { highWaterIndex: 20, highWaterTerm: 7, voteProven };
  expect(recover({ ...stateOf([9, 3, 5]), recovery }, [9, 3, 5], 2).recovery).toEqual(recovery);
});

test('without a state record no entry is kept', () => {
  expect(recover(null, [9, 3, 5], 2).last).toEqual(NEW_LOG_STATE.last);
});

test('without a high-water record the vote is kept, but not proven', () => {
  const state = { ok: true, value: stateOf([9, 3, 5]) } as const;
  expect(planRecovery({ state, highWater: { kind: 'absent' } }, INTACT)).toMatchObject({
    hardState: { term: 3, vote: 5 },
    recovery: { voteProven: false },
  });
});

test.each([
  [true, null, true],
  [true, true, true],
  [true, false, false],
  [false, true, false],
])('voteProven %s, combined with an earlier %s, gives %s', (now, earlier, expected) => {
  const of = (voteProven: boolean) => ({ highWaterIndex: 9, highWaterTerm: 2, voteProven });
  expect(weaker(of(now), earlier === null ? null : of(earlier))).toEqual(of(expected));
});
