/** The facts that the questions of `compare.ts` need. Ids are hexadecimal. Pure. */

import type { ClusterReport, MemberView } from '../records/member-view.js';
import { type InitialDirectories, initialDirectoriesIn } from './initial-directories.js';

export type OwnCluster = Pick<ClusterReport, 'clusterId' | 'founders'>;

interface MemberIdentity {
  readonly clusterId: string;
  readonly founders: InitialDirectories;
  readonly id: string;
  readonly directoryId: string;
}

/** This member, as its own files show it. */
export interface OwnIdentity extends MemberIdentity {
  /** The cluster from which its own was recovered; null if there is none. */
  readonly formerClusterId: string | null;
  /** Null unless it is the only voter, and its log is open. */
  readonly history: History | null;
}

/** What a member shows before calls are forwarded to it. */
export interface Identity extends MemberIdentity {
  /** Null if it shows none. */
  readonly position: Position | null;
}

/** How far a member is in the log, and the configuration there. */
export interface Position {
  readonly appliedIndex: number;
  readonly voterIds: readonly string[];
  /** Null if only the ids of the voters are known. */
  readonly members: readonly MemberView[] | null;
}

/** What a leader knows to be durable at a member, from earlier incarnations of that member. */
export interface Acknowledged {
  /** The leader's term. */
  readonly term: number;
  readonly match: number;
  readonly commit: number;
}

/** An only voter has committed every change itself, so it knows all of its cluster's history. */
export interface History {
  /** The configuration has not changed since this index. */
  readonly configIndex: number;
  isMember(id: string): boolean;
  wasRemoved(id: string): boolean;
  /** Where the directory was last used, and the end of its log then. */
  readonly origin: { readonly peerUrls: readonly string[]; readonly lastIndex: number };
}

/** The identity of the member that has made the report. */
export function identityIn(report: ClusterReport, { id, directoryId }: MemberView): Identity {
  return { ...clusterIn(report), id, directoryId, position: positionIn(report) };
}

export function clusterIn(report: ClusterReport): Required<OwnCluster> {
  return { clusterId: report.clusterId, founders: initialDirectoriesIn(report) };
}

export function positionIn(report: ClusterReport): Position {
  return { appliedIndex: report.appliedIndex, voterIds: voterIdsIn(report), members: report.members };
}

export function voterIdsIn({ members }: ClusterReport): string[] {
  return members.flatMap(({ id, isLearner }) => (isLearner ? [] : id));
}

/** Whether two lists of URLs have a host and port in common. Enabling TLS does not move a machine. */
export function shareAddress(one: readonly string[], other: readonly string[]): boolean {
  const addressOf = (url: string): string => url.replace(/^\w+:/, '');
  return one.some((url) => other.map(addressOf).includes(addressOf(url)));
}
