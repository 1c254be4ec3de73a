/** Opens the log of a data directory, or creates one. The log has the identity of the member. */

import {
  closeLog,
  createLog,
  findCluster,
  type LocalMachine,
  type OpenedLog,
  resumeLog,
  type StandbyPlan,
  type StartContext,
  type Wait,
} from '@understudy/cluster/internal';
import { ConfigError, type DataDirectory, openExistingLog } from '@understudy/data-dir';
import type { ClusterReport } from '@understudy/state-machine';
import { WalError, type WalLevelDeps, type WalLevelOptions } from '@understudy/wal-level';
import { decideStart } from '../../bootstrap/decide-start.js';
import { bootstrapFromBackup } from '../../bootstrap/sources/backup.js';
import { otherUrls } from '../../bootstrap/sources/flags.js';
import { refuseMarked } from '../../bootstrap/wiped-mark.js';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import type { DiskTimings } from '../../telemetry/disk-timings.js';
import type { Logger } from '../../telemetry/logger.js';

/** The end of the log that is kept in memory for followers that lag: about 5,000 small entries. */
const LOG_TAIL_BYTES = 2 * 1024 * 1024;
/**
 * Older entries that were read for a peer that catches up. In a larger cache they outlive V8's young generation, and all
 * that the peer is sent stays in memory until a full collection.
 */
const LOG_READ_CACHE_BYTES = 2 * 1024 * 1024;

export type ServerMachine = LocalMachine & { readonly logger: Logger; readonly environment: Environment };

/** The arguments of `WalLevel.open`, and the folder around the log. */
interface LogPlace {
  readonly wal: WalLevelDeps;
  readonly options: WalLevelOptions;
  readonly memberDirectory: string;
}

/** Executes the bootstrap decision. No log is opened for a machine that stands by or waits. */
export async function openMemberLog(
  directory: DataDirectory,
  timings: DiskTimings,
  config: Config,
  machine: ServerMachine,
  { activation, rolledBack }: StartContext,
): Promise<OpenedLog | StandbyPlan | Wait> {
  const onSync = (durationMs: number, bytes: number): void => timings.walSynced(durationMs, bytes);
  const place: LogPlace = {
    wal: { directory: directory.wal, disk: machine.disk, onSync },
    options: {
      engine: config.walEngine,
      paranoid: config.walParanoid,
      tailBytes: LOG_TAIL_BYTES,
      readCacheBytes: LOG_READ_CACHE_BYTES,
    },
    memberDirectory: directory.member,
  };
  const { disk, logger, dials } = machine;
  try {
    await makeLogFolder(directory.wal, disk);
    const decision = await decideStart({ disk, dial: dials().peer, logger }, config, activation);
    if (decision.kind === 'standby' || decision.kind === 'wait') return decision;
    if (decision.kind === 'reopen') return await reopenLog(machine, config, place, rolledBack);
    if (await bootstrapFromBackup(machine, config, decision)) return await reopenLog(machine, config, place, null);
    await refuseMarked(config.dataDir, decision, disk);
    return await createLog(machine, place.wal, place.options, decision);
  } catch (error) {
    throw explainLog(error, config);
  }
}

/** Even a standby has the folder: it shows that a log can be created, and offline commands find it empty, not missing. */
function makeLogFolder(path: string, disk: Environment['disk']): Promise<void> {
  return disk.makeFolder(path).catch((cause: NodeJS.ErrnoException) => {
    const isFull = cause.code === 'ENOSPC' || cause.code === 'EDQUOT';
    throw new WalError(isFull ? 'full' : 'io', `open ${path}: ${cause.message}`, { cause });
  });
}

async function reopenLog(
  machine: LocalMachine,
  config: Config,
  { wal, options, memberDirectory }: LogPlace,
  rolledBack: string | null,
): Promise<OpenedLog> {
  const { disk, logger, dials } = machine;
  const ask = (): Promise<ClusterReport[]> => findCluster(otherUrls(config), dials().peer);
  const log = await openExistingLog({ wal, memberDirectory, logger, ask }, config, options);
  if (log.engine !== options.engine) {
    logger.info(
      { engine: log.engine, flag: options.engine },
      `the log keeps its engine, since --wal-engine is for a new data directory; to change it, stop this member and run "understudyctl wal convert --to ${options.engine}" on the directory`,
    );
  }
  try {
    // A member that was removed meanwhile may start, to have that confirmed and to stand by.
    return await resumeLog(machine, log, rolledBack, () => refuseMarked(config.dataDir, log.identity, disk));
  } catch (error) {
    await closeLog(log);
    throw error;
  }
}

function explainLog(error: unknown, config: Config): unknown {
  if (error instanceof ConfigError || (error as Error).name !== 'WalError') return error;
  const { code, message } = error as { code: string; message: string };
  if (code === 'full') return error;
  if (code === 'locked')
    return ConfigError.forFlag('data-dir', `${config.dataDir} is in use: ${message}`, { code: 'in-use' });
  return ConfigError.forFlag('data-dir', `${config.dataDir} cannot be used (${code}): ${message}`);
}
