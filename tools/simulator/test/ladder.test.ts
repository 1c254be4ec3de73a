import { expect, test } from 'vitest';
import { expectCleanRuns } from './ladder-runs.js';

test('the ladder keeps its properties under random faults and commands', { timeout: 600_000 }, async () => {
  const actions = await expectCleanRuns(14, 10);
  // Runs in which little happens would prove little.
  expect(actions.size).toBeGreaterThan(14);
  expect(actions).toContain('activate early');
});
