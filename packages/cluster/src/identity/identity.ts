/**
 * What is known about a machine, from its data directory, a report, a handshake or a header. No source has every fact,
 * so each is optional. Ids are hexadecimal. Pure.
 */

import type { Incarnation } from '../records/member-record.js';
import type { ClusterReport, MemberView } from '../records/member-view.js';
import { type InitialDirectories, initialDirectoriesIn } from './initial-directories.js';

export interface Identity {
  readonly clusterId?: string | undefined;
  /** The clusters from which this one was recovered. */
  readonly formerClusterIds?: readonly string[];
  readonly initialDirectories?: InitialDirectories | undefined;

  /** Its member id, or its registration as a standby. */
  readonly id?: string | undefined;
  readonly directoryId?: string | undefined;
  /** Set only if it is running now: anything that tells its process from another, such as its peer URL. */
  readonly process?: string | undefined;
  readonly incarnation?: Incarnation | undefined;
  /** The end of its log when it was opened. `index` is infinite if it knows which entries it has lost. */
  readonly opened?: { readonly term: number; readonly index: number } | undefined;
  readonly acknowledged?: Acknowledged | undefined;

  readonly voterIds?: readonly string[] | undefined;
  /** Empty if it has no leader. */
  readonly leaderId?: string;
  readonly members?: readonly MemberView[];
  /** Where the other members of its cluster were when it stopped. Set only at a restart. */
  readonly lastPeerUrls?: readonly string[];
  readonly appliedIndex?: number | undefined;
  /** Known only to an only voter itself. */
  readonly history?: History | undefined;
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

/** Only the cluster of a report, without its members or its position in the log. */
export function clusterIn(report: ClusterReport): Identity {
  const { clusterId, formerClusterId = [], recoveredClusterIds = [] } = report;
  return {
    clusterId,
    formerClusterIds: [formerClusterId, recoveredClusterIds].flat(),
    initialDirectories: initialDirectoriesIn(report),
  };
}

/** `author` is the member that has made the report, if it is known. */
export function identityIn(
  report: ClusterReport,
  author?: { readonly memberId?: string | undefined; readonly peerUrl?: string },
): Identity {
  const { members, leaderId, appliedIndex } = report;
  return {
    ...clusterIn(report),
    id: author?.memberId,
    directoryId: members.find(({ id }) => id === author?.memberId)?.directoryId || undefined,
    process: author?.peerUrl,
    voterIds: members.flatMap(({ id, isLearner }) => (isLearner ? [] : id)),
    leaderId,
    members,
    appliedIndex,
  };
}

/** Whether two lists of URLs have a host and port in common. Enabling TLS does not move a machine. */
export function shareAddress(one: readonly string[], other: readonly string[]): boolean {
  const addressOf = (url: string): string => url.replace(/^\w+:/, '');
  return one.some((url) => other.map(addressOf).includes(addressOf(url)));
}
