/**
 * How the cost of a cluster grows with the number of keys, voters and watchers: our servers alone, printed as one table
 * in Markdown.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { fillKeys } from './load-process.js';
import { type LoadShape, leaderFirst, type Measurement, measure } from './measure.js';
import { print } from './print.js';
import { LARGE } from './server-flags.js';

export interface GrowthOptions {
  /** Ascending. */
  readonly keys: readonly number[];
  readonly voters: readonly number[];
  /** These rows need the Go load. */
  readonly watchers: readonly number[];
  readonly valueBytes: number;
}

/** Puts of one measurement: they overwrite keys, so that their number stays as it is. */
const PUTS = 10_000;
/** A member that has run for a while has saved the index of its keys, which its next start uses. */
const SETTLED_MS = 4000;
const RESTART_TIMEOUT_MS = 120_000;
/** Asked more often, a server that starts would have much to answer. */
const POLL_MS = 20;
/** More would measure how fast the load reads them. */
const MOST_EVENTS_A_SECOND = 20_000;

export async function benchGrowth({ keys, voters, watchers, valueBytes }: GrowthOptions): Promise<void> {
  print();
  print('| | puts/s, 100 clients | p50, 1 client | leader, a put | event, p50 | leader, an event | memory | restart |');
  print('|---|---|---|---|---|---|---|---|');
  await withVoters(3, async (cluster) => {
    let stored = 0;
    for (const count of keys) {
      await fillKeys(cluster, { from: stored, to: count, valueBytes });
      stored = count;
      printRow(`${named(count)} keys, 3 voters`, {
        ...(await putCosts(cluster, count, valueBytes)),
        restartMs: await restartMs((await leaderFirst(cluster))[1] as TestMember),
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
    withoutFailures(cluster, {
      client: 'grpc',
      op: 'put',
      clients,
      connections: clients,
      requests: puts,
      valueBytes,
      keys,
    });
  const many = await load(100, PUTS);
  const one = await load(1, PUTS / 10);
  return {
    putsPerSecond: many.perSecond,
    putP50Ms: one.p50Ms,
    putCpuUs: many.leaderCpuUs,
    memoryMb: Math.max(...one.rssMb),
  };
}

async function watchCosts(cluster: TestCluster, watchers: number, valueBytes: number): Promise<Costs> {
  const { p50Ms, leaderCpuUs, rssMb } = await withoutFailures(cluster, {
    client: 'go',
    op: 'fan-out',
    leaderOnly: true,
    watchers,
    connections: Math.ceil(watchers / 100),
    perSecond: Math.min(200, MOST_EVENTS_A_SECOND / watchers),
    requests: Math.max(20, Math.ceil(1000 / watchers)),
    valueBytes,
  });
  return { eventP50Ms: p50Ms, eventCpuUs: leaderCpuUs, memoryMb: rssMb[0] as number };
}

async function withoutFailures(cluster: TestCluster, shape: LoadShape): Promise<Measurement> {
  const result = await measure(cluster, shape);
  if (result.failures > 0) throw new Error(`${result.failures} requests failed`);
  return result;
}

async function restartMs({ process, clientUrl }: TestMember): Promise<number> {
  await delay(SETTLED_MS);
  await process.end('SIGKILL');
  const began = performance.now();
  process.start();
  const healthy = async (): Promise<boolean> => (await fetch(`${clientUrl}/health`)).ok;
  await waitUntil(`${clientUrl} answers`, healthy, RESTART_TIMEOUT_MS, POLL_MS);
  return performance.now() - began;
}

async function withVoters(voters: number, work: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = await TestCluster.start({ voters, flags: LARGE });
  try {
    await work(cluster);
  } finally {
    await cluster.stop();
  }
}
