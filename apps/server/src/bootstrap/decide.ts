/**
 * Chooses the rules of the bootstrap decision by the flags: `--initial-cluster`, a list, DNS or a StatefulSet.
 * `test/bootstrap-decision.test.ts` has the table of cases. Pure.
 */

import {
  ASK,
  type Decision,
  type DiskState,
  type DiskWithoutLog,
  decideByList,
  decideRole,
  followCluster,
  joinOrStandBy,
  remainStandby,
  waitFor,
} from '@understudy/cluster/internal/bootstrap';
import { reportsIn } from '@understudy/cluster/internal/peers';
import { type ClusterReport, formatId } from '@understudy/cluster/internal/tables';
import { ConfigError, refuseOtherPlace } from '@understudy/data-dir';
import type { Config } from '../config/config.js';
import { type Answers, type DecisionOptions, refuseFlag } from './decision.js';
import {
  bootstrapOptions,
  joinAsAdded,
  namesInitialMembers,
  refuseSeparateRestores,
  startAlone,
  startAsInitialMember,
  waitForInitialMembers,
} from './initial-cluster.js';
import { bootstrapByDns, bootstrapByStatefulSet } from './new-cluster.js';
import { followPods } from './recorded-cluster.js';
import { methodOf } from './sources/flags.js';

/** `answers` is null until the other machines have been probed. */
export function decide(disk: DiskState, answers: Answers | null, options: DecisionOptions): Decision {
  const decision = decideRole(disk, answers, bootstrapOptions(options), (empty) =>
    decideByMethod(empty, answers, options),
  );
  return decision.kind === 'refuse' ? { kind: 'refuse', error: ConfigError.from(decision.error) } : decision;
}

function decideByMethod(disk: DiskWithoutLog, answers: Answers | null, options: DecisionOptions): Decision {
  const { standby } = disk;
  const method = methodOf(disk, options);
  if (method.kind === 'flags') {
    // An initial member that has waited for the others has a standby file too.
    const isInitial = disk.isUnused && namesInitialMembers(options);
    return standby === null || isInitial ? decideByFlags(answers, options) : remainStandby(answers);
  }

  const registration = standby?.registration ?? '';
  if (method.kind === 'list') {
    if (answers === null) return ASK;
    return withConsent(decideByList(registration, answers, bootstrapOptions(options)), answers);
  }

  if (answers === null) return waitFor('the other machines have not been asked yet');
  if (method.kind === 'stateful-set') {
    return (
      followPods(method.pod, registration, answers, options) ?? bootstrapByStatefulSet(method.pod, answers, options)
    );
  }
  const reports = options.embedded ? ofOneCluster(answers.reports, registration) : answers.reports;
  const existing = followCluster(registration, { ...answers, reports }, bootstrapOptions(options));
  return existing ?? bootstrapByDns(registration, answers.machines, options);
}

function withConsent(decision: Decision, { consent }: Answers): Decision {
  if (decision.kind !== 'bootstrap' || !decision.isFounding || consent === undefined) return decision;
  if (consent === 'start-empty') return { ...decision, startsEmpty: true };
  return { ...decision, restoreReason: 'all listed machines are empty, so the cluster is restored from its backups' };
}

/** Two clusters are no error here, since one will yield. Prefers one that waits for this machine, then one that works. */
function ofOneCluster(reports: readonly ClusterReport[], registration: string): ClusterReport[] {
  const waiting = reports.find(({ members }) => members.some((member) => member.registration === registration));
  const chosen = waiting ?? reports.find(({ leaderId }) => leaderId !== '') ?? reports[0];
  return reports.filter(({ clusterId }) => clusterId === chosen?.clusterId);
}

function decideByFlags(answers: Answers | null, config: DecisionOptions): Decision {
  const misplaced = refuseIfMisplaced(config);
  if (misplaced !== null) return misplaced;
  if (answers === null) return ASK;
  const decision = findPlace(answers, config);
  if (decision.kind !== 'bootstrap') return decision;
  const refusal = refuseIfRemembered(decision.clusterId, answers) ?? refuseSeparateRestores(decision, config);
  return refusal ?? waitForInitialMembers(answers, config) ?? decision;
}

function findPlace(answers: Answers, config: DecisionOptions): Decision {
  if (config.join.length > 0) return joinOrStandBy(answers.reports, bootstrapOptions(config));
  if (config.initialClusterState === 'existing') return joinAsAdded(answers, config);
  return config.startsAlone ? startAlone(config) : startAsInitialMember(answers.reports, config);
}

/** `--initial-cluster` must list this machine by its name, with the URLs that it advertises. */
function refuseIfMisplaced(config: Config): Decision | null {
  try {
    refuseOtherPlace(config);
    return null;
  } catch (error) {
    if (error instanceof ConfigError) return { kind: 'refuse', error };
    throw error;
  }
}

function refuseIfRemembered(clusterId: number, { machines }: Answers): Decision | null {
  const standby = machines.find((answer) => answer.kind === 'remembers' && answer.clusterId === formatId(clusterId));
  if (standby === undefined || reportsIn(machines).length > 0) return null;
  return refuseFlag(
    'initial-cluster',
    `cluster ${formatId(clusterId)} exists already, says the standby at ${standby.url}, and is not bootstrapped again. Start its members; or, for a new cluster, use another --initial-cluster-token`,
  );
}
