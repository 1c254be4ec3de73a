/**
 * Bootstrap, join, wait or stand by? A wrong answer splits a cluster, so it is given in one place, by a pure function,
 * before the log is opened. The order of evidence is: this machine's disk, the reports of members, the memory of
 * standbys, and only then the configuration.
 */

import type { ClusterReport } from '../records/member-view.js';
import {
  ASK,
  type BootstrapOptions,
  type Decision,
  type DiskState,
  type DiskWithoutLog,
  type ProbeResult,
} from './decision.js';
import { followMemory, followReports } from './existing-cluster.js';
import {
  bootstrapByList,
  listDigest,
  NO_LIST,
  waitForList,
  waitForObjections,
  waitForSameList,
} from './new-cluster.js';
import { refuseOtherSecret } from './other-secret.js';

/**
 * `answers` is null until the other machines have been probed. `byMethod` decides for a directory that knows no
 * cluster, by the host's way of finding machines.
 */
export function decideRole(
  disk: DiskState,
  answers: ProbeResult | null,
  options: BootstrapOptions,
  byMethod: (disk: DiskWithoutLog) => Decision,
): Decision {
  if (disk.hasLog) return { kind: 'reopen' };
  const { standby } = disk;
  if (standby?.cluster) return { kind: 'standby', cluster: standby.cluster };
  const proposed = byMethod(disk);
  const decision = (answers && refuseOtherSecret(proposed, standby?.registration ?? '', answers, options)) ?? proposed;
  const announcesList = decision.kind === 'wait' && options.listDigests !== 'unused';
  if (!announcesList) return decision;
  return { view: answers?.objection ? NO_LIST : listDigest(options.initialUrls), ...decision };
}

/** For one of the initial members of a list. `registration` is what it has told the others; empty if nothing yet. */
export function decideByList(
  registration: string,
  { machines, reports, objection }: ProbeResult,
  options: BootstrapOptions,
): Decision {
  const reported = followReports(registration, reports, options);
  if (reported !== null && !isUnprovenBootstrap(reported, reports, options)) return reported;
  const remembered = followMemory(machines);
  if (remembered !== null) return remembered;
  const unanswered = waitForList(machines, options);
  if (reported !== null) return unanswered ?? reported;
  const disagreement = objection ?? waitForObjections(machines) ?? waitForSameList(machines, options);
  return disagreement ?? unanswered ?? bootstrapByList(machines, options);
}

/** A cluster with fixed ids is bootstrapped without waiting, and so perhaps for the second time. */
function isUnprovenBootstrap(
  decision: Decision,
  reports: readonly ClusterReport[],
  { fixedCluster }: BootstrapOptions,
): boolean {
  const hasFixedIds = 'clusterId' in decision && decision.clusterId === fixedCluster?.clusterId;
  return hasFixedIds && reports.every(({ leaderId }) => leaderId === '');
}

/** A standby that has not met its cluster yet. Its own loop finds out whether it has become a member. */
export function remainStandby(answers: ProbeResult | null): Decision {
  return answers === null ? ASK : { kind: 'standby', cluster: answers.reports[0] ?? null };
}
