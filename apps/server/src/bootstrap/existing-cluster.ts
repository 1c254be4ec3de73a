/**
 * The rules of `decide` for a cluster whose identity is given, by other machines or by `--initial-cluster`: which member
 * this machine is, if any. It must never become a member that has run with another data directory. Pure.
 */
import { clusterFromFlags, sameUrls } from '@understudy/data-dir';
import { type ClusterReport, formatId, type MemberRecord, type MemberView } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { initialDirectoriesIn } from '../identity/initial-directories.js';
import { bareReport } from '../peers/cluster-memory.js';
import type { Answer } from '../peers/discovery.js';
import {
  type Answers,
  type Decision,
  type MemberPlan,
  type Refusal,
  refuse,
  refuseFlag,
  type StandbyPlan,
} from './decision.js';
import { initialMembersIn } from './initial-members.js';
import { otherUrls } from './sources/flags.js';
import { WipedError } from './wiped-mark.js';

/** How often a joining member asks while there is no answer. */
const JOIN_ATTEMPTS = 10;
/** How often it asks while those that answer do not list it: they may lag behind the member that added it. */
const UNKNOWN_ATTEMPTS = 3;

/** Null if no member answers. `registration` is what this machine has told the others; empty if nothing yet. */
export function followReports(
  registration: string,
  reports: readonly ClusterReport[],
  config: Config,
): Decision | null {
  if (reports.length === 0) return null;
  return joinAsRegistered(registration, reports) ?? joinOrStandBy(reports, config);
}

/** Null unless a standby remembers a cluster. This machine then remembers it too, in case that one loses its disk. */
export function followMemory(machines: readonly Answer[]): StandbyPlan | null {
  const standby = machines.find((answer) => answer.kind === 'remembers');
  return standby === undefined ? null : { kind: 'standby', cluster: bareReport(standby.clusterId) };
}

function joinAsRegistered(registration: string, reports: readonly ClusterReport[]): MemberPlan | null {
  if (registration === '') return null;
  for (const report of reports) {
    const own = report.members.find((member) => member.registration === registration && member.directoryId === '');
    if (own !== undefined) return planJoin(Number.parseInt(own.id, 16), report);
  }
  return null;
}

/** `--join`: this machine is a member if the cluster has one with its URLs that has never started; else a standby. */
export function joinOrStandBy(reports: readonly ClusterReport[], config: Config): Decision {
  const refusal = refuseIfTwoClusters('join', reports);
  if (refusal !== null) return refusal;
  const listed = ownEntries(reports, config);
  // A report that is behind may not know that the member has run.
  const taken = listed.filter(({ own }) => !isVacant(own)).map(({ own }) => own.id);
  const vacant = listed.find(({ own }) => !taken.includes(own.id));
  if (vacant === undefined) return { kind: 'standby', cluster: reports[0] ?? null };
  const { own, report } = vacant;
  const hasIdsFromFlags =
    config.initialCluster.length > 0 && report.clusterId === formatId(clusterFromFlags(config).clusterId);
  const isInitial = hasIdsFromFlags && clusterFromFlags(config).members.some(({ id }) => formatId(id) === own.id);
  return isInitial ? startAsInitialMember([report], config) : joinAs(own, report, config);
}

/** A voter with a registration was made for one data directory, which may have voted without publishing itself. */
function isVacant({ directoryId, registration, isLearner }: MemberView): boolean {
  return directoryId === '' && (!registration || isLearner);
}

/** `--initial-cluster-state=existing`: this machine is the member that `member add` has made for its URLs. */
export function joinAsAdded(answers: Answers, config: Config): Decision {
  const refusal = refuseIfTwoClusters('initial-cluster', answers.reports);
  if (refusal !== null) return refusal;
  const [listed] = ownEntries(answers.reports, config);
  return listed === undefined ? retryJoin(answers, config) : joinAs(listed.own, listed.report, config);
}

function joinAs(own: MemberView, report: ClusterReport, config: Config): Decision {
  const plan = planJoin(Number.parseInt(own.id, 16), report);
  return refuseIfWiped(plan.clusterId, [own], config) ?? plan;
}

