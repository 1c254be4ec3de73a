/** `--backup-restore`: a machine that is about to bootstrap a cluster takes the state from the newest backup. */
import { type Archive, BackupError, openRestore, openStore, type Policy, type Restore } from '@understudy/backup';
import { listTimelines, recordSeedUse } from '@understudy/backup/internal';
import type { MemberPlan } from '@understudy/cluster/internal/bootstrap';
import { ConfigError, restoreFounder } from '@understudy/data-dir';
import type { RestoreSource } from '../../config/backup-config.js';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import type { Logger } from '../../telemetry/logger.js';
import { refuseSeparateRestores } from '../initial-cluster.js';
import { type BackupChoice, type Backups, chooseBackups } from './backup-choice.js';
import { isNewDirectory } from './backup-directory.js';

const PROGRESS_BYTES = 256 * 1024 * 1024;

interface RestoreDeps {
  readonly logger: Logger;
  readonly environment: Pick<Environment, 'openBackupStore'>;
}

type RestoreConfig = Pick<Config, 'backup' | 'dataDir' | 'policySettings' | 'restoreSource'>;
type RestorePlan = Pick<
  MemberPlan,
  'bootstrap' | 'founders' | 'lostClusterId' | 'memberId' | 'restoreReason' | 'startsEmpty'
>;

/** True if the data directory now has the only member of the new cluster; false if the plan is to be followed. */
export async function bootstrapFromBackup(
  deps: RestoreDeps,
  config: RestoreConfig,
  plan: RestorePlan,
): Promise<boolean> {
  const { logger } = deps;
  const { dataDir } = config;
  const backup = config.restoreSource ?? config.backup;
  const own = plan.bootstrap.find(({ id }) => id === plan.memberId);
  // An initial member that starts late writes the first entries too, but its cluster exists.
  const exists = Object.keys(plan.founders ?? {}).length > 0;
  if (!backup || backup.restore === 'never' || own === undefined || exists || plan.startsEmpty) return false;
  const refusal = refuseSeparateRestores(plan, config);
  if (refusal !== null) throw refusal.error;
  if (plan.restoreReason !== undefined) logger.warn(plan.restoreReason);
  const restore = await openSource(deps, config, plan, backup);
  if (restore === null) return false;
  const { timeline, revision, highestRevision, timeMs, keys, warnings } = restore;
  const policy = initialPolicy(restore.policy, config.policySettings, plan.bootstrap.length);
  try {
    for (const warning of warnings) logger.warn(warning);
    const inherited = { policy, restoredFrom: timeline.ownerId };
    const source = { highestRevision, sourceClusterId: timeline.clusterId };
    const raisedRevision = await restoreFounder(restore.snapshot(), dataDir, own, inherited, source);
    const asOf = new Date(timeMs).toISOString();
    logger.info({ timeline: timeline.number, revision, raisedRevision, asOf, keys }, 'restored the newest backup');
  } finally {
    await restore.close();
  }
  return true;
}

/** Without a size in its policy, the cluster would keep the one voter with which it starts. */
export function initialPolicy(restored: Policy | null, fromFlags: Policy, voters: number): Policy | null {
  if (typeof restored?.['activeSize'] === 'number') return restored;
  const { activeSize } = fromFlags;
  if (typeof activeSize === 'number') return { ...(restored ?? fromFlags), activeSize };
  return voters === 1 ? restored : { ...(restored ?? fromFlags), activeSize: voters };
}

/** Null if the cluster starts empty. */
async function openSource(
  { logger, environment: { openBackupStore = openStore } }: RestoreDeps,
  { backup, dataDir }: RestoreConfig,
  plan: RestorePlan,
  { url, keys, restore: when, timeline }: RestoreSource,
): Promise<Restore | null> {
  const named = { store: openBackupStore(url), keys, timeline };
  const own = backup && { store: openBackupStore(backup.url), keys: backup.keys };
  try {
    const choice = await chooseBackups(named, own, plan.lostClusterId);
    if (choice.kind === 'used-seed')
      logger.warn(
        '--backup-restore-url and --backup-restore-timeline are ignored: a cluster has started from them before, and has its own backups',
      );
    const isRequired = when === 'always' || timeline !== undefined || plan.restoreReason !== undefined;
    const restore = await openChosen(choice, isRequired, dataDir, logger);
    if (choice.kind === 'new-seed') await recordSeed(choice.own, named, logger);
    return restore;
  } catch (cause) {
    throw cause instanceof BackupError ? ConfigError.forFlag('backup-restore', cause.message, { cause }) : cause;
  } finally {
    named.store.close();
    own?.store.close();
  }
}

/** Null only if no cluster has ever used the prefix. A store that fails is never taken for an empty one. */
async function openChosen(
  { kind, from }: BackupChoice,
  isRequired: boolean,
  dataDir: string,
  logger: Logger,
): Promise<Restore | null> {
  const { store, timeline } = from;
  logger.info({ url: store.url }, 'looking for the newest backup, to bootstrap the cluster from it');
  const isNew = await isNewDirectory(store);
  if (isNew || (await listTimelines(from)).length === 0) {
    const text = `${store.url} ${isNew ? 'does not exist, so it ' : ''}has no backup`;
    if (isRequired) throw new BackupError('not-found', text);
    logger.warn(`${text}; the cluster starts empty`);
    return null;
  }
  try {
    return await openRestore(from, {
      timeline,
      defersRaise: true,
      temporaryFolder: dataDir,
      onProgress: progressLog(logger),
    });
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    const refuse = (advice: string) => ConfigError.forFlag('backup-restore', `${cause.message}; ${advice}`, { cause });
    if (cause.reason === 'branches') {
      throw refuse(
        `choose one with ${kind === 'used-seed' ? '"ctl backup restore --timeline"' : '--backup-restore-timeline'}`,
      );
    }
    if (cause.reason === 'revoked-access' || cause.reason === 'unknown-access') {
      throw refuse(`run "ctl backup restore --timeline ${timeline}" with --access=newest or --access=earlier`);
    }
    if (cause.code !== 'not-found' || timeline !== undefined) throw cause;
    throw refuse(
      'a cluster has used this prefix, so its backups may be lost. To start empty, remove the restore flags',
    );
  }
}

/** A failure need not stop the restore: without the record, the next bootstrap refuses. */
function recordSeed(own: Archive, seed: Backups, logger: Logger): Promise<void> {
  return recordSeedUse(own, seed).catch(({ message }: Error) =>
    logger.warn(
      `could not record this restore: ${message}. Remove --backup-restore-url and --backup-restore-timeline, or the next restore will refuse them`,
    ),
  );
}

function progressLog(logger: Logger): (bytes: number, totalBytes: number) => void {
  let shownAt = 0;
  return (bytes, totalBytes) => {
    if (bytes - shownAt < PROGRESS_BYTES) return;
    shownAt = bytes;
    logger.info({ bytes, totalBytes }, 'downloading backups');
  };
}
