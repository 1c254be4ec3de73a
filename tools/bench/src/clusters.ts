/** One cluster of each kind that is compared, running side by side, so that runs can take turns. */
import { type ServerKind, TestCluster, type TestClusterOptions } from '@understudy/testbed';
import { QUIET } from './server-flags.js';

export async function withClusters(
  etcd: boolean,
  work: (clusters: readonly TestCluster[]) => Promise<void>,
  options: TestClusterOptions = {},
): Promise<void> {
  const kinds: readonly ServerKind[] = etcd ? ['understudy', 'etcd'] : ['understudy'];
  const clusters: TestCluster[] = [];
  try {
    for (const kind of kinds) clusters.push(await TestCluster.start({ kind, flags: QUIET, ...options }));
    await work(clusters);
  } finally {
    for (const cluster of clusters) await cluster.stop();
  }
}
