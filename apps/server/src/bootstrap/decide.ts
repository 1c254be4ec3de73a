/**
 * Bootstrap, join, wait or stand by? A wrong answer splits a cluster, so it is given in one place, by a pure function,
 * before the log is opened. `test/bootstrap-decision.test.ts` has the table of cases.
 *
 * The order of evidence is: this machine's disk, the reports of members, the memory of standbys, and only then the
 * flags. `existing-cluster.ts` has the rules for a cluster that some machine knows, `new-cluster.ts` those for the rest.
 * Pods also consult the cluster record, by the rules of `recorded-cluster.ts`.
 */
import { ConfigError, clusterFromFlags, refuseOtherPlace } from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { reportsIn } from '../peers/discovery.js';
import {
  type Answers,
  type Ask,
  type Decision,
  type DecisionOptions,
  type DiskState,
  type Refusal,
  refuseFlag,
  waitFor,
} from './decision.js';
import { followMemory, followReports, joinAsAdded, joinOrStandBy, startAsInitialMember } from './existing-cluster.js';
import { bootstrapByDns, bootstrapByList, bootstrapByStatefulSet, waitForList } from './new-cluster.js';
import { refuseOtherSecret } from './other-secret.js';
import { followPods } from './recorded-cluster.js';
import { methodOf } from './sources/flags.js';

const ASK: Ask = { kind: 'ask', reason: null };

/** `answers` is null until the other machines have been probed. */
export function decide(disk: DiskState, answers: Answers | null, options: DecisionOptions): Decision {
  const decision = decideByCluster(disk, answers, options);
  if (disk.hasLog || answers === null) return decision;
  return refuseOtherSecret(decision, disk.standby?.registration ?? '', answers, options) ?? decision;
}

function decideByCluster(disk: DiskState, answers: Answers | null, options: DecisionOptions): Decision {
  if (disk.hasLog) return { kind: 'reopen' };
  const { standby } = disk;
  if (standby?.cluster) return { kind: 'standby', cluster: standby.cluster };

  const method = methodOf(disk, options);
  if (method.kind === 'flags') return standby === null ? decideByFlags(answers, options) : remainStandby(answers);

  const registration = standby?.registration ?? '';
  if (method.kind === 'list') return answers === null ? ASK : decideByList(registration, answers, options);

  if (answers === null) return waitFor('the other machines have not been asked yet');
  if (method.kind === 'stateful-set') {
    return (
      followPods(method.pod, registration, answers, options) ?? bootstrapByStatefulSet(method.pod, answers, options)
    );
  }
  const reports = options.embedded ? ofOneCluster(answers.reports, registration) : answers.reports;
  const existing = followReports(registration, reports, options) ?? followMemory(answers.machines);
  return existing ?? bootstrapByDns(registration, answers.machines, options);
}

/** Two clusters are no error here, since one will yield. Prefers one that waits for this machine, then one that works. */
function ofOneCluster(reports: readonly ClusterReport[], registration: string): ClusterReport[] {
  const waiting = reports.find(({ members }) => members.some((member) => member.registration === registration));
  const chosen = waiting ?? reports.find(({ leaderId }) => leaderId !== '') ?? reports[0];
  return reports.filter(({ clusterId }) => clusterId === chosen?.clusterId);
}

/** A standby that has not met its cluster yet. Its own loop finds out whether it has become a member. */
function remainStandby(answers: Answers | null): Decision {
  return answers === null ? ASK : { kind: 'standby', cluster: answers.reports[0] ?? null };
}

/** As in etcd, unreachable machines do not stop the bootstrap of `--initial-cluster`. */
function decideByFlags(answers: Answers | null, config: Config): Decision {
  const misplaced = refuseIfMisplaced(config);
  if (misplaced !== null) return misplaced;
  if (answers === null) return ASK;
  const decision = findPlace(answers, config);
  return decision.kind === 'bootstrap' ? (refuseIfRemembered(decision.clusterId, answers) ?? decision) : decision;
}

function findPlace(answers: Answers, config: Config): Decision {
  if (config.join.length > 0) return joinOrStandBy(answers.reports, config);
  if (config.initialClusterState === 'existing') return joinAsAdded(answers, config);
  return startAsInitialMember(answers.reports, config);
}

function decideByList(registration: string, answers: Answers, options: DecisionOptions): Decision {
  const { machines, reports } = answers;
  const reported = followReports(registration, reports, options);
  if (reported !== null && !isUnprovenBootstrap(reported, answers, options)) return reported;
  return followMemory(machines) ?? waitForList(machines, options) ?? reported ?? bootstrapByList(machines, options);
}

/** An earlier release bootstraps without waiting, with ids from the flags. It may have done so for the second time. */
function isUnprovenBootstrap(decision: Decision, { reports }: Answers, config: Config): boolean {
  const hasIdsFromFlags = 'clusterId' in decision && decision.clusterId === clusterFromFlags(config).clusterId;
  return hasIdsFromFlags && reports.every(({ leaderId }) => leaderId === '');
}

/** `--initial-cluster` must list this machine by its name, with the URLs that it advertises. */
function refuseIfMisplaced(config: Config): Refusal | null {
  try {
    refuseOtherPlace(config);
    return null;
  } catch (error) {
    if (error instanceof ConfigError) return { kind: 'refuse', error };
    throw error;
  }
}

function refuseIfRemembered(clusterId: number, { machines }: Answers): Refusal | null {
  const standby = machines.find((answer) => answer.kind === 'remembers' && answer.clusterId === formatId(clusterId));
  if (standby === undefined || reportsIn(machines).length > 0) return null;
  return refuseFlag(
    'initial-cluster',
    `cluster ${formatId(clusterId)} exists already, says the standby at ${standby.url}, and is not bootstrapped again. Start its members; or, for a new cluster, use another --initial-cluster-token`,
  );
}
