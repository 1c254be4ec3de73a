/** Chooses what `--backup-restore` reads: the seed that the flags name once, and from then on the cluster's own backups. */
import type { Archive } from '@understudy/backup';
import { findSeedUse, isSamePlace, listTimelines } from '@understudy/backup/internal';
import { ConfigError } from '@understudy/data-dir';
import { isNewDirectory } from './backup-directory.js';

export interface Backups extends Archive {
  /** Undefined for the newest. */
  readonly timeline: number | undefined;
}

export type BackupChoice =
  | { readonly kind: 'no-seed' | 'used-seed'; readonly from: Backups }
  /** Its use is to be recorded in `own`. */
  | { readonly kind: 'new-seed'; readonly from: Backups; readonly own: Archive };

/** `named` is what the restore flags say, and `own` is `--backup-url`. Throws ConfigError, BackupError. */
export async function chooseBackups(
  named: Backups,
  own: Archive | null,
  lostClusterId: string | undefined,
): Promise<BackupChoice> {
  const isElsewhere = own !== null && !isSamePlace(named.store, own.store);
  if (own === null || (!isElsewhere && named.timeline === undefined)) return { kind: 'no-seed', from: named };
  const use = (await isNewDirectory(own.store)) ? null : await findSeedUse(own, named);
  if (use?.kind === 'used') return { kind: 'used-seed', from: { ...own, timeline: undefined } };
  const flag = isElsewhere ? 'backup-restore-url' : 'backup-restore-timeline';
  if (use?.kind === 'unknown') {
    const { number, clusterId } = use.timeline;
    const insist = isElsewhere
      ? 'give --backup-url an empty prefix'
      : `run "ctl backup restore --timeline ${named.timeline}", or give this URL as --backup-restore-url and an empty prefix as --backup-url`;
    throw ConfigError.forFlag(
      flag,
      `${own.store.url} has backups that may be newer, in timeline ${number} of cluster ${clusterId}. To restore those, remove this flag. To restore what it names, ${insist}`,
    );
  }
  if (isElsewhere && lostClusterId !== undefined && !(await hasCluster(named, lostClusterId))) {
    throw ConfigError.forFlag(
      flag,
      `neither ${own.store.url} nor ${named.store.url} has a backup of the lost cluster ${lostClusterId}`,
    );
  }
  return { kind: 'new-seed', from: named, own };
}

async function hasCluster(archive: Archive, id: string): Promise<boolean> {
  return (await listTimelines(archive)).some(({ clusterId }) => clusterId === id);
}
