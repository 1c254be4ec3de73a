/** `--backup-restore`: a machine that is about to bootstrap a cluster takes the state from the newest backup. */
import { fileURLToPath } from 'node:url';
import { BackupError, openRestore, openStore, type Policy, type Restore } from '@understudy/backup';
import { ConfigError, restoreFounder } from '@understudy/data-dir';
import type { RestoreSource } from '../../config/backup-config.js';
import type { Config } from '../../config/config.js';
import type { Logger } from '../../telemetry/logger.js';
import type { MemberPlan } from '../decision.js';
import { inspectBackupDirectory } from './backup-directory.js';

const PROGRESS_BYTES = 256 * 1024 * 1024;

/** True if the data directory now has the only member of the new cluster; false if the plan is to be followed. */
export async function bootstrapFromBackup(plan: MemberPlan, config: Config, logger: Logger): Promise<boolean> {
  const { dataDir } = config;
  const backup = config.restoreSource ?? config.backup;
  const own = plan.bootstrap.find(({ id }) => id === plan.memberId);
  // An initial member that starts late writes the first entries too, but its cluster exists.
  const exists = Object.keys(plan.founders ?? {}).length > 0;
  if (!backup || backup.restore === 'never' || own === undefined || exists) return false;
  // With registrations, this machine bootstraps for all, and the others join whatever it bootstraps.
  if (plan.bootstrap.length > 1 && !own.registration) {
    throw ConfigError.forFlag(
      'backup-restore',
      '--initial-cluster has several members, and each would restore by itself. Bootstrap the cluster with one, and let the others --join; or run "ctl backup restore" on each',
    );
  }
  if (plan.restoreReason !== undefined) logger.warn(plan.restoreReason);
  const isRequired = backup.restore === 'always' || plan.restoreReason !== undefined;
  const restore = await openNewest(backup, isRequired, dataDir, logger);
  if (restore === null) return false;
  const { timeline, revision, raisedRevision, timeMs, keys, warnings } = restore;
  const policy = initialPolicy(restore.policy, config.policySettings, plan.bootstrap.length);
  try {
    for (const warning of warnings) logger.warn(warning);
    await restoreFounder(restore.snapshot(), dataDir, own, {
      policy,
      restoredFrom: timeline.ownerId,
      bump: { from: revision, to: raisedRevision },
    });
  } finally {
    await restore.close();
  }
  const time = new Date(timeMs).toISOString();
  logger.info({ timeline: timeline.number, revision, raisedRevision, asOf: time, keys }, 'restored the newest backup');
  return true;
}

/** Without a size in its policy, the cluster would keep the one voter with which it starts. */
export function initialPolicy(restored: Policy | null, fromFlags: Policy, voters: number): Policy | null {
  if (typeof restored?.['activeSize'] === 'number') return restored;
  const { activeSize } = fromFlags;
  if (typeof activeSize === 'number') return { ...(restored ?? fromFlags), activeSize };
  return voters === 1 ? restored : { ...(restored ?? fromFlags), activeSize: voters };
}

/** Throws BackupError: `not-found` for a directory that is yet to be created, `unavailable` if its volume may be missing. */
async function checkDirectory(path: string): Promise<void> {
  const directory = await inspectBackupDirectory(path);
  if (directory.kind === 'listable') return;
  if (directory.kind === 'new') throw new BackupError('not-found', `${path} does not exist, so it has no backup`);
  const text =
    directory.kind === 'unmounted'
      ? `/etc/fstab has a volume at ${directory.mountPoint}, which is not mounted; mount it`
      : 'the directory does not exist, and its volume may not be mounted; mount it, or create the directory if there are no backups yet';
  throw new BackupError('unavailable', `cannot look for backups in ${path}: ${text}`);
}

/** Null if there is none, and the cluster may start empty. A store that fails is never taken for an empty one. */
async function openNewest(
  { url, keys, timeline }: RestoreSource,
  isRequired: boolean,
  dataDir: string,
  logger: Logger,
): Promise<Restore | null> {
  const store = openStore(url);
  let shownAt = 0;
  const onProgress = (bytes: number, totalBytes: number): void => {
    if (bytes - shownAt < PROGRESS_BYTES) return;
    shownAt = bytes;
    logger.info({ bytes, totalBytes }, 'downloading backups');
  };
  logger.info({ url: store.url }, 'looking for the newest backup, to bootstrap the cluster from it');
  try {
    if (store.url.startsWith('file:')) await checkDirectory(fileURLToPath(store.url));
    return await openRestore({ store, keys }, { timeline, temporaryFolder: dataDir, onProgress });
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    if (cause.reason === 'branches') {
      throw ConfigError.forFlag('backup-restore', `${cause.message}; choose one with --backup-restore-timeline`, {
        cause,
      });
    }
    if (cause.code !== 'not-found' || isRequired || timeline !== undefined) {
      throw ConfigError.forFlag('backup-restore', cause.message, { cause });
    }
    logger.warn(`${cause.message}; the cluster starts empty`);
    return null;
  } finally {
    store.close();
  }
}
