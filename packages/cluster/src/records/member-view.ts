/** A member as reported to others: fields of its record, and its role in the Raft configuration. */
import type { ConfState } from '@understudy/raft-core';
import { formatId } from './member-id.js';
import type { Incarnation, MemberPromotion, MemberRecord } from './member-record.js';

export interface MemberView {
  /** Hexadecimal. */
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
  readonly directoryId: string;
  /** The member's last published incarnation; a stored report may lack it. */
  readonly life?: Incarnation | null;
  /** The registration of the standby that was activated as this member; empty if it was not a standby. */
  readonly registration: string;
  /** Who promotes this learner. Absent for voters; a stored report may lack it. */
  readonly promotion?: MemberPromotion;
}

/** The body of GET /members on a peer port. Ids are hexadecimal. */
export interface ClusterReport {
  readonly clusterId: string;
  readonly members: readonly MemberView[];
  /** Empty if the answering member has no leader. */
  readonly leaderId: string;
  /** The answering member's applied index. The report with the higher one is newer. */
  readonly appliedIndex: number;
  /** The directory ids of the initial members, by member id: they tell two bootstraps with the same ids apart. */
  readonly founders?: Readonly<Record<string, string>>;
  /** Set if the answering member was the survivor of that cluster, and was made a new cluster by force. */
  readonly formerClusterId?: string;
  /** The ids that the same member's cluster has had since then, one for each recovery. */
  readonly recoveredClusterIds?: readonly string[];
  /** The host's version of its state. This package does not read it. */
  readonly revision?: number;
  /** The typed commands that a cluster of replicas has used. */
  readonly commands?: readonly string[] | undefined;
}

export function isLearner(confState: ConfState, id: number): boolean {
  return confState.learners.includes(id) || confState.learnersNext.includes(id);
}

export function memberView(record: MemberRecord, confState: ConfState): MemberView {
  const { id, name, peerUrls, clientUrls, directoryId, life, registration } = record;
  return {
    id: formatId(id),
    name,
    peerUrls,
    clientUrls,
    isLearner: isLearner(confState, id),
    directoryId,
    life,
    registration,
    ...(isLearner(confState, id) && { promotion: record.promotion }),
  };
}
