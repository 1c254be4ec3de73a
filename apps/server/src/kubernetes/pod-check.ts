/**
 * May this pod be ready? One Service must never lead to two clusters. The cluster record says which one serves; without
 * a record that applies, none does while another has a leader. Pure.
 */

import { type Answer, relationTo } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import { quorumSize } from '@understudy/membership';
import { ordinalIn, type StatefulSetConfig } from '../config/pod-options.js';
import { deleteCommand, type FoundRecord, type RecordReading, recordName } from './cluster-record.js';
import { clusterIdIn, replicasFor } from './pod-survey.js';
import type { Scale } from './stateful-set.js';

export interface PodSituation {
  readonly pod: StatefulSetConfig;
  /** The cluster of this pod's volume. */
  readonly own: ClusterReport;
  readonly record: RecordReading;
  /** The answers of the other pods. They do not matter if the cluster `isRecorded`. */
  readonly answers: readonly Answer[];
  /** Null if it is unknown. */
  readonly scale: Scale | null;
}

export interface PodProblem {
  readonly code: 'other-cluster' | 'voters-scaled-away';
  readonly detail: string;
}

/** Null if the pod may be ready, and its cluster may write the record. */
export function checkPod(situation: PodSituation): PodProblem | null {
  const conflict = isRecorded(situation.record, situation.own) ? null : findConflict(situation);
  if (conflict !== null) return { code: 'other-cluster', detail: conflict };
  const missing = findScaledAway(situation);
  return missing === null ? null : { code: 'voters-scaled-away', detail: missing };
}

export function isRecorded(record: RecordReading, { clusterId }: ClusterReport): boolean {
  return record.kind === 'found' && record.clusterId === clusterId;
}

/** The ordinals of the pods that vote, ascending. */
export function votingPods(pod: StatefulSetConfig, { members }: ClusterReport): number[] {
  const urls = members.flatMap(({ isLearner, peerUrls }) => (isLearner ? [] : peerUrls));
  return [...new Set(urls.flatMap((url) => ordinalIn(pod, url) ?? []))].sort((a, b) => a - b);
}

/** Null unless some of the voters are beyond the replicas. */
export function scaleAdvice(pod: StatefulSetConfig, voters: readonly number[], replicas: number): string | null {
  const away = voters.filter((ordinal) => ordinal >= replicas).map((ordinal) => `${pod.name}-${ordinal}`);
  if (away.length === 0) return null;
  return `the votes and data of ${away.join(', ')} are scaled away, since replicas is ${replicas}; scale to ${replicasFor(voters)}, and scale down only when those pods are ready`;
}

function findConflict(situation: PodSituation): string | null {
  const { pod, own, record, answers } = situation;
  if (record.kind === 'found' && !isSuperseded(record, situation)) {
    return `this pod belongs to cluster ${own.clusterId}, but ConfigMap ${recordName(pod)} names cluster ${record.clusterId}. To join that one, delete this pod and its volume claim. To keep this one instead, delete the pods and claims of the other, and run ${deleteCommand(pod)}`;
  }
  const rival = answers.find(
    (answer) => answer.kind === 'member' && answer.report.clusterId !== own.clusterId && answer.report.leaderId !== '',
  );
  if (rival === undefined) return null;
  return `this pod belongs to cluster ${own.clusterId}, but ${rival.url} to cluster ${clusterIdIn(rival)}. Decide which has the data to keep, and delete the pods and volume claims of the other`;
}

/** The record is a copy, or its cluster was recovered as this one, or each of its voters is known to have lost it. */
function isSuperseded(record: FoundRecord, { pod, own, answers }: PodSituation): boolean {
  if (record.copiedFrom !== null || relationTo(record, own) === 'successor') return true;
  const lost = answers
    .filter((answer) => answer.kind === 'none' || clusterIdIn(answer) === own.clusterId)
    .map(({ url }) => ordinalIn(pod, url));
  return record.voters.length > 0 && record.voters.every((voter) => voter === pod.ordinal || lost.includes(voter));
}

function findScaledAway({ pod, own, record, scale }: PodSituation): string | null {
  // Pods that are still terminating may yet hand over their votes.
  if (own.leaderId !== '' || scale === null || scale.replicas === 0 || scale.pods > scale.replicas) return null;
  // A pod that was away may not know the latest voters.
  const voters = record.kind === 'found' && isRecorded(record, own) ? record.voters : votingPods(pod, own);
  const present = voters.filter((ordinal) => ordinal < scale.replicas);
  return present.length < quorumSize(voters.length) ? scaleAdvice(pod, voters, scale.replicas) : null;
}
