/** A learner joins and copies the whole state, while the cluster takes puts at a fixed rate. */
import { setTimeout as delay } from 'node:timers/promises';
import { addLearner, removeLearner, startLearner } from './add-learner.js';
import type { Comparison } from './comparison.js';
import { type FilledOptions, untilAtRest, withFilledClusters } from './filled-clusters.js';
import { pidsOf } from './measure.js';
import { PacedLoad } from './paced-process.js';
import type { Run } from './pairs.js';
import { print } from './print.js';
import { processUsage, totalCpuMs } from './process-usage.js';

const PUTS_A_SECOND = [200, 1000];
/** The load runs so long before the learner starts, so that the cluster knows its usual latency. */
const BEFORE_MS = 3000;

export function benchLearnerCopy(comparison: Comparison, options: FilledOptions): Promise<void> {
  return withFilledClusters(comparison, options, async (turns, dataSetName) => {
    for (const rate of PUTS_A_SECOND) {
      const name = `copy to a learner, ${dataSetName}, ${rate.toLocaleString('en')} puts a second`;
      for (const run of turns) await copy(run, name, rate);
    }
  });
}

async function copy(run: Run, name: string, putsPerSecond: number): Promise<void> {
  const { cluster } = run;
  print(cluster.command.join(' '));
  const leader = await cluster.leader();
  const voters = pidsOf(cluster.members);
  const { term } = await cluster.status(leader);
  await untilAtRest(cluster);
  const load = new PacedLoad(cluster.kind === 'etcd' ? 'grpc' : 'native', leader, cluster, putsPerSecond);
  try {
    await delay(BEFORE_MS);
    const learner = await addLearner(cluster, leader);
    const before = await load.mark();
    const [beganMs, cpuBeforeMs] = [performance.now(), totalCpuMs(voters)];
    await startLearner(cluster, leader, learner);
    run.add(`${name}: time`, (performance.now() - beganMs) / 1000, 's');
    run.add(`${name}: CPU of the voters`, (totalCpuMs(voters) - cpuBeforeMs) / 1000, 's');
    run.add(`${name}: CPU of the learner`, processUsage(learner.member.process.pid).cpuMs / 1000, 's');
    const during = await load.mark();
    run.add(`${name}: p99 of puts`, during.p99Ms, 'ms');
    run.addFailures(name, before.failures + during.failures);
    const elections = (await cluster.status(leader)).term - term;
    if (elections > 0) print(`  ${name}: ${elections} elections`);
    await removeLearner(cluster, leader, learner);
  } finally {
    await load.end();
  }
}
