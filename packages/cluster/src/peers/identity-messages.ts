/** What an operator reads if a machine and the cluster that answers do not belong together, and the ways out. Pure. */

import type { Successor } from '../directory/replaced-mark.js';
import { type Relation, relationTo } from '../identity/compare.js';
import type { OwnCluster } from '../identity/identity.js';
import type { ClusterReport } from '../records/member-view.js';
import type { Advice } from '../runtime/advice.js';
import { DirectoryError } from '../runtime/errors.js';

export const OLDER_COPY_FOUND =
  'the cluster that answers runs on an older copy of the data, and gets no clients; if the original is gone for good, restart this machine with an empty data directory';

/** Explains what the reported cluster is to a member that does not belong to it, and what to do. */
export function explainOther(own: OwnCluster, report: ClusterReport, advice: Advice): string {
  return `${describeOther(own, report)}; ${relationTo(own, report) === 'successor' ? advice.join : advice.chooseCluster}`;
}

export function describeOther(own: OwnCluster, report: ClusterReport): string {
  if (relationTo(own, report) === 'successor')
    return `the members that answer are cluster ${report.clusterId}, which was recovered from cluster ${own.clusterId} without this machine`;
  if (own.clusterId === report.clusterId)
    return `cluster ${own.clusterId} was bootstrapped or restored twice, and the members that answer have other data than this machine knows`;
  return `this machine belongs to cluster ${own.clusterId}, but the members that answer are cluster ${report.clusterId}: they were bootstrapped or restored separately, or not from the same snapshot file by the same release`;
}

interface Place {
  readonly dataDir: string;
  readonly advice: Advice;
}

interface Directory extends Place {
  readonly clusterId: string;
  readonly wasRecovered: boolean;
}

interface Move {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

interface OtherMachine {
  readonly url: string;
  readonly report: ClusterReport;
  readonly relation: Relation;
  readonly reason: string;
}

export function copyRefusal(directory: Directory, { url, reason }: OtherMachine): DirectoryError {
  return refusal(
    `${directory.dataDir} belongs to cluster ${directory.clusterId}, which already runs at ${url}: ${reason}, so one of the two is a copy`,
    `${directory.advice.copy(url, directory.wasRecovered)}. If this directory has the data to keep, stop the other side first`,
  );
}

export function moveRefusal(directory: Directory, memberId: string, move: Move, url: string): DirectoryError {
  return refusal(
    `${describeMove(directory.dataDir, move)}. Its cluster ${directory.clusterId} runs at ${url}, which the configuration does not name`,
    `${directory.advice.movedMember(url, memberId, move.to)}. ${directory.advice.copy(url, directory.wasRecovered)}`,
  );
}

export function replacedRefusal(
  { dataDir, advice }: Place,
  own: OwnCluster,
  { clusterId, url }: Successor,
  markPath: string,
): DirectoryError {
  return refusal(
    `${dataDir} belongs to cluster ${own.clusterId}, which was replaced: cluster ${clusterId} was recovered or restored without this machine, and has answered at ${url}`,
    `This member keeps its data and does not run, so that only one of the two accepts writes. ${advice.joinSuccessor(url)}. To go back to the old cluster instead, and give up the writes of the new one, stop all machines of the new one, delete ${markPath} on each old member, and start those`,
  );
}

export function standbyMoveRefusal({ dataDir, advice }: Place, clusterId: string, move: Move): DirectoryError {
  return refusal(
    `${describeMove(dataDir, move)}. It is from a standby of cluster ${clusterId}, and the configuration names no cluster`,
    advice.movedStandby,
  );
}

export function describeMove(subject: string, { from, to }: Move): string {
  return `${subject} was used at ${from.join()}, and this is ${to.join()}`;
}

export function describeSeparate(clusterId: string, others: readonly OtherMachine[]): string {
  const named = [...new Set(others.map(({ url, reason }) => `${url} (${reason})`))].sort().join(' and ');
  return `its cluster ${clusterId} shares no data with ${named}, which its configuration names`;
}

export function explainSecondLeader({ url, reason }: OtherMachine): string {
  return `the cluster also runs at ${url} (${reason}), and each side keeps its own writes`;
}

export function explainStandBy({ url, report, relation }: OtherMachine): string {
  if (relation !== 'original') return `the other machines are cluster ${report.clusterId}`;
  return `this data directory is a copy from a time when its cluster had one voter, and the cluster runs at ${url}`;
}

function refusal(finding: string, advice: string): DirectoryError {
  return new DirectoryError(`${finding}. ${advice}`, { finding });
}
