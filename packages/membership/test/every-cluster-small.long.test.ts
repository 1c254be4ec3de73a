import { expect, it } from 'vitest';
import { everyCluster } from './model/every-cluster.js';
import { exhaust } from './model/exhaust.js';

// The other sizes are in a file of their own, so that both run at the same time.
it('the planner keeps its invariants and converges in every small cluster with activeSize 1, 2 or auto', () => {
  const { clusters, broken } = exhaust(everyCluster(1, ['auto', 1, 2]), 4);
  expect(broken).toBe('');
  expect(clusters).toBeGreaterThan(200_000);
}, 600_000);
