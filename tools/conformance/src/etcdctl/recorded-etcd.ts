/** The programs of the transcripts: they are what etcdctl 3.4 prints against etcd 3.7. */
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { etcdTools, reportLack } from '@understudy/testbed';

const NEEDED = 'etcdctl 3.4 anywhere in PATH; install it (Debian package etcd-client)';

/** For `skipIf`: true if no folder of PATH has etcdctl 3.4. */
export function lacksRecordedEtcdctl(): boolean {
  const missing = folderOfRecordedEtcdctl() === undefined;
  if (missing) reportLack(`the transcripts, which need ${NEEDED}`);
  return missing;
}

/** Runs `work` with etcdctl 3.4, even if PATH has another release before it: later ones print other text. */
export function withRecordedEtcdctl<T>(work: () => Promise<T>): Promise<T> {
  const folder = folderOfRecordedEtcdctl();
  if (folder === undefined) throw new Error(`the transcripts need ${NEEDED}`);
  return withPrograms(folder, work);
}

function folderOfRecordedEtcdctl(): string | undefined {
  return (process.env['PATH'] ?? '').split(delimiter).find((folder) => {
    const { status, stdout } = spawnSync(join(folder, 'etcdctl'), ['version'], { encoding: 'utf8' });
    return status === 0 && stdout.startsWith('etcdctl version: 3.4.');
  });
}

/** Runs `work` with etcd 3.7 as `etcd` in PATH; builds it the first time, which needs Go. */
export async function withRecordedEtcd<T>(work: () => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'recorded-etcd-'));
  try {
    await symlink(join(await etcdTools(), 'etcd'), join(folder, 'etcd'));
    return await withPrograms(folder, work);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Runs `work` with the programs of this folder first in PATH. */
export async function withPrograms<T>(folder: string, work: () => Promise<T>): Promise<T> {
  const path = process.env['PATH'] ?? '';
  process.env['PATH'] = `${folder}${delimiter}${path}`;
  try {
    return await work();
  } finally {
    process.env['PATH'] = path;
  }
}
