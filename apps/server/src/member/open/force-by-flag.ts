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
        `${dataDir} was made a cluster of one already, and members have joined it since; remove the flag. To remove those members, use "ctl recover --bump-revision 1000000000"`,
      );
    }
    logger.warn('--force-new-cluster has no effect any more: this is a new cluster already; remove the flag');
    return;
  }
  if (backup) await refuseNewerBackups(dataDir, backup);
  const forced = await recoverSurvivor(dataDir).catch(async (error: unknown) => {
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
    'made this member a cluster of one by force. Revisions that it lacks are issued again: if clients may have seen any, stop it and run "ctl recover --bump-revision 1000000000"',
  );
}

/** The rule of `ctl recover`. Only that command accepts the loss, since a flag of the server would stay in its settings. */
async function refuseNewerBackups(dataDir: string, { url, keys }: BackupConfig): Promise<void> {
  const { position } = await inspectRecovery(dataDir, { mode: 'exact' });
  const store = openStore(url);
  const { mayLoseWrites, findings } = await compareSurvivor({ store, keys }, position).finally(() => store.close());
  if (!mayLoseWrites) return;
  const recover = `ctl recover '${dataDir}' --backup-url '${url}' --bump-revision 1000000000`;
  throw ConfigError.forFlag(
    'force-new-cluster',
    `nothing was changed, since the backups may have writes that this member lacks (${findings.join('; ')}). Remove the flag. "${recover} --dry-run" prints how to restore the backups. To recover this member without what they have, run "${recover} --discard-backed-up-writes"`,
  );
}
