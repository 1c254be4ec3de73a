/**
 * The time from the beginning of a restore until the only member answers a linearizable read. etcd has no continuous
 * backups, so it restores its snapshot file in both comparisons.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type ServerKind, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import type { Comparison } from './comparison.js';
import { runTool } from './ctl.js';
import { DATA_SETS, type DataSet, type DataSetSize } from './data-sets.js';
import { keyOf } from './keys.js';
import { fillKeys } from './load-process.js';
import { inPairs, type PairsOptions, type Run } from './pairs.js';
import { LARGE } from './server-flags.js';

const TIMEOUT_MS = 600_000;
const POLL_MS = 10;

const snapshotIn = (folder: string, kind: ServerKind): string => join(folder, `${kind}.db`);
const backupFlag = (folder: string): string => `--backup-url=${pathToFileURL(join(folder, 'backups'))}`;

export async function benchRestore(
  comparison: Comparison,
  options: PairsOptions,
  sizes: readonly DataSetSize[],
): Promise<void> {
  const sides = options.sides.map((side) => ({ ...side, voters: 1, flags: LARGE }));
  for (const size of sizes) {
    const data = { ...DATA_SETS[size], keys: Math.ceil(DATA_SETS[size].keys * options.scale) };
    const folder = await mkdtemp(join(tmpdir(), 'understudy-restore-'));
    try {
      // Two builds of ours restore the same files.
      for (const kind of new Set(sides.map((side) => side.kind ?? 'understudy'))) await save(folder, kind, data);
      const works = (['snapshot', 'backup'] as const).map((source) => (run: Run) => restore(run, source, folder, data));
      await inPairs(comparison, { ...options, sides }, works);
    } finally {
      await rm(folder, { recursive: true });
    }
  }
}

/** Backups begin after the keys are stored, so that all of them are in one full backup. */
async function save(folder: string, kind: ServerKind, { keys, valueBytes }: DataSet): Promise<void> {
  const cluster = await TestCluster.start({ kind, voters: 1, flags: LARGE });
  const [{ clientUrl, process }] = cluster.members as [TestMember];
  const ctl = (...args: string[]) =>
    runTool(cluster, [`--endpoints=${clientUrl}`, `--command-timeout=${TIMEOUT_MS}ms`, ...args]);
  try {
    await fillKeys(cluster, { to: keys, valueBytes });
    await ctl('snapshot', 'save', snapshotIn(folder, kind));
    if (kind === 'etcd') return;
    await process.stop();
    process.start([backupFlag(folder)]);
    await process.answers(`${clientUrl}/health`);
    const isBackedUp = async (): Promise<boolean> => {
      const { status } = await post<{ status?: { revision?: string } }>(`${clientUrl}/understudy/v1/backup/status`, {});
      return Number(status?.revision) > 1;
    };
    await waitUntil('the first backup is good', isBackedUp, TIMEOUT_MS);
  } finally {
    await cluster.stop();
  }
}

async function restore(run: Run, source: 'snapshot' | 'backup', folder: string, data: DataSet): Promise<void> {
  const { cluster } = run;
  const [{ name, clientUrl, peerUrl, dataDir, process }] = cluster.members as [TestMember];
  await process.end('SIGKILL');
  await rm(dataDir, { recursive: true });
  const command =
    source === 'backup' && cluster.kind !== 'etcd'
      ? ['backup', 'restore', backupFlag(folder)]
      : ['snapshot', 'restore', snapshotIn(folder, cluster.kind)];
  const place = [`--initial-cluster=${name}=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];

  const beganMs = performance.now();
  await runTool(cluster, [...command, `--name=${name}`, `--data-dir=${dataDir}`, ...place], 'etcdutl');
  const restoredMs = performance.now();
  process.start();
  await waitUntil('the member serves', async () => (await countKeys(clientUrl, 1)) === 1, TIMEOUT_MS, POLL_MS);
  const servedMs = performance.now();

  assert.equal(await countKeys(clientUrl, data.keys), data.keys);
  const line = `${source} restore, ${data.name}`;
  run.add(`${line}: the command`, (restoredMs - beganMs) / 1000, 's');
  run.add(`${line}: the first start`, (servedMs - restoredMs) / 1000, 's');
  run.add(`${line}: both`, (servedMs - beganMs) / 1000, 's');
}

/** How many of the keys with a number below `end` exist. */
async function countKeys(clientUrl: string, end: number): Promise<number> {
  const range = { key: btoa(keyOf(0)), range_end: btoa(keyOf(end)), count_only: true };
  return Number((await post<{ count?: string }>(`${clientUrl}/v3/kv/range`, range)).count);
}

async function post<Answer>(url: string, request: object): Promise<Answer> {
  return (await (await fetch(url, { method: 'POST', body: JSON.stringify(request) })).json()) as Answer;
}
