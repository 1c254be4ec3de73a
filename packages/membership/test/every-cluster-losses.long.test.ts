import { expect, it } from 'vitest';
import { everyClusterWithLosses } from './model/every-cluster.js';
import { exhaust } from './model/exhaust.js';

it('the planner keeps its invariants and converges in every small cluster whose members may have lost data', () => {
  const { clusters, broken } = exhaust(everyClusterWithLosses(), 4);
  expect(broken).toBe('');
  expect(clusters).toBeGreaterThan(100_000);
}, 600_000);
