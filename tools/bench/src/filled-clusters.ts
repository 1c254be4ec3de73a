/** A cluster for each side with the same large state, for scenarios that read all of it. A fill serves many runs. */
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { TestCluster, waitUntil } from '@understudy/testbed';
import type { Comparison } from './comparison.js';
import { DATA_SETS, type DataSet, type DataSetSize } from './data-sets.js';
import { measure, pidsOf } from './measure.js';
import { FILL, type PairsOptions, Run } from './pairs.js';
import { print } from './print.js';
import { totalCpuMs } from './process-usage.js';
import { LARGE } from './server-flags.js';

export interface FilledOptions extends PairsOptions {
  readonly dataSets: readonly DataSetSize[];
}

const KEYS_A_TXN = 100;
/** With these flags and so many entries, both servers compact their log, so that a learner needs a snapshot. */
const FLAGS = [...LARGE, '--snapshot-count=5000'];
const LAST_PUTS = 15_000;
/** A cluster is at rest if its members use less than this share of a core each for this time. A scrubber's pass fits. */
const REST_SHARE = 0.08;
const REST_MS = 500;

/**
 * Calls `work` for each data set, with the runs in the order in which they are to be measured: the sides take turns at
 * being first. The cluster that is not measured is idle.
 */
export async function withFilledClusters(
  comparison: Comparison,
  options: FilledOptions,
  work: (turns: readonly Run[], dataSetName: string) => Promise<void>,
): Promise<void> {
  for (const dataSet of options.dataSets.map((key) => DATA_SETS[key])) {
    const runs: Run[] = [];
    try {
      for (const side of options.sides) {
        print(`${side.name}: storing ${dataSet.name}`);
        const run = new Run(comparison, await TestCluster.start({ ...side, flags: FLAGS }), side.name, options);
        runs.push(run);
        await fill(run, dataSet);
      }
      for (const { cluster } of runs) await untilAtRest(cluster);
      const pairs = Array.from({ length: options.runs }, (_, pair) => (pair % 2 === 0 ? runs : runs.toReversed()));
      await work(pairs.flat(), dataSet.name);
    } finally {
      for (const { cluster } of runs) await kill(cluster);
    }
  }
}

/** Waits for the background work that earlier writes have caused, in the members and in the page cache. */
export async function untilAtRest(cluster: TestCluster): Promise<void> {
  const pids = pidsOf(cluster.members);
  await waitUntil('the members are at rest', async () => {
    const beforeMs = totalCpuMs(pids);
    await delay(REST_MS);
    return totalCpuMs(pids) - beforeMs < pids.length * REST_SHARE * REST_MS;
  });
  await promisify(execFile)('sync');
}

async function fill(run: Run, { keys, valueBytes }: DataSet): Promise<void> {
  const name = 'puts before a load';
  await run.load(name, {
    op: 'put-many',
    clients: 16,
    requests: keys / KEYS_A_TXN,
    keys,
    valueBytes,
    leaderOnly: true,
  });
  // Not scaled by `--percent`.
  const last = await measure(run.cluster, {
    ...FILL,
    client: 'go',
    requests: LAST_PUTS,
    firstKey: keys,
    valueBytes: 1,
  });
  run.addFailures(name, last.failures);
}

async function kill(cluster: TestCluster): Promise<void> {
  await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
  await cluster.stop();
}
