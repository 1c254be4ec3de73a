/**
 * An only voter needs nobody's vote, so no handshake stops a copy of its disk from leading. These are the rules of
 * `decide` for it, at its start and while it runs. It yields only on evidence that it is the copy; a second leader
 * without such evidence is a conflict, which an operator resolves. Pure.
 */
import { sameUrls } from '@understudy/data-dir';
import type { ClusterReport, MemberView } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { initialDirectoriesIn } from '../peers/initial-directories.js';
import { relationTo } from '../peers/own-cluster.js';
import { type Answers, type Refusal, refuseFlag, type SoleVoter, type StandbyPlan } from './decision.js';

interface Rival {
  readonly report: ClusterReport;
  /** This member in the report; undefined if it was removed there. */
  readonly record: MemberView | undefined;
  /** Where that cluster has this member. */
  readonly peerUrls: readonly string[];
}

/** Null if the answers show no second instance of the cluster. They must not include this process's own. */
export function checkSoleVoter(own: SoleVoter, answers: Answers, config: Config): StandbyPlan | Refusal | null {
  const rivals = rivalsIn(own, answers);
  const original = rivals.find((rival) => isCopyOf(own, rival, config));
  if (original !== undefined) {
    const reason = `this data directory is a copy from a time when cluster ${own.clusterId} had one voter, and the cluster runs at ${addressesOf(original)}`;
    return { kind: 'standby', cluster: original.report, reason };
  }
  const rival = rivals.find(({ report }) => report.leaderId !== '' && !hasRemovedVoter(own, report));
  // With generations, this member serves nobody until `checkRivals` has settled the conflict.
  if (rival === undefined || config.generations) return null;
  const finding = `${config.dataDir} has the only voter of cluster ${own.clusterId}, but that cluster also has a leader at ${addressesOf(rival)}. One of the two runs on a copy. This one is at revision ${own.revision}, the other at ${rival.report.revision ?? 'an unknown one'}`;
  return refuseFlag(
    'data-dir',
    `${finding}. Stop the copy, keep its data, and start it with an empty data directory and --join`,
    finding,
  );
}

function rivalsIn(own: SoleVoter, { machines, reports }: Answers): Rival[] {
  return reports.flatMap((report) => {
    const record = report.members.find(({ id }) => id === own.memberId);
    const author = machines.find((answer) => answer.kind === 'member' && answer.report === report)?.machine;
    if (!isSameBootstrap(own, report, record)) return [];
    if (author?.memberId === own.memberId) return { report, record, peerUrls: [author.peerUrl] };
    return hasGrown(own, report) ? { report, record, peerUrls: record?.peerUrls ?? [] } : [];
  });
}

/** Ids may follow from flags, so the two must have a data directory in common. */
function isSameBootstrap(own: SoleVoter, report: ClusterReport, record: MemberView | undefined): boolean {
  if (relationTo(own, report) !== 'same') return false;
  if (record !== undefined) return record.directoryId === own.directoryId;
  return Object.keys(initialDirectoriesIn(report)).some((id) => id in own.founders);
}

/** An only voter has committed every change itself, so a voter that it has not made belongs to another history. */
function hasGrown(own: SoleVoter, { members, appliedIndex }: ClusterReport): boolean {
  const others = members.filter(({ id, isLearner }) => !isLearner && id !== own.memberId);
  return others.some(({ id }) => appliedIndex > own.configIndex || !(own.isMember(id) || own.wasRemoved(id)));
}

/** Such a report may come from old disks of the voters that this one has outlived. */
function hasRemovedVoter(own: SoleVoter, { members }: ClusterReport): boolean {
  return members.some(({ id, isLearner }) => !isLearner && own.wasRemoved(id));
}

function isCopyOf(own: SoleVoter, { report, record, peerUrls }: Rival, config: Config): boolean {
  const { atStart } = own;
  const { members } = report;
  const isAt = (urls: readonly string[]): boolean => peerUrls.some((url) => urls.includes(url));
  const hasMoved = !atStart.peerUrls.some((url) => config.advertisePeerUrls.includes(url));
  if (!hasGrown(own, report)) {
    if (!hasMoved || !isAt(atStart.peerUrls) || report.appliedIndex < atStart.lastIndex) return false;
    // It may have been moved here on purpose, unless the process that wrote it still runs, or has had more writes since.
    return !own.hasNewWrites || record?.life?.lifeId === atStart.lifeId || (report.revision ?? 0) >= own.revision;
  }
  // A copy that was cut off may have removed the learners of its image, which vote by now.
  if (hasRemovedVoter(own, report))
    return (
      hasMoved &&
      members.every(({ id }) => !own.wasRemoved(id) || atStart.learnerIds.includes(id)) &&
      isAt(atStart.peerUrls)
    );
  if (record === undefined || hasMoved || isAt(own.formerPeerUrls)) return true;
  // The cluster expects this member here, so its disk was restored in place.
  return isAt(config.advertisePeerUrls) && sameUrls(record.clientUrls, config.advertiseClientUrls);
}

function addressesOf({ report, record, peerUrls }: Rival): string {
  const others = report.members.filter((member) => member !== record && !member.isLearner);
  return [...peerUrls, ...others.flatMap((member) => member.peerUrls)].join(', ');
}
