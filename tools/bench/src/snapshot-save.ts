/** `etcdctl snapshot save` from an idle member. */
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Comparison } from './comparison.js';
import { type FilledOptions, untilAtRest, withFilledClusters } from './filled-clusters.js';
import type { Run } from './pairs.js';
import { runPrerequisite } from './prerequisite.js';
import { print } from './print.js';
import { processUsage } from './process-usage.js';

export function benchSnapshotSave(comparison: Comparison, options: FilledOptions): Promise<void> {
  runPrerequisite('etcdctl', 'etcdctl', ['version']);
  return withFilledClusters(comparison, options, async (turns, dataSetName) => {
    for (const run of turns) await save(run, `snapshot save, ${dataSetName}`);
  });
}

async function save(run: Run, name: string): Promise<void> {
  const { cluster } = run;
  print(cluster.command.join(' '));
  const { clientUrl, process } = await cluster.leader();
  const file = join(cluster.directory, 'snapshot.db');
  await untilAtRest(cluster);
  const [beganMs, cpuBeforeMs] = [performance.now(), processUsage(process.pid).cpuMs];
  await promisify(execFile)('etcdctl', [`--endpoints=${clientUrl}`, 'snapshot', 'save', file]);
  run.add(`${name}: time`, (performance.now() - beganMs) / 1000, 's');
  run.add(`${name}: CPU of the server`, (processUsage(process.pid).cpuMs - cpuBeforeMs) / 1000, 's');
  await rm(file);
}
