/**
 * How long servers with many keys take from their start until they answer linearizable reads: a follower whose cluster
 * runs on, and a whole cluster.
 */
import { setTimeout } from 'node:timers/promises';
import type { TestCluster, TestMember } from '@understudy/testbed';
import { waitUntil } from '@understudy/testbed';
import { withClusters } from './clusters.js';
import type { Comparison } from './comparison.js';
import { measure } from './measure.js';
import { print, row } from './print.js';
import { processUsage } from './process-usage.js';

export interface RestartOptions {
  readonly runs: number;
  readonly keys: number;
  readonly valueBytes: number;
  readonly etcd: boolean;
}

type Restarted = 'a follower' | 'a cluster';

/** Asked more often, a server that starts would have much to answer. */
const POLL_MS = 20;
const PATIENCE_MS = 120_000;
/** A member that has run for a while has saved the index of its keys, which its next start uses. */
const SETTLED_MS = 4000;

export async function benchRestart(comparison: Comparison, options: RestartOptions): Promise<void> {
  const { runs, keys, valueBytes } = options;
  const count = keys.toLocaleString('en');
  await withClusters(options.etcd, async (clusters) => {
    for (const cluster of clusters) {
      const protocol = cluster.kind === 'etcd' ? 'grpc' : 'native';
      await measure(cluster, { inFlight: 256, puts: keys, valueBytes, firstKey: 0, protocol });
    }
    print();
    print(row([`${count} keys`, 'restart of', 'ms', 'CPU ms', 'RSS MB']));
    for (const what of ['a follower', 'a cluster'] satisfies Restarted[]) {
      for (let run = 0; run < runs; run += 1) {
        for (const cluster of clusters) {
          const members = await membersToRestart(cluster, what);
          const ms = await restart(members);
          const used = members.map(({ process }) => processUsage(process.pid));
          const cpuMs = used.reduce((sum, each) => sum + each.cpuMs, 0);
          const rssMb = Math.max(...used.map(({ rssBytes }) => rssBytes)) / 1024 / 1024;
          print(row([cluster.kind, what, Math.round(ms), Math.round(cpuMs), Math.round(rssMb)]));
          const name = `restart of ${what}, ${count} keys`;
          comparison.add(cluster.kind, { name, unit: 'ms', better: 'less' }, ms);
        }
      }
    }
  });
}

export async function membersToRestart(cluster: TestCluster, what: Restarted): Promise<readonly TestMember[]> {
  if (what === 'a cluster') return cluster.members;
  const leader = await cluster.leader();
  return [cluster.members.find((member) => member !== leader) as TestMember];
}

/** They are killed: a graceful stop may leave less to do for its next start. */
export async function restart(members: readonly TestMember[], afterMs = SETTLED_MS): Promise<number> {
  await setTimeout(afterMs);
  await Promise.all(members.map(({ process }) => process.end('SIGKILL')));
  const began = performance.now();
  for (const { process } of members) process.start();
  await Promise.all(
    members.map(({ clientUrl }) =>
      waitUntil(`${clientUrl} answers`, async () => (await fetch(`${clientUrl}/health`)).ok, PATIENCE_MS, POLL_MS),
    ),
  );
  return performance.now() - began;
}
