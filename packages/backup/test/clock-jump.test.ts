import { expect, test } from 'vitest';
import { wasJumpedOver } from '../src/restore/clock-jump.js';

test.each<[what: string, isJump: boolean, writerSeconds: number[], storeSeconds: number[]]>([
  ['an idle period', false, [0, 10, 100, 110], [0, 10, 100, 110]],
  ['an idle period in copied backups', false, [0, 10, 100, 110], [900, 900, 901, 901]],
  ['an idle period under a store whose clock is behind', false, [0, 10, 100, 110], [-60, -50, 40, 50]],
  ['an idle period long after a larger step', false, [-20, 7190, 0, 10, 100], []],
  ['a step forward that the store has not made', true, [0, 10, 100, 110], [0, 10, 20, 30]],
  ['a step forward that is undone', true, [0, 10, 100, 110, 60], []],
  ['the correction of a step back', true, [40, -900, -890, 70], []],
])('%s counts as a jump over second 50: %s', (_what, isJump, writerSeconds, storeSeconds) => {
  const backups = writerSeconds.map((second, at) => {
    const stored = storeSeconds[at];
    return {
      kind: 'changes' as const,
      timeMs: second * 1000,
      ...(stored !== undefined && { storedAtMs: stored * 1000 }),
    };
  });
  expect(wasJumpedOver(backups, 50_000)).toBe(isJump);
});
