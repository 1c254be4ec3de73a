import { sized } from '@understudy/testbed';
import { test } from 'vitest';
import { expectCleanRuns } from './ladder-runs.js';

test('the ladder keeps its properties in random runs', { timeout: 3_600_000 }, async () => {
  await expectCleanRuns(Number(process.env['SIM_SEED'] ?? 1), sized({ smallest: 5, full: 50 }));
});
