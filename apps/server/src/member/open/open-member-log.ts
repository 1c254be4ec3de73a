/** Opens the log of a data directory, or creates one. The log has the identity of the member. */
import {
  ConfigError,
  type DataDirectory,
  type KnownMembers,
  openExistingLog,
  readKnownMembers,
  writeKnownMembers,
} from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { WalError, WalLevel, type WalLevelDeps, type WalLevelOptions } from '@understudy/wal-level';
import { decideStart } from '../../bootstrap/decide-start.js';
import type { MemberPlan, StandbyPlan, Wait } from '../../bootstrap/decision.js';
import { type AskMembers, planRestart, type StoredIdentity } from '../../bootstrap/restart.js';
import { bootstrapFromBackup } from '../../bootstrap/sources/backup.js';
import { otherUrls } from '../../bootstrap/sources/flags.js';
import { refuseMarked } from '../../bootstrap/wiped-mark.js';
import type { Config } from '../../config/config.js';
import type { Environment } from '../../environment.js';
import { relationTo } from '../../identity/followed-cluster.js';
import { findCluster } from '../../peers/discovery.js';
import { findRollbackInReports, markVoteLost } from '../../peers/incarnation.js';
import type { PeerPort } from '../../peers/peer-port.js';
import type { DiskTimings } from '../../telemetry/disk-timings.js';
import type { Logger } from '../../telemetry/logger.js';

/** The end of the log that is kept in memory for followers that lag: about 5,000 small entries. */
const LOG_TAIL_BYTES = 2 * 1024 * 1024;
/**
 * Older entries that were read for a peer that catches up. In a larger cache they outlive V8's young generation, and all
 * that the peer is sent stays in memory until a full collection.
 */
const LOG_READ_CACHE_BYTES = 2 * 1024 * 1024;

/** The reason for a start within a running process; both are null at the start of the process. */
export interface StartContext {
  /** For a standby that was activated: how to start in its empty directory. */
  readonly activation: MemberPlan | null;
  /** In words, how another member found out that the directory is an older copy of itself. */
  readonly rolledBack: string | null;
}

export interface OpenedLog {
  readonly log: WalLevel;
  readonly plan: MemberPlan;
  readonly known: KnownMembers;
  /** A machine of its cluster reports a configuration without this member: it was removed, or is not there yet. */
  readonly isUnlisted: boolean;
}

