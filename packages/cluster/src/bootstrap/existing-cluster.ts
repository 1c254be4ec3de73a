/**
 * The rules for a cluster that another machine knows: which member this machine is, if any. It must never become a
 * member that has run with another data directory. Pure.
 */

import { initialDirectoriesIn } from '../identity/initial-directories.js';
import { sameUrls } from '../net/urls.js';
import { bareReport } from '../peers/cluster-memory.js';
import type { Answer } from '../peers/discovery.js';
import { formatId, parseId } from '../records/member-id.js';
import type { ClusterReport, MemberView } from '../records/member-view.js';
import { ClusterError } from '../runtime/errors.js';
import type { BootstrapOptions, Decision, MemberPlan, ProbeResult, StandbyPlan, StartRefusal } from './decision.js';
import { initialMembersIn } from './initial-members.js';

/** Null if no answer knows a cluster. */
export function followCluster(
  registration: string,
  { reports, machines }: ProbeResult,
  options: BootstrapOptions,
): Decision | null {
  return followReports(registration, reports, options) ?? followMemory(machines);
}

/** Null if no member answers. `registration` is what this machine has told the others; empty if nothing yet. */
export function followReports(
  registration: string,
  reports: readonly ClusterReport[],
  options: BootstrapOptions,
): Decision | null {
  if (reports.length === 0) return null;
  return joinAsRegistered(registration, reports) ?? joinOrStandBy(reports, options);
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
    if (own !== undefined) return planJoin(parseId(own.id), report);
  }
  return null;
}

/** This machine is a member if the cluster has one with its URLs that has never started; else a standby. */
export function joinOrStandBy(reports: readonly ClusterReport[], options: BootstrapOptions): Decision {
  const refusal = refuseIfTwoClusters(reports);
  if (refusal !== null) return refusal;
  const listed = ownEntries(reports, options.peerUrls);
  // A report that is behind may not know that the member has run.
  const taken = listed.filter(({ own }) => !isVacant(own)).map(({ own }) => own.id);
  const vacant = listed.find(({ own }) => !taken.includes(own.id));
  if (vacant === undefined) return { kind: 'standby', cluster: reports[0] ?? null };
  const { own, report } = vacant;
  const fixed = options.fixedCluster;
  const id = parseId(own.id);
  const isFixed =
    fixed && report.clusterId === formatId(fixed.clusterId) && fixed.members.some((member) => member.id === id);
  return isFixed ? fixed.start(report) : planJoin(id, report);
}

/** A voter with a registration was made for one data directory, which may have voted without publishing itself. */
function isVacant({ directoryId, registration, isLearner }: MemberView): boolean {
  return directoryId === '' && (!registration || isLearner);
}

/** Plans the start of a member of a committed configuration. An initial member writes the first entries itself. */
export function planJoin(memberId: number, report: ClusterReport): MemberPlan {
  const bootstrap = initialMembersIn(report);
  return {
    kind: bootstrap.length > 0 ? 'bootstrap' : 'join',
    memberId,
    clusterId: parseId(report.clusterId),
    bootstrap,
    contacts: contactsIn(report),
    founders: initialDirectoriesIn(report),
  };
}

export function contactsIn({ members }: ClusterReport): MemberPlan['contacts'] {
  return members.map(({ id, isLearner, peerUrls }) => ({ id: parseId(id), peerUrls, voter: !isLearner }));
}

/** The members that have this machine's URLs, each with the report that lists it. */
export function ownEntries(reports: readonly ClusterReport[], ownUrls: readonly string[]) {
  return reports.flatMap((report) =>
    report.members.filter(({ peerUrls }) => sameUrls(peerUrls, ownUrls)).map((own) => ({ own, report })),
  );
}

export function refuseIfTwoClusters(reports: readonly ClusterReport[]): StartRefusal | null {
  const [first] = reports;
  const other = reports.find(({ clusterId }) => clusterId !== first?.clusterId);
  if (first === undefined || other === undefined) return null;
  const text = `its members are of two clusters, ${first.clusterId} and ${other.clusterId}; name those of one`;
  return { kind: 'refuse', error: new ClusterError('several-clusters', text) };
}
