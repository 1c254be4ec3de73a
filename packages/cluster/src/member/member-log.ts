/**
 * Creates the log of a new member, or plans the restart from an existing one. The log has the identity of the member.
 */

import { WalLevel, type WalLevelDeps, type WalLevelOptions } from '@understudy/wal-level';
import type { MemberPlan } from '../bootstrap/decision.js';
import { type AskMembers, planRestart, type StoredIdentity } from '../bootstrap/restart.js';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { type KnownMembers, readKnownMembers, writeKnownMembers } from '../directory/known-members.js';
import { relationTo } from '../identity/compare.js';
import { findCluster } from '../peers/discovery.js';
import { findRollbackInReports, markVoteLost } from '../peers/incarnation.js';
import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { SuccessorCheck } from './identity/successor-check.js';
import type { LocalMachine } from './local-machine.js';

export interface OpenedLog {
  readonly log: WalLevel;
  readonly plan: MemberPlan;
  readonly known: KnownMembers;
  /** A machine of its cluster reports a configuration without this member: it was removed, or is not there yet. */
  readonly isUnlisted: boolean;
  /** Set if the member must look for a successor of its cluster before it votes. */
  readonly successorCheck?: SuccessorCheck | null;
}

/**
 * `checkListed` may reject the start before the log is changed; it is skipped if the member is unlisted. Throws
 * DirectoryError; the caller then closes the log.
 */
export async function resumeLog(
  machine: LocalMachine,
  log: WalLevel,
  rolledBack: string | null,
  checkListed: () => Promise<void> | undefined,
): Promise<OpenedLog> {
  const { options, disk, logger, dials } = machine;
  const last = await readKnownMembers(dataDirectoryOf(options.dataDir).member, disk);
  const own = { clusterId: formatId(log.identity.clusterId), founders: last?.founders ?? {} };
  let reports: readonly ClusterReport[] = [];
  const askOwnCluster: AskMembers = async (urls) => {
    // A second bootstrap has the same ids: nothing that it says is about this member.
    const found = await findCluster(urls, dials().peer);
    reports = found.filter((report) => relationTo(own, report) === 'same');
    return reports;
  };
  const planned = planRestart(askOwnCluster, options, log.identity, last?.members);
  const successorCheck = await SuccessorCheck.begin(machine, log, last, planned);
  const plan = await planned;
  const unlisted = isUnlisted(log.identity, reports);
  if (!unlisted) await checkListed();
  const forgotten = rolledBack ?? findRollbackInReports(log.identity, reports);
  if (forgotten !== null) await markVoteLost(log, logger, forgotten);
  const known = last ?? contactsOf(plan);
  const contacts = plan.contacts.length > 0 ? plan.contacts : known.members;
  // A crash may have come between the creation of the log and its first entries.
  const bootstrap = log.recovering === null ? (last?.bootstrap ?? []) : [];
  const resumed = { ...plan, contacts, bootstrap, founders: own.founders };
  return { log, known, isUnlisted: unlisted, plan: resumed, successorCheck };
}

export async function createLog(
  { options, disk, logger }: LocalMachine,
  wal: WalLevelDeps,
  walOptions: WalLevelOptions,
  plan: MemberPlan,
): Promise<OpenedLog> {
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
  await writeKnownMembers(dataDirectoryOf(options.dataDir).member, { ...contactsOf(plan), bootstrap, founders }, disk);
  const log = await WalLevel.open(wal, { ...walOptions, identity: plan });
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