export interface MemberLogDeps {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly peerPort: Pick<PeerPort, 'dial'>;
}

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
  deps: MemberLogDeps,
  { activation, rolledBack }: StartContext,
): Promise<OpenedLog | StandbyPlan | Wait> {
  const onSync = (durationMs: number, bytes: number): void => timings.walSynced(durationMs, bytes);
  const place: LogPlace = {
    wal: { directory: directory.wal, disk: deps.environment.disk, onSync },
    options: {
      engine: config.walEngine,
      paranoid: config.walParanoid,
      tailBytes: LOG_TAIL_BYTES,
      readCacheBytes: LOG_READ_CACHE_BYTES,
    },
    memberDirectory: directory.member,
  };
  const { environment, logger, peerPort } = deps;
  try {
    await makeLogFolder(directory.wal, environment.disk);
    const decision = await decideStart({ disk: environment.disk, dial: peerPort.dial, logger }, config, activation);
    if (decision.kind === 'standby' || decision.kind === 'wait') return decision;
    if (decision.kind === 'reopen') return await reopenLog(deps, config, place, rolledBack);
    if (await bootstrapFromBackup(deps, config, decision)) return await reopenLog(deps, config, place, null);
    return await createLog(deps, config, place, decision);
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
  { environment: { disk }, logger, peerPort }: MemberLogDeps,
  config: Config,
  { wal, options, memberDirectory }: LogPlace,
  rolledBack: string | null,
): Promise<OpenedLog> {
  const ask = (): Promise<ClusterReport[]> => findCluster(otherUrls(config), peerPort.dial);
  const log = await openExistingLog({ wal, memberDirectory, logger, ask }, config, options);
  if (log.engine !== options.engine) {
    logger.info(
      { engine: log.engine, flag: options.engine },
      `the log keeps its engine, since --wal-engine is for a new data directory; to change it, stop this member and run "understudyctl wal convert --to ${options.engine}" on the directory`,
    );
  }
  try {
    const last = await readKnownMembers(memberDirectory, disk);
    const own = { clusterId: formatId(log.identity.clusterId), founders: last?.founders ?? {} };
    let reports: readonly ClusterReport[] = [];
    const askOwnCluster: AskMembers = async (urls) => {
      // A second bootstrap has the same ids: nothing that it says is about this member.
      const found = await findCluster(urls, peerPort.dial);
      reports = found.filter((report) => relationTo(own, report) === 'same');
      return found.filter((report) => relationTo(own, report) !== 'foreign');
    };
    const plan = await planRestart(askOwnCluster, config, log.identity, last?.members);
    const unlisted = isUnlisted(log.identity, reports);
    // A member that was removed meanwhile may start, to have that confirmed and to stand by.
    if (!unlisted) await refuseMarked(config.dataDir, log.identity, disk);
    const forgotten = rolledBack ?? findRollbackInReports(log.identity, reports);
    if (forgotten !== null) await markVoteLost(log, logger, forgotten);
    const known = last ?? contactsOf(plan);
    const contacts = plan.contacts.length > 0 ? plan.contacts : known.members;
    // A crash may have come between the creation of the log and its first entries.
    const bootstrap = log.recovering === null ? (last?.bootstrap ?? []) : [];
    const resumed = { ...plan, contacts, bootstrap, founders: own.founders };
    return { log, known, isUnlisted: unlisted, plan: resumed };
  } catch (error) {
    await closeLog(log);
    throw error;
  }
}

async function createLog(
  { environment: { disk }, logger }: MemberLogDeps,
  config: Config,
  { wal, options, memberDirectory }: LogPlace,
  plan: MemberPlan,
): Promise<OpenedLog> {
  await refuseMarked(config.dataDir, plan, disk);
  if (plan.isFounding === true) {
    const voters = plan.bootstrap.flatMap(({ peerUrls }) => peerUrls);
    logger.info({ cluster: formatId(plan.clusterId), voters }, 'bootstrapping a new cluster');
  }
  logger.info(
    { kind: plan.kind, member: formatId(plan.memberId), cluster: formatId(plan.clusterId), directory: wal.directory },
    'a new data directory',
  );
  // A restart may come before the first entries, and would then know no member.
  const { bootstrap, founders = {} } = plan;
  await writeKnownMembers(memberDirectory, { ...contactsOf(plan), bootstrap, founders }, disk);
  const log = await WalLevel.open(wal, { ...options, identity: plan });
  return { log, plan, known: { self: plan.memberId, members: [] }, isUnlisted: false };
}

function contactsOf({ contacts, memberId }: MemberPlan): KnownMembers {
  return { self: memberId, members: contacts.map(({ id, peerUrls, voter = true }) => ({ id, peerUrls, voter })) };
}

function isUnlisted({ clusterId, memberId }: StoredIdentity, reports: readonly ClusterReport[]): boolean {
  const ours = reports.filter((report) => report.clusterId === formatId(clusterId));
  return ours.some(({ members }) => !members.some(({ id }) => id === formatId(memberId)));
}

export function closeLog(log: WalLevel): Promise<void> {
  return new Promise((resolve) => log.close(() => resolve()));
}

function explainLog(error: unknown, config: Config): unknown {
  if (error instanceof ConfigError || (error as Error).name !== 'WalError') return error;
  const { code, message } = error as { code: string; message: string };
  if (code === 'full') return error;
  if (code === 'locked')
    return ConfigError.forFlag('data-dir', `${config.dataDir} is in use: ${message}`, { code: 'in-use' });
  return ConfigError.forFlag('data-dir', `${config.dataDir} cannot be used (${code}): ${message}`);
}
