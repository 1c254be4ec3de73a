/** Opens the log of a data directory, or creates one. The log has the identity of the member. */
import { setTimeout } from 'node:timers/promises';
import {
  ConfigError,
  type DataDirectory,
  type KnownMembers,
  openExistingLog,
  readKnownMembers,
  readStandbyInfo,
  writeKnownMembers,
} from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import { WalLevel } from '@understudy/wal-level';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import { findCluster } from '../peers/discovery.js';
import { markVoteLost } from '../peers/incarnation.js';
import type { PeerPort } from '../peers/peer-port.js';
import { findRollbackInReports } from '../peers/rollback-check.js';
import type { DiskTimings } from '../telemetry/disk-timings.js';
import type { Logger } from '../telemetry/logger.js';
import {
  type MemberPlan,
  otherUrls,
  planRestart,
  planStart,
  type StandbyPlan,
  type StartPlanDeps,
  type StoredIdentity,
} from './start-plan.js';

const JOIN_RETRY_MS = 1000;

/** The end of the log that is kept in memory for followers that lag: some 5,000 small entries. */
const LOG_TAIL_BYTES = 2 * 1024 * 1024;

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

/** If there is a log, the process is the member that the log names, whatever the flags say. */
export async function openMemberLog(
  directory: DataDirectory,
  disk: DiskTimings,
  config: Config,
  {
    environment: { disk: files },
    logger,
    peerPort,
  }: { readonly environment: Environment; readonly logger: Logger; readonly peerPort: Pick<PeerPort, 'dial'> },
  { activation, rolledBack }: StartContext,
): Promise<OpenedLog | StandbyPlan> {
  const wal = {
    directory: directory.wal,
    disk: files,
    onSync: (durationMs: number, bytes: number) => disk.walSynced(durationMs, bytes),
  };
  const options = { paranoid: config.walParanoid, tailBytes: LOG_TAIL_BYTES };
  let reports: readonly ClusterReport[] = [];
  const deps: StartPlanDeps = {
    ask: async (urls) => {
      reports = await findCluster(urls, peerPort.dial);
      return reports;
    },
    onWait: (text) => logger.info(text),
    pause: () => setTimeout(JOIN_RETRY_MS),
  };
  try {
    const memberDirectory = directory.member;
    const ask = (): Promise<readonly ClusterReport[]> => deps.ask(otherUrls(config));
    const log = await openExistingLog({ wal, memberDirectory, logger, ask }, config, options);
    try {
      const last = await readKnownMembers(memberDirectory, files);
      const plan = await planRestart(deps, config, log.identity, last?.members);
      const forgotten = rolledBack ?? findRollbackInReports(log.identity, reports);
      if (forgotten !== null) await markVoteLost(log, logger, forgotten);
      const known = last ?? contactsOf(plan);
      const contacts = plan.contacts.length > 0 ? plan.contacts : known.members;
      return { log, known, isUnlisted: isUnlisted(log.identity, reports), plan: { ...plan, contacts } };
    } catch (error) {
      await closeLog(log);
      throw error;
    }
  } catch (error) {
    if ((error as { code?: string }).code !== 'identity-required') throw explainLog(error, config);
  }
  const plan = activation ?? (await planStart(deps, config, await readStandbyInfo(config.dataDir, files)));
  if (plan.kind === 'standby') return plan;
  logger.info(
    { kind: plan.kind, member: formatId(plan.memberId), cluster: formatId(plan.clusterId), directory: directory.wal },
    'a new data directory',
  );
  // A restart may come before the first entries, and would then know no member.
  if (plan.kind === 'join') await writeKnownMembers(directory.member, contactsOf(plan), files);
  try {
    const log = await WalLevel.open(wal, { ...options, identity: plan });
    return { log, plan, known: { self: plan.memberId, members: [] }, isUnlisted: false };
  } catch (error) {
    throw explainLog(error, config);
  }
}

function contactsOf({ contacts, memberId }: MemberPlan): KnownMembers {
  return { self: memberId, members: contacts.map(({ voter = true, ...contact }) => ({ ...contact, voter })) };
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
  if (code === 'locked') return new ConfigError(`--data-dir: ${config.dataDir} is in use: ${message}`);
  return new ConfigError(`--data-dir: ${config.dataDir} cannot be used (${code}): ${message}`);
}
