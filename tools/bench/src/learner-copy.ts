/**
 * A learner joins and copies the whole state while the cluster has a steady load. Measures the latency of the load,
 * whether there was an election, and how much the leader's memory grows. Runs with etcd alternate with ours: on a noisy
 * machine, the median of the runs' ratios is more reliable than single runs.
 */
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type ServerKind, TestCluster, type TestMember } from '@understudy/testbed';
import { addLearner } from './add-learner.js';
import type { Comparison } from './comparison.js';
import { idleSyncP99Ms, stolenShare } from './machine-noise.js';
import { measure } from './measure.js';
import type { Phase } from './paced-load.js';
import { PacedLoad } from './paced-process.js';
import { print, row } from './print.js';
import { processUsage } from './process-usage.js';
import { LARGE } from './server-flags.js';

export interface LearnerCopyOptions {
  /** Each run uses a cluster of its own. */
  readonly runs: number;
  readonly megabytes: number;
  readonly putsPerSecond: number;
  /** How long the load runs before the learner is added. */
  readonly beforeSeconds: number;
  readonly etcd: boolean;
}

interface Copy {
  readonly before: Phase;
  readonly during: Phase;
  readonly copySeconds: number;
  /** Processor time of the learner until then, its start included. */
  readonly learnerCpuSeconds: number;
  readonly elections: number;
  readonly leaderRssMb: { readonly before: number; readonly most: number };
  /** Percent of all processors that the machine's host took. */
  readonly stolen: { readonly before: number; readonly during: number };
  /** Measured just before, with nothing running. */
  readonly idleSyncMs: number;
}

const run = promisify(execFile);
const VALUE_BYTES = 8192;
const SETTLE_MS = 3000;
const IDLE_SYNC_MS = 2000;
const SAMPLE_MS = 100;
/** The log of the initial puts is compacted, so that the learner needs a snapshot. */
const FLAGS = [...LARGE, '--snapshot-count=5000'];

export async function benchLearnerCopy(comparison: Comparison, options: LearnerCopyOptions): Promise<void> {
  const name = `a learner copies ${options.megabytes} MB`;
  print();
  print(`${name} under ${options.putsPerSecond} puts/s`);
  print(row(COLUMNS));
  const kinds: ServerKind[] = options.etcd ? ['understudy', 'etcd'] : ['understudy'];
  for (let run = 1; run <= options.runs; run += 1) {
    for (const kind of kinds) {
      const copy = await copyTo(kind, options);
      comparison.add(kind, { name: `${name}: time`, unit: 's', better: 'less' }, copy.copySeconds);
      comparison.add(kind, { name: `${name}: p99 of puts`, unit: 'ms', better: 'less' }, copy.during.p99Ms);
      comparison.addFailures(kind, name, copy.before.failures + copy.during.failures);
      print(resultRow(kind, run, copy));
    }
  }
  print(
    'CPU: of the learner; idle sync: p99 of 4 KiB each 5 ms, alone, ms; stolen: % of all processors, by the host, before/during',
  );
}

const COLUMNS = [
  '',
  '',
  'p50 before',
  'during',
  'p99 before',
  'during',
  'ratio',
  'copy s',
  'CPU s',
  'elections',
  'RSS MB',
  'failed',
  'idle sync',
  'stolen',
];

const ratioOf = ({ before, during }: Copy): number => during.p99Ms / before.p99Ms;

function resultRow(kind: ServerKind, run: number, copy: Copy): string {
  const { before, during, copySeconds, learnerCpuSeconds, elections, leaderRssMb, stolen, idleSyncMs } = copy;
  return row([
    `run ${run}`,
    kind,
    before.p50Ms.toFixed(2),
    during.p50Ms.toFixed(2),
    before.p99Ms.toFixed(2),
    during.p99Ms.toFixed(2),
    `x${ratioOf(copy).toFixed(2)}`,
    copySeconds.toFixed(1),
    learnerCpuSeconds.toFixed(1),
    elections,
    `${Math.round(leaderRssMb.before)}+${Math.round(leaderRssMb.most - leaderRssMb.before)}`,
    before.failures + during.failures,
    idleSyncMs.toFixed(1),
    `${stolen.before.toFixed(0)}/${stolen.during.toFixed(0)}`,
  ]);
}

async function copyTo(kind: ServerKind, options: LearnerCopyOptions): Promise<Copy> {
  const cluster = await TestCluster.start({ kind, flags: FLAGS });
  try {
    const puts = Math.ceil((options.megabytes * 1024 * 1024) / VALUE_BYTES);
    const protocol = kind === 'etcd' ? 'grpc' : 'native';
    const fill = await measure(cluster, {
      client: protocol,
      op: 'put',
      clients: 32,
      requests: puts,
      valueBytes: VALUE_BYTES,
    });
    if (fill.failures > 0) throw new Error(`${fill.failures} of the ${puts} puts before the copy failed`);
    const leader = await cluster.leader();
    // Writes pending data of the initial puts to disk, so that it does not disturb the measurement.
    await run('sync');
    await delay(SETTLE_MS);
    const idleSyncMs = await idleSyncP99Ms(IDLE_SYNC_MS);
    const load = new PacedLoad(protocol, leader, cluster, options.putsPerSecond);
    await delay(SETTLE_MS);
    await load.mark();
    const stolenBefore = stolenShare();
    await delay(options.beforeSeconds * 1000);
    const before = await load.mark();
    const stolen = { before: stolenBefore(), during: 0 };
    const rssBefore = rssMb(leader);
    let most = rssBefore;
    const samples = setInterval(() => {
      most = Math.max(most, rssMb(leader));
    }, SAMPLE_MS);
    const { term } = await cluster.status(leader);
    const stolenDuring = stolenShare();
    const began = performance.now();
    const learner = await addLearner(cluster, leader);
    const copySeconds = (performance.now() - began) / 1000;
    const learnerCpuSeconds = processUsage(learner.process.pid).cpuMs / 1000;
    const during = await load.mark();
    stolen.during = stolenDuring();
    clearInterval(samples);
    await load.end();
    const elections = (await cluster.status(await cluster.leader())).term - term;
    const leaderRssMb = { before: rssBefore, most };
    return { before, during, copySeconds, learnerCpuSeconds, elections, leaderRssMb, stolen, idleSyncMs };
  } finally {
    await cluster.stop();
  }
}

const rssMb = (member: TestMember): number => processUsage(member.process.pid).rssBytes / 1024 / 1024;
