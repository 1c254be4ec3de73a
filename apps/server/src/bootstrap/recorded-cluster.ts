/**
 * The rules of `decide` for an empty pod and the cluster record. The pods that run cannot speak for volumes that are
 * scaled away, and may have the volumes of a cluster that was given up. Pure.
 */

import {
  type Decision,
  followCluster,
  type MemberPlan,
  type Wait,
  waitFor,
} from '@understudy/cluster/internal/bootstrap';
import { reportsToFollow } from '@understudy/cluster/internal/peers';
import type { Config } from '../config/config.js';
import type { StatefulSetConfig } from '../config/pod-options.js';
import { deleteCommand, NOT_READ, type RecordReading, recordName } from '../kubernetes/cluster-record.js';
import { scaleAdvice } from '../kubernetes/pod-check.js';
import { clusterIdIn } from '../kubernetes/pod-survey.js';
import type { Answers, DecisionOptions } from './decision.js';
import { bootstrapOptions } from './initial-cluster.js';

/** Null if no pod knows a cluster. */
export function followPods(
  pod: StatefulSetConfig,
  registration: string,
  { machines, reports, record = NOT_READ }: Answers,
  options: DecisionOptions,
): Decision | null {
  const ids = [...new Set(machines.flatMap((answer) => clusterIdIn(answer) ?? []))].sort();
  if (ids.length === 0) return null;
  if (record.kind === 'found' && record.copiedFrom === null) {
    const recorded = {
      reports: reportsToFollow(record, reports),
      machines: machines.filter((answer) => clusterIdIn(answer) === record.clusterId),
    };
    return (
      followCluster(registration, recorded, bootstrapOptions(options)) ??
      waitFor(
        `ConfigMap ${recordName(pod)} names cluster ${record.clusterId}, but the pods that answer belong to ${ids.join(' and ')}; their logs say what to do`,
      )
    );
  }
  const led = reports.filter(({ leaderId }) => leaderId !== '');
  const candidates = new Set((led.length > 0 ? led : reports).map(({ clusterId }) => clusterId));
  if (candidates.size > 1) {
    return waitFor(
      `the pods belong to the clusters ${ids.join(' and ')}; delete the pods and volume claims of all but one`,
    );
  }
  const chosen = reports.filter(({ clusterId }) => candidates.has(clusterId));
  return followCluster(registration, { machines, reports: chosen }, bootstrapOptions(options));
}

/** Each of the `replicas` pods has answered that it is empty. `plan` stands only if the record allows it. */
export function checkRecord(
  plan: MemberPlan,
  { pod, replicas, record }: { pod: StatefulSetConfig; replicas: number; record: RecordReading },
  { backup }: Config,
): MemberPlan | Wait {
  if (record.kind === 'absent' || record.kind === 'forbidden') return plan;
  const name = `ConfigMap ${recordName(pod)}`;
  if (record.kind === 'unknown') {
    return waitFor(`a cluster is bootstrapped only when the API says whether ${name} names one: ${record.cause}`);
  }
  if (record.copiedFrom !== null) {
    return waitFor(
      `${name} is a copy from namespace ${record.copiedFrom}. To start a new cluster here, give this release its own backup URL if it has one, and run ${deleteCommand(pod)} in this namespace`,
    );
  }
  const giveUp = `To give that cluster up and start a new one, run ${deleteCommand(pod)}`;
  const advice = scaleAdvice(pod, record.voters, replicas);
  if (advice !== null) return waitFor(`cluster ${record.clusterId} exists, and ${advice}. ${giveUp}`);
  if (backup && backup.restore !== 'never' && record.voters.length > 0) {
    return {
      ...plan,
      lostClusterId: record.clusterId,
      restoreReason: `cluster ${record.clusterId} has lost its volumes, and only a backup replaces it. ${giveUp}`,
    };
  }
  return waitFor(
    `${name} names cluster ${record.clusterId}, but all pods are empty. Bring its volumes back, or restore a backup with --backup-restore. ${giveUp}`,
  );
}
