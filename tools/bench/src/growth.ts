/**
 * How the cost of a cluster grows with the number of keys, voters and watchers: our servers alone, printed as one table
 * in Markdown.
 */
import { TestCluster } from '@understudy/testbed';
import type { FillResult } from './fill.js';
import { runLoad } from './load-process.js';
import { type Measurement, measure } from './measure.js';
import { print } from './print.js';
import { processUsage } from './process-usage.js';
import { membersToRestart, restart } from './restart.js';
import { LARGE } from './server-flags.js';
import type { WatchLoadResult } from './watch-load.js';

export interface GrowthOptions {
  /** Ascending. */
  readonly keys: readonly number[];
  readonly voters: readonly number[];
  readonly watchers: readonly number[];
  readonly valueBytes: number;
}

/** Puts of one measurement: they overwrite keys, so that their number stays as it is. */
const PUTS = 10_000;
const MB = 1024 * 1024;

export async function benchGrowth({ keys, voters, watchers, valueBytes }: GrowthOptions): Promise<void> {
  print();
  print('| | puts/s, 100 clients | p50, 1 client | leader, a put | event, p50 | leader, an event | memory | restart |');
  print('|---|---|---|---|---|---|---|---|');
  await withVoters(3, async (cluster) => {
    let stored = 0;
    for (const count of keys) {
      await runLoad<FillResult>('./fill.ts', [cluster.endpoints.join(','), stored, count, valueBytes]);
      stored = count;
      printRow(`${named(count)} keys, 3 voters`, {
        ...(await putCosts(cluster, count, valueBytes)),
        restartMs: await restart(await membersToRestart(cluster, 'a follower')),
      });
    }
  });
  for (const count of voters) {
    await withVoters(count, async (cluster) => {
      printRow(`${count} ${count === 1 ? 'voter' : 'voters'}`, await putCosts(cluster, PUTS, valueBytes));
    });
  }
  await withVoters(3, async (cluster) => {
    for (const count of watchers) {
      printRow(
        `${named(count)} ${count === 1 ? 'watcher' : 'watchers'} of a key`,
        await watchCosts(cluster, count, valueBytes),
      );
    }
  });
}

interface Costs {
  readonly putsPerSecond?: number;
  readonly putP50Ms?: number;
  readonly putCpuUs?: number;
  readonly eventP50Ms?: number;
  readonly eventCpuUs?: number;
  readonly memoryMb?: number;
  readonly restartMs?: number;
}

const named = (count: number): string => count.toLocaleString('en');

function printRow(name: string, costs: Costs): void {
  const cell = (value: number | undefined, unit: string, digits = 0): string =>
    value === undefined ? '' : `${value.toLocaleString('en', { maximumFractionDigits: digits })}${unit}`;
  const cells = [
    cell(costs.putsPerSecond, ''),
    cell(costs.putP50Ms, ' ms', 2),
    cell(costs.putCpuUs, ' µs'),
    cell(costs.eventP50Ms, ' ms', 2),
    cell(costs.eventCpuUs, ' µs', 1),
    cell(costs.memoryMb, ' MB'),
    cell(costs.restartMs === undefined ? undefined : costs.restartMs / 1000, ' s', 1),
  ];
  print(`| ${name} | ${cells.join(' | ')} |`);
}

async function putCosts(cluster: TestCluster, keys: number, valueBytes: number): Promise<Costs> {
  const load = (clients: number, puts: number): Promise<Measurement> =>
    measure(cluster, {
      inFlight: clients,
      connections: clients,
      puts,
      valueBytes,
      firstKey: 0,
      keys,
      protocol: 'grpc',
    });
  const many = await load(100, PUTS);
  const one = await load(1, PUTS / 10);
  return {
    putsPerSecond: many.putsPerSecond,
    putP50Ms: one.p50Ms,
    putCpuUs: many.serverCpuUsPerPut[0] as number,
    memoryMb: Math.max(...one.serverRssMb),
  };
}

async function watchCosts(cluster: TestCluster, watchers: number, valueBytes: number): Promise<Costs> {
  const { clientUrl, process } = await cluster.leader();
  const before = processUsage(process.pid).cpuMs;
  const puts = Math.max(20, Math.ceil(1000 / watchers));
  const { result } = await runLoad<WatchLoadResult>('./watch-load.ts', [clientUrl, watchers, puts, valueBytes]);
  const used = processUsage(process.pid);
  return {
    eventP50Ms: result.p50Ms,
    eventCpuUs: ((used.cpuMs - before) * 1000) / result.events,
    memoryMb: used.rssBytes / MB,
  };
}

async function withVoters(voters: number, work: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = await TestCluster.start({ voters, flags: LARGE });
  try {
    await work(cluster);
  } finally {
    await cluster.stop();
  }
}
