/** The rules of `decide` for `--initial-cluster`, from which the ids of a cluster follow, and for a server alone. Pure. */

import {
  type BootstrapOptions,
  type Decision,
  type MemberPlan,
  ownEntries,
  planAlone,
  planJoin,
  refuseIfTwoClusters,
  type Wait,
  waitForAll,
} from '@understudy/cluster/internal/bootstrap';
import { sameUrls } from '@understudy/cluster/internal/peers';
import {
  type ClusterReport,
  formatId,
  type MemberRecord,
  type MemberView,
  parseId,
} from '@understudy/cluster/internal/tables';
import { ConfigError, clusterFromFlags, type InitialMember } from '@understudy/data-dir';
import { adviceFor } from '../config/advice.js';
import type { Config } from '../config/config.js';
import { type Answers, type DecisionOptions, refuse, refuseFlag } from './decision.js';
import { initialUrls, otherUrls } from './sources/flags.js';
import { WipedError } from './wiped-mark.js';

/** How often a joining member asks while there is no answer. */
const JOIN_ATTEMPTS = 10;
/** How often it asks while those that answer do not list it: they may lag behind the member that added it. */
const UNKNOWN_ATTEMPTS = 3;

/** `--initial-cluster-state=existing`: this machine is the member that `member add` has made for its URLs. */
export function joinAsAdded(answers: Answers, config: Config): Decision {
  const refusal = refuseIfTwoClusters(answers.reports);
  if (refusal !== null) return refuseFlag('initial-cluster', refusal.error.message);
  const [listed] = ownEntries(answers.reports, config.advertisePeerUrls);
  return listed === undefined ? retryJoin(answers, config) : joinAs(listed.own, listed.report, config);
}

function joinAs(own: MemberView, report: ClusterReport, config: Config): Decision {
  const plan = planJoin(parseId(own.id), report);
  return ifWiped(plan.clusterId, [own], [report], config) ?? plan;
}

function retryJoin({ reports: [report], attempts }: Answers, config: Config): Decision {
  const { total, answered } = attempts ?? { total: 1, answered: 1 };
  if (total < JOIN_ATTEMPTS && answered < UNKNOWN_ATTEMPTS) {
    const reason =
      report === undefined
        ? `no member of --initial-cluster answers yet, attempt ${total} of ${JOIN_ATTEMPTS}`
        : `cluster ${report.clusterId} does not know this member yet, attempt ${answered} of ${UNKNOWN_ATTEMPTS}`;
    return { kind: 'ask', reason };
  }
  const own = config.advertisePeerUrls.join(',');
  if (report === undefined) {
    return refuseFlag(
      'initial-cluster',
      `none of ${otherUrls(config).join(', ') || 'the other members'} answers; a joining member needs one`,
    );
  }
  return refuse(
    `cluster ${report.clusterId} has no member with peer URLs ${own}; run "member add ${config.name} --peer-urls=${own}" first`,
  );
}

/** `--initial-cluster`: all ids follow from the flags, and the members that answer must agree with them. */
export function startAsInitialMember(reports: readonly ClusterReport[], config: Config): Decision {
  const { clusterId, members } = clusterFromFlags(config);
  // The cast is sound: an initial cluster always contains this member.
  const own = members.find(({ peerUrls }) => sameUrls(peerUrls, config.advertisePeerUrls)) as MemberRecord;
  const other = reports.find((report) => report.clusterId !== formatId(clusterId));
  if (other !== undefined) {
    return refuseFlag(
      'initial-cluster',
      `its members are cluster ${other.clusterId} already, not ${formatId(clusterId)}; if they were restored from a snapshot, restore the same file here. If one was started alone before, it is a separate cluster: move its data directory away and restart it, or keep its data and start this machine with --join in place of --initial-cluster. Else run "member add" there and start with --initial-cluster-state=existing`,
    );
  }
  const known = reports.flatMap((report) => report.members.filter((member) => member.id === formatId(own.id)));
  const [report] = reports;
  if (report !== undefined && known.length === 0) {
    if (config.onRemoval === 'standby') return { kind: 'standby', cluster: report };
    return refuse(`member ${formatId(own.id)} was removed from the cluster; add it again as a new member`);
  }
  // All members create the same bootstrap entries. One that starts late creates them too, and then catches up.
  const plan: MemberPlan = {
    kind: 'bootstrap',
    memberId: own.id,
    clusterId,
    bootstrap: members,
    contacts: members.map(({ id, peerUrls }) => ({ id, peerUrls })),
    founders: (report && planJoin(own.id, report).founders) ?? {},
  };
  return ifWiped(clusterId, known, reports, config) ?? plan;
}

