/** @module-tag campaign */
import { expect, it } from 'vitest';
import { everyCluster, everyClusterWithLosses } from './model/every-cluster.js';
import { exhaust } from './model/exhaust.js';

it('the planner keeps its invariants and converges in a 1-in-97 sample of all small clusters', () => {
  const { clusters, broken } = exhaust(everyCluster(97), 1);
  expect(broken).toBe('');
  expect(clusters).toBeGreaterThan(3_000);
}, 120_000);

it('the planner keeps its invariants and converges in a 1-in-97 sample of small clusters with data loss', () => {
  const { clusters, broken } = exhaust(everyClusterWithLosses(97), 1);
  expect(broken).toBe('');
  expect(clusters).toBeGreaterThan(1_000);
}, 120_000);
