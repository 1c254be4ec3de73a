/** Puts of distinct keys, by clients with a connection each, and by our own client with many writes in flight. */

import { withClusters } from './clusters.js';
import type { Comparison } from './comparison.js';
import { measure, type Protocol } from './measure.js';
import { print, rounded, row } from './print.js';

export interface PutsOptions {
  readonly runs: number;
  /** In one run, with many clients; a tenth with one. */
  readonly puts: number;
  readonly valueBytes: number;
  readonly etcd: boolean;
}

interface Load {
  readonly name: string;
  readonly inFlight: number;
  readonly connections: number;
  /** How ours is loaded; etcd always by gRPC. */
  readonly protocol: Protocol;
}

const LOADS: readonly Load[] = [
  { name: 'put, 1 client', inFlight: 1, connections: 1, protocol: 'grpc' },
  { name: 'put, 100 clients', inFlight: 100, connections: 100, protocol: 'grpc' },
  { name: 'put, 1,000 clients', inFlight: 1000, connections: 1000, protocol: 'grpc' },
  { name: 'put, own client, 256 in flight', inFlight: 256, connections: 1, protocol: 'native' },
];
const COLUMNS = ['puts/s', 'p50 ms', 'p99 ms', 'CPU servers', 'CPU client', 'RSS MB', 'other cores', 'failed'];

export async function benchPuts(comparison: Comparison, options: PutsOptions): Promise<void> {
  const { runs, valueBytes } = options;
  await withClusters(options.etcd, async (clusters) => {
    let firstKey = 0;
    for (const { name, inFlight, connections, protocol } of LOADS) {
      const puts = inFlight === 1 ? Math.ceil(options.puts / 10) : options.puts;
      print();
      print(row([name, '', ...COLUMNS]));
      for (let run = 1; run <= runs; run += 1) {
        for (const cluster of clusters) {
          const { kind } = cluster;
          const by = kind === 'etcd' ? 'grpc' : protocol;
          const result = await measure(cluster, { inFlight, connections, puts, valueBytes, firstKey, protocol: by });
          firstKey += 1_000_000;
          print(
            row([
              `run ${run}`,
              kind,
              Math.round(result.putsPerSecond),
              result.p50Ms.toFixed(2),
              result.p99Ms.toFixed(2),
              rounded(result.serverCpuUsPerPut),
              Math.round(result.clientCpuUsPerPut),
              rounded(result.serverRssMb),
              result.otherCores.toFixed(2),
              result.failures,
            ]),
          );
          comparison.add(kind, { name: `${name}: a second`, unit: '/s', better: 'more' }, result.putsPerSecond);
          comparison.add(kind, { name: `${name}: p50`, unit: 'ms', better: 'less' }, result.p50Ms);
          comparison.add(kind, { name: `${name}: p99`, unit: 'ms', better: 'less' }, result.p99Ms);
          if (inFlight === 100) {
            comparison.add(kind, { name: 'written a put', unit: 'bytes', better: 'less' }, result.writtenBytesPerPut);
          }
        }
      }
    }
  });
}
