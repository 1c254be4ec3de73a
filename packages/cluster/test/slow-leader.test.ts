import { expect, test } from 'vitest';
import { SlowLeader } from '../src/ladder/slow-leader.js';

interface Second {
  /** The lags of members 1 to 3. Member 1 leads. */
  readonly behind: readonly number[];
  readonly uncommittedMs?: number;
  readonly loopLagMs?: number;
  readonly isIdle?: boolean;
}

const FAST: Second = { behind: [0, 0, 0] };
const SLOW: Second = { behind: [400, 0, 0] };

/** The first handover within 20 minutes. */
function handover(at: (second: number) => Second, leader = new SlowLeader(1000)) {
  let commit = 0;
  for (let tick = 0; tick < 12_000; tick++) {
    const second = Math.ceil(tick / 10);
    const { behind, uncommittedMs = 0, loopLagMs = 0, isIdle } = at(second);
    if (!isIdle) commit++;
    const peers = behind.map((behindMs, index) => ({ id: index + 1, isLearner: false, behindMs }));
    const finding = leader.observe({ id: 1, term: 2, commit, uncommittedMs, loopLagMs, peers }, 100 * tick);
    if (finding !== null) return { second, to: finding.fasterIds };
  }
  return null;
}

test.each<[string, (second: number) => Second]>([
  ['all disks are slow, and sync out of step', () => ({ ...SLOW, uncommittedMs: 300 })],
  ['all disks stall in turn', () => ({ behind: [400, 300, 300] })],
  ['it is merely busy', () => ({ ...SLOW, loopLagMs: 100 })],
  ['one voter is distant', () => ({ behind: [0, 0, 600] })],
  ['its disk stalls now and then', (second) => (second % 5 === 0 ? FAST : SLOW)],
  ['its disk is a little slower', () => ({ behind: [100, 0, 0] })],
])('the leader stays if %s', (_, at) => {
  expect(handover(at)).toBeNull();
});

test('a leader that stays slow hands over after five election timeouts, to a voter that kept up', () => {
  expect(handover(() => SLOW)).toEqual({ second: 5, to: [2, 3] });
  expect(handover((second) => (second === 2 ? { behind: [400, 300, 0] } : SLOW))).toEqual({ second: 5, to: [3] });
});

test('time without writes neither extends nor ends a series of slow periods', () => {
  expect(handover((second) => (second % 10 === 1 ? SLOW : { ...FAST, isIdle: true }))?.second).toBe(41);
});

test('leadership does not go back to the predecessor', () => {
  const leader = new SlowLeader(1000);
  leader.follows(2, 0);
  expect(handover(() => SLOW, leader)?.to).toEqual([3]);
});

test('leadership does not go in a circle within ten minutes', () => {
  const leader = new SlowLeader(1000);
  for (const id of [2, 3]) leader.follows(id, 0);
  expect(handover(() => SLOW, leader)?.second).toBe(604);
});