/** Whether `--initial-cluster` or a discovery service asks for a new cluster. */
export function namesInitialMembers({ join, initialClusterState, startsAlone }: Config): boolean {
  return join.length === 0 && initialClusterState !== 'existing' && !startsAlone;
}

/** An unreachable initial member may have all the data of these ids. Null if all have answered, or a leader exists. */
export function waitForInitialMembers({ machines, reports }: Answers, config: Config): Wait | null {
  if (!namesInitialMembers(config) || reports.some(({ leaderId }) => leaderId !== '')) return null;
  // One answer is enough for a member with several URLs.
  const answersOf = ({ peerUrls }: InitialMember) => machines.filter(({ url }) => peerUrls.includes(url));
  const missing = config.initialCluster.map(answersOf).filter((answers) => answers.every((one) => 'cause' in one));
  return waitForAll(missing.flat());
}

/** With registrations, one machine bootstraps and restores for all. Without them, each would restore by itself. */
export function refuseSeparateRestores(
  { bootstrap, founders = {} }: Pick<MemberPlan, 'bootstrap' | 'founders'>,
  { backup, restoreSource }: Pick<Config, 'backup' | 'restoreSource'>,
): { readonly kind: 'refuse'; readonly error: ConfigError } | null {
  const restores = ((restoreSource ?? backup)?.restore ?? 'never') !== 'never' && Object.keys(founders).length === 0;
  if (!restores || bootstrap.length < 2 || bootstrap.some(({ registration }) => registration)) return null;
  const error = ConfigError.forFlag(
    'backup-restore',
    '--initial-cluster has several members, and each would restore by itself. Bootstrap the cluster with one, and let the others --join; or run "ctl backup restore" on each',
  );
  return { kind: 'refuse', error };
}

export function startAlone({ name, advertisePeerUrls, clusterToken, nonce }: DecisionOptions): MemberPlan {
  return planAlone({ name, peerUrls: advertisePeerUrls, registration: nonce }, clusterToken);
}

/**
 * A member that has lost its data directory has lost its votes and acknowledgements: it must not vote again. Its machine
 * stands by if there is a leader, which can give it a new id.
 */
function ifWiped(
  clusterId: number,
  known: readonly MemberView[],
  reports: readonly ClusterReport[],
  { dataDir, onRemoval }: Config,
): Decision | null {
  const started = known.find(({ directoryId }) => directoryId !== '');
  if (started === undefined) return null;
  const cluster = reports.find(({ leaderId }) => leaderId !== '');
  if (cluster !== undefined && onRemoval === 'standby') return { kind: 'standby', cluster };
  return { kind: 'refuse', error: new WipedError(dataDir, { clusterId, memberId: parseId(started.id) }) };
}

export function bootstrapOptions(options: DecisionOptions): BootstrapOptions {
  const { advertisePeerUrls: peerUrls, initialCluster, join, nonce } = options;
  const start = (report: ClusterReport): Decision => startAsInitialMember([report], options);
  return {
    peerUrls,
    nonce,
    advice: adviceFor(options),
    initialUrls: initialUrls(options),
    // The voters may have moved to any machine of the list, so only a majority of it can speak for the rest.
    needsInitialOnly: 2 * initialCluster.length > new Set(join).size,
    // SRV records are read once and may appear gradually, so they may never agree.
    listDigests: options.srv || initialCluster.length === 0 ? 'unused' : 'optional',
    ...(initialCluster.length > 0 && { fixedCluster: { ...clusterFromFlags(options), start } }),
  };
}