function retryJoin({ reports: [report], attempts }: Answers, config: Config): Decision {
  const { total, answered } = attempts ?? { total: 1, answered: 1 };
  if (total < JOIN_ATTEMPTS && answered < UNKNOWN_ATTEMPTS) {
    const reason =
      report === undefined
        ? `no member of --initial-cluster answers yet, attempt ${total} of ${JOIN_ATTEMPTS}`
        : `cluster ${report.clusterId} does not know this member yet, attempt ${answered} of ${UNKNOWN_ATTEMPTS}`;
    return { kind: 'ask', reason };
  }
  const own = config.advertisePeerUrls.join(',');
  if (report === undefined) {
    return refuseFlag(
      'initial-cluster',
      `none of ${otherUrls(config).join(', ') || 'the other members'} answers; a joining member needs one`,
    );
  }
  return refuse(
    `cluster ${report.clusterId} has no member with peer URLs ${own}; run "member add ${config.name} --peer-urls=${own}" first`,
  );
}

/** `--initial-cluster`: all ids follow from the flags, and the members that answer must agree with them. */
export function startAsInitialMember(reports: readonly ClusterReport[], config: Config): Decision {
  const { clusterId, members } = clusterFromFlags(config);
  // The cast is sound: an initial cluster always contains this member.
  const own = members.find(({ peerUrls }) => sameUrls(peerUrls, config.advertisePeerUrls)) as MemberRecord;
  const other = reports.find((report) => report.clusterId !== formatId(clusterId));
  if (other !== undefined) {
    return refuseFlag(
      'initial-cluster',
      `its members are cluster ${other.clusterId} already, not ${formatId(clusterId)}; if they were restored from a snapshot, restore the same file here. Else run "member add" there and start with --initial-cluster-state=existing`,
    );
  }
  const known = reports.flatMap((report) => report.members.filter((member) => member.id === formatId(own.id)));
  const [report] = reports;
  if (report !== undefined && known.length === 0) {
    if (config.onRemoval === 'standby') return { kind: 'standby', cluster: report };
    return refuse(`member ${formatId(own.id)} was removed from the cluster; add it again as a new member`);
  }
  // All members create the same bootstrap entries. One that starts late creates them too, and then catches up.
  const plan: MemberPlan = {
    kind: 'bootstrap',
    memberId: own.id,
    clusterId,
    bootstrap: members,
    contacts: members.map(({ id, peerUrls }) => ({ id, peerUrls })),
    founders: report === undefined ? {} : initialDirectoriesIn(report),
  };
  return refuseIfWiped(clusterId, known, config) ?? plan;
}

/** Plans the start of a member of a committed configuration. An initial member writes the first entries itself. */
export function planJoin(memberId: number, report: ClusterReport): MemberPlan {
  const bootstrap = initialMembersIn(report);
  return {
    kind: bootstrap.length > 0 ? 'bootstrap' : 'join',
    memberId,
    clusterId: Number.parseInt(report.clusterId, 16),
    bootstrap,
    contacts: contactsIn(report),
    founders: initialDirectoriesIn(report),
  };
}

export function contactsIn({ members }: ClusterReport): MemberPlan['contacts'] {
  return members.map(({ id, isLearner, peerUrls }) => ({ id: Number.parseInt(id, 16), peerUrls, voter: !isLearner }));
}

/** The members that have this machine's URLs, each with the report that lists it. */
function ownEntries(reports: readonly ClusterReport[], { advertisePeerUrls }: Config) {
  return reports.flatMap((report) =>
    report.members.filter(({ peerUrls }) => sameUrls(peerUrls, advertisePeerUrls)).map((own) => ({ own, report })),
  );
}

function refuseIfTwoClusters(flag: string, reports: readonly ClusterReport[]): Refusal | null {
  const [first] = reports;
  const other = reports.find(({ clusterId }) => clusterId !== first?.clusterId);
  if (first === undefined || other === undefined) return null;
  return refuseFlag(
    flag,
    `its members are of two clusters, ${first.clusterId} and ${other.clusterId}; name those of one`,
  );
}

/** A member that has lost its data directory has lost its votes and acknowledgements: it must not vote again. */
function refuseIfWiped(clusterId: number, known: readonly MemberView[], { dataDir }: Config): Refusal | null {
  const started = known.find(({ directoryId }) => directoryId !== '');
  if (started === undefined) return null;
  return { kind: 'refuse', error: new WipedError(dataDir, { clusterId, memberId: Number.parseInt(started.id, 16) }) };
}
