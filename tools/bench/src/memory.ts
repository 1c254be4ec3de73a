/** What servers hold in memory after many puts of distinct keys. */
import { withClusters } from './clusters.js';
import type { Comparison } from './comparison.js';
import { measure } from './measure.js';
import { print, rounded } from './print.js';

export interface MemoryOptions {
  readonly puts: number;
  readonly valueBytes: number;
  readonly etcd: boolean;
}

export async function benchMemory(comparison: Comparison, { puts, valueBytes, etcd }: MemoryOptions): Promise<void> {
  await withClusters(etcd, async (clusters) => {
    print();
    for (const cluster of clusters) {
      const { kind } = cluster;
      const result = await measure(cluster, { client: 'grpc', op: 'put', clients: 256, requests: puts, valueBytes });
      comparison.addFailures(kind, 'memory after puts', result.failures);
      print(`${kind}: ${rounded(result.rssMb)} MB after ${puts} puts of distinct keys, leader first`);
      for (const rssMb of result.rssMb) {
        comparison.add(kind, { name: 'memory after puts', unit: 'MB', better: 'less' }, rssMb);
      }
    }
  });
}
