import { test } from 'vitest';
import { expectCleanRuns } from './ladder-runs.js';

test('the ladder keeps its properties in fifty random runs', { timeout: 3_600_000 }, async () => {
  await expectCleanRuns(Number(process.env['SIM_SEED'] ?? 1), 50);
});
