/** The cost of idle servers. */
import { setTimeout as delay } from 'node:timers/promises';
import type { TestCluster } from '@understudy/testbed';
import { withClusters } from './clusters.js';
import type { Comparison } from './comparison.js';
import { measure } from './measure.js';
import { print } from './print.js';
import { machineBusyMs, processUsage } from './process-usage.js';

export interface IdleOptions {
  /** Seconds of each measurement. */
  readonly seconds: number;
  /** Seconds without a request before the second one: V8 compiles what runs rarely over some minutes. */
  readonly settleSeconds: number;
  readonly etcd: boolean;
}

export async function benchIdle(comparison: Comparison, { seconds, settleSeconds, etcd }: IdleOptions): Promise<void> {
  await withClusters(etcd, async (clusters) => {
    for (const cluster of clusters) {
      const { failures } = await measure(cluster, {
        client: 'grpc',
        op: 'put',
        clients: 16,
        requests: 1000,
        valueBytes: 256,
      });
      comparison.addFailures(cluster.kind, 'puts before idle time', failures);
    }
    await delay(2000);
    await measureIdle(comparison, 'idle at first', clusters, seconds);
    await delay(settleSeconds * 1000);
    await measureIdle(comparison, 'idle', clusters, seconds);
  });
}

async function measureIdle(
  comparison: Comparison,
  name: string,
  clusters: readonly TestCluster[],
  seconds: number,
): Promise<void> {
  const pids = clusters.flatMap(({ members }) => members.map(({ process }) => process.pid));
  const busy = machineBusyMs();
  const percent = await cpuPercent(pids, seconds);
  const all = (machineBusyMs() - busy) / (seconds * 10);
  const others = all - percent.reduce((sum, each) => sum + each, 0);
  print();
  print(`${name}, for ${seconds} s; other processes: ${others.toFixed(0)} % of a core`);
  for (const { kind, members } of clusters) {
    for (const { process } of members) {
      const cpu = percent[pids.indexOf(process.pid)] as number;
      const rssMb = processUsage(process.pid).rssBytes / 1024 / 1024;
      print(`${kind}: ${cpu.toFixed(2)} % of a core, ${rssMb.toFixed(0)} MB`);
      comparison.add(kind, { name: `${name}: CPU`, unit: '%', better: 'less' }, cpu);
      comparison.add(kind, { name: `${name}: memory`, unit: 'MB', better: 'less' }, rssMb);
    }
  }
}

/** CPU time of each process over the next `seconds`, percent of a core. */
export async function cpuPercent(pids: readonly number[], seconds: number): Promise<number[]> {
  const before = pids.map((pid) => processUsage(pid).cpuMs);
  await delay(seconds * 1000);
  return pids.map((pid, index) => (processUsage(pid).cpuMs - (before[index] as number)) / (seconds * 10));
}
