/** `--force-new-cluster`, before the member opens. It works only once, so that it never removes later members. */

import { openStore } from '@understudy/backup';
import { compareSurvivor } from '@understudy/backup/internal';
import { dataDirectoryOf, isUnused, readKnownMembers } from '@understudy/cluster/internal/directory';
import { formatId } from '@understudy/cluster/internal/tables';
import { Ballast, ConfigError, explainDiskFull, recoverSurvivor } from '@understudy/data-dir';
import { inspectRecovery } from '@understudy/data-dir/internal';
import { inspectLog } from '@understudy/wal-level';
import type { BackupConfig } from '../../config/backup-config.js';
import type { Config } from '../../config/config.js';
import type { Logger } from '../../telemetry/logger.js';

export async function forceByFlag({ dataDir, backup }: Config, logger: Logger): Promise<void> {
  const { member, wal } = dataDirectoryOf(dataDir);
  const report = (await isUnused(dataDir)) ? null : await inspectLog(wal).catch((error: Error) => error);
  if (report instanceof Error) {
    throw ConfigError.forFlag('force-new-cluster', report.message);
  }
  if (report === null || report.verdict === 'new') {
    throw ConfigError.forFlag(
      'force-new-cluster',
      `${dataDir} has no log of a member; remove the flag to start without data`,
    );
  }
  if (report.identity !== null && report.identity.formerClusterId !== 0) {
    const known = await readKnownMembers(member);
    if (known !== null && known.members.length > 1) {
      throw ConfigError.forFlag(
        'force-new-cluster',
        `${dataDir} was made a cluster of one already, and members have joined it since; remove the flag. To remove those members, use "ctl recover"`,
      );
    }
    logger.warn(
      '--force-new-cluster has no effect any more: this is a new cluster already; remove the flag. If the directory is an older copy, stop and run "ctl recover"',
    );
    return;
  }
  const highestRevision = backup ? await refuseNewerBackups(dataDir, backup) : 0;
  const forced = await recoverSurvivor(dataDir, { highestRevision }).catch(async (error: unknown) => {
    throw await explainDiskFull(error, dataDir, new Ballast(dataDir, 0, logger));
  });
  logger.warn(
    {
      cluster: formatId(forced.clusterId),
      formerCluster: formatId(forced.formerClusterId),
      lastIndex: forced.lastIndex,
      lastTerm: forced.lastTerm,
      knownCommitted: forced.knownCommitted,
      removed: forced.removed.map(formatId),
    },
    'made this member a cluster of one by force; remove the flag before other members join',
  );
}

/**
 * The rule of `ctl recover`. Only that command accepts the loss, since a flag of the server would stay in its settings.
 * Resolves with the highest revision of the backups.
 */
async function refuseNewerBackups(dataDir: string, { url, keys }: BackupConfig): Promise<number> {
  const { position } = await inspectRecovery(dataDir, { mode: 'exact' });
  const store = openStore(url);
  const { mayLoseWrites, findings, highestRevision } = await compareSurvivor({ store, keys }, position).finally(() =>
    store.close(),
  );
  if (!mayLoseWrites) return highestRevision;
  const recover = `ctl recover '${dataDir}' --backup-url '${url}'`;
  throw ConfigError.forFlag(
    'force-new-cluster',
    `nothing was changed, since the backups may have writes that this member lacks (${findings.join('; ')}). Remove the flag. "${recover} --dry-run" prints how to restore the backups. To recover this member without what they have, run "${recover} --discard-backed-up-writes"`,
  );
}
