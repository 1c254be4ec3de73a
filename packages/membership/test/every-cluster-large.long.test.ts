import { expect, it } from 'vitest';
import { everyCluster } from './model/every-cluster.js';
import { exhaust } from './model/exhaust.js';

it('the planner keeps its invariants and converges in every small cluster with activeSize 3 or 5', () => {
  const { clusters, broken } = exhaust(everyCluster(1, [3, 5]), 4);
  expect(broken).toBe('');
  expect(clusters).toBeGreaterThan(100_000);
}, 600_000);
