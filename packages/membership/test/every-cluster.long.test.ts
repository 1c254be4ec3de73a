import { sized } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { everyCluster, everyClusterWithLosses } from './model/every-cluster.js';
import { exhaust } from './model/exhaust.js';

/** A prime, so that the sample meets all kinds of clusters. */
const STRIDE = sized({ smallest: 23, full: 1 });

it.for([
  ['want one or two voters, or no fixed number', everyCluster(STRIDE, ['auto', 1, 2]), 200_000],
  ['want three or five voters', everyCluster(STRIDE, [3, 5]), 100_000],
  ['have members that lost their data', everyClusterWithLosses(STRIDE), 100_000],
] as const)(
  'the planner breaks no rule and converges in small clusters that %s',
  { timeout: 600_000 },
  ([, sample, minClusters]) => {
    const { clusters, broken } = exhaust(sample, 4);
    expect(broken).toBe('');
    expect(clusters).toBeGreaterThan(minClusters / STRIDE);
  },
);
