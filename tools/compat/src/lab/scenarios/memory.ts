/** The memory of pods with default values and a full store, while one of them feeds a learner and makes a backup. */
import { strict as assert } from 'node:assert';
import { readFileSync } from 'node:fs';
import { waitUntil } from '@understudy/testbed';
import { seconds } from '../outcome.js';
import type { Release } from '../release.js';
import type { Trial } from '../trial.js';
import type { Scenario } from './scenario.js';

const PODS = [0, 1, 2];
const SAMPLE_MS = 250;
const COPY_MS = 40 * 60_000;
const MIB = 2 ** 20;

export const MEMORY_SCENARIOS: readonly Scenario[] = [
  // With this size, the index reaches its memory limit at about the same time as the values reach the quota.
  { name: 'memory-small-values', alone: true, run: (trial) => measure(trial, 512) },
  { name: 'memory-large-values', alone: true, run: (trial) => measure(trial, MIB) },
];

async function measure(trial: Trial, valueBytes: number): Promise<void> {
  const { release } = trial;
  await release.createClaim('backups');
  // The only member is both the leader and the backup writer.
  await trial.install(
    'replicas=1',
    'backup.url=file:///backups',
    'backup.existingClaim=backups',
    'backup.allowUnencrypted=true',
  );
  await trial.writer.stop();
  const anonymous = PODS.map(() => 0);
  const sampler = setInterval(() => {
    for (const pod of PODS) anonymous[pod] = Math.max(anonymous[pod] ?? 0, memoryMiB(release, pod, 'RssAnon'));
  }, SAMPLE_MS);
  const peakOf = (pod: number) => `peak RSS ${memoryMiB(release, pod, 'VmHWM')} MiB, anonymous ${anonymous[pod]} MiB`;
  try {
    const keys = await trial.writer.fill(release.endpoint(0), valueBytes);
    const used = Math.round((await metric(release, 'etcd_mvcc_db_total_size_in_use_in_bytes')) / MIB);
    const quota = Math.round((await metric(release, 'etcd_server_quota_backend_bytes')) / MIB);
    trial.record(`full with ${keys} keys and ${used} of ${quota} MiB: ${peakOf(0)}`);
    trial.record(`backup and snapshot overlapped for ${seconds(await feedDuringBackup(release))}`);
    await waitUntil('three pods vote', () => release.voters(...PODS).then(() => true), COPY_MS);
  } finally {
    clearInterval(sampler);
    for (const pod of PODS) trial.record(`pod ${pod}: ${peakOf(pod)}`);
  }
  const limit = (release.lifeOf(0)?.sandbox?.memoryBytes ?? 0) / MIB;
  trial.record(`limit: ${limit} MiB`);
  // The rest of the RSS is mapped files, which the kernel evicts before it kills a container.
  assert.ok(Math.max(...anonymous) < limit, 'a pod exceeds its memory limit');
}

/** Resolves to the time from the start of pod 0's first snapshot to the end of its backup. */
async function feedDuringBackup(release: Release): Promise<number> {
  await release.scale(3);
  const isSending = async () => (await metric(release, 'etcd_network_snapshot_send_inflights_total')) > 0;
  const [snapshotBeganMs, backupEndedMs] = await Promise.all([
    release.until('pod 0 sends a snapshot', isSending).then(Date.now),
    release.shell('kubectl exec understudy-0 -- ctl backup now', COPY_MS).then(Date.now),
  ]);
  assert.ok(snapshotBeganMs < backupEndedMs, 'the backup ended before the snapshot began');
  return backupEndedMs - snapshotBeganMs;
}

/** The sum of the metric's series in pod 0. */
async function metric(release: Release, name: string): Promise<number> {
  const page = await (await fetch(`http://${release.lifeOf(0)?.sandbox?.address}:2381/metrics`)).text();
  const series = page.matchAll(new RegExp(`^${name}(?:{.*})? (\\S+)`, 'gm'));
  return [...series].reduce((sum, [, value]) => sum + Number(value), 0);
}

/** 0 while the server is not running. */
function memoryMiB(release: Release, ordinal: number, field: 'VmHWM' | 'RssAnon'): number {
  try {
    const status = readFileSync(`/proc/${release.lifeOf(ordinal)?.pid}/status`, 'utf8');
    return Math.round(Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0) / 1024);
  } catch {
    return 0;
  }
}
