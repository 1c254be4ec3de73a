/**
 * Decides how a process starts, before it opens anything of Raft. If the data directory has a log, the process restarts
 * as the member that the log names. If it is empty, the machines named by the flags are asked first: an existing
 * cluster is joined, followed as a standby, or refused, but never bootstrapped again. A new cluster is made here
 * only for `--initial-cluster`; see `founding-plan.ts` for `--bootstrap-expect` and DNS.
 */
import { ConfigError, clusterFromFlags, refuseOtherPlace, type StandbyInfo, sameUrls } from '@understudy/data-dir';
import { type ClusterReport, formatId, type MemberRecord, type MemberView } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { type Answer, reportsIn } from '../peers/discovery.js';
import { type Founders, foundersIn } from '../peers/founders.js';
import type { KnownAtStart } from '../peers/known-peers.js';
import { explainOther } from '../peers/own-cluster.js';
import { firstMembersIn } from './first-members.js';
import { WipedError } from './wiped-mark.js';

export interface StoredIdentity {
  readonly memberId: number;
  readonly clusterId: number;
  /** The cluster that the directory belonged to before it was forced into a new one; 0 if there is none. */
  readonly formerClusterId: number;
}

export type StartPlan = MemberPlan | StandbyPlan;

export interface StandbyPlan {
  readonly kind: 'standby';
  /** Null if no member answers yet. */
  readonly cluster: ClusterReport | null;
}

export interface MemberPlan extends KnownAtStart {
  readonly kind: 'restart' | 'bootstrap' | 'join';
  readonly clusterId: number;
  /** The initial members, in the same order on all of them, if they are to be written to an empty log. */
  readonly bootstrap: readonly MemberRecord[];
  /** Of the cluster that it joins. */
  readonly founders?: Founders;
  /** This machine has decided on the new cluster; the other first members take their places in it. */
  readonly isFounding?: boolean;
}

export interface StartPlanDeps {
  readonly ask: (urls: readonly string[]) => Promise<readonly ClusterReport[]>;
  /** Called before each pause of a member that waits for the others, with the reason. */
  readonly onWait: (text: string) => void;
  readonly pause: () => Promise<void>;
}

/** How often a joining member asks while there is no answer. */
const JOIN_ATTEMPTS = 10;
/** How often it asks while those that answer do not list it: they may lag behind the member that added it. */
const UNKNOWN_ATTEMPTS = 3;

/** For a data directory without a log. `info` is the standby file in it; null if there is none. */
export async function planStart(deps: StartPlanDeps, config: Config, info: StandbyInfo | null): Promise<StartPlan> {
  if (info !== null) return restartStandby(deps, config, info);
  refuseOtherPlace(config);
  const others = otherUrls(config);
  if (config.join.length === 0 && config.initialClusterState === 'existing') return join(deps, config, others);
  const reports = await deps.ask(others);
  return config.join.length > 0 ? planByJoin(config, reports) : bootstrap(config, reports);
}

/**
 * For a data directory with a log, whose identity overrides the flags: members are added, removed and moved, while
 * flags stay as they were. The others are asked at the URLs of the flags and of `known`, the last known members. The
 * URLs of `--join` are not asked: a restart must not wait for them.
 */
export async function planRestart(
  deps: StartPlanDeps,
  config: Config,
  stored: StoredIdentity,
  known: MemberPlan['contacts'] = [],
): Promise<MemberPlan> {
  if (config.join.length > 0) return restart(config, stored, []);
  const lastKnown = known.filter(({ id }) => id !== stored.memberId).flatMap(({ peerUrls }) => peerUrls);
  return restart(config, stored, await deps.ask([...new Set([...otherUrls(config), ...lastKnown])]));
}

/** Never bootstraps, whatever the flags say: the cluster exists. The standby itself finds out if it is a member now. */
async function restartStandby(deps: StartPlanDeps, config: Config, info: StandbyInfo): Promise<StandbyPlan> {
  if (info.cluster !== null) return { kind: 'standby', cluster: info.cluster };
  const [first = null] = await deps.ask(otherUrls(config));
  return { kind: 'standby', cluster: first };
}

/** The URLs of the machines that the flags name, without this one. */
export function otherUrls(config: Config): string[] {
  const urls = config.join.length > 0 ? config.join : config.initialCluster.flatMap(({ peerUrls }) => [...peerUrls]);
  return urls.filter((url) => !config.advertisePeerUrls.includes(url));
}

/** With `--join`: a member if the cluster has one for this machine that has never started; else a standby. */
export function planByJoin(config: Config, reports: readonly ClusterReport[]): StartPlan {
  refuseTwoClusters('--join', reports);
  const [first = null] = reports;
  const listed = reports.flatMap((report) =>
    report.members
      .filter(({ peerUrls }) => sameUrls(peerUrls, config.advertisePeerUrls))
      .map((own) => ({ own, report })),
  );
  // A report that is behind may not know that the member has run.
  const taken = listed.filter(({ own }) => !isVacant(own)).map(({ own }) => own.id);
  const vacant = listed.find(({ own }) => !taken.includes(own.id));
  if (vacant === undefined) return { kind: 'standby', cluster: first };
  const { own, report } = vacant;
  const isByFlags =
    config.initialCluster.length > 0 && report.clusterId === formatId(clusterFromFlags(config).clusterId);
  const isFirst = isByFlags && clusterFromFlags(config).members.some(({ id }) => formatId(id) === own.id);
  return isFirst ? bootstrap(config, [report]) : joinAs(config, own, report);
}

/** A voter with a registration was made for one data directory, which may have voted without publishing itself. */
function isVacant({ directoryId, registration, isLearner }: MemberView): boolean {
  return directoryId === '' && (!registration || isLearner);
}

function restart(config: Config, stored: StoredIdentity, reports: readonly ClusterReport[]): MemberPlan {
  // After a forced new cluster, the flags may still name members of the former one: that is no error.
  const own = [stored.clusterId, stored.formerClusterId].map(formatId);
  const [first] = reports;
  if (first !== undefined && !reports.some(({ clusterId }) => own.includes(clusterId))) {
    throw new ConfigError(
      `--data-dir: ${config.dataDir}: ${explainOther({ clusterId: formatId(stored.clusterId) }, first, 'member')}`,
    );
  }
  // Needed if the replicated state, which contains the members, has to be rebuilt.
  const report = reports.find(({ clusterId }) => clusterId === formatId(stored.clusterId));
  const contacts = report === undefined ? [] : contactsIn(report);
  const { memberId, clusterId } = stored;
  return { kind: 'restart', memberId, clusterId, bootstrap: [], contacts };
}

function bootstrap(config: Config, reports: readonly ClusterReport[]): StartPlan {
  const { clusterId, members } = clusterFromFlags(config);
  // The cast is sound: an initial cluster always contains this member.
  const own = members.find(({ peerUrls }) => sameUrls(peerUrls, config.advertisePeerUrls)) as MemberRecord;
  const other = reports.find((report) => report.clusterId !== formatId(clusterId));
  if (other !== undefined) {
    throw new ConfigError(
      `--initial-cluster: its members are cluster ${other.clusterId} already, not ${formatId(clusterId)}; if they were restored from a snapshot, restore the same file here. Else run "member add" there and start with --initial-cluster-state=existing`,
    );
  }
  const known = reports.flatMap((report) => report.members.filter((member) => member.id === formatId(own.id)));
  const [report] = reports;
  if (report !== undefined && known.length === 0) {
    if (config.onRemoval === 'standby') return { kind: 'standby', cluster: report };
    throw new ConfigError(`member ${formatId(own.id)} was removed from the cluster; add it again as a new member`);
  }
  refuseWiped(config, clusterId, known);
  // All members create the same bootstrap entries. One that starts late creates them too, and then catches up.
  return {
    kind: 'bootstrap',
    memberId: own.id,
    clusterId,
    bootstrap: members,
    contacts: members.map(({ id, peerUrls }) => ({ id, peerUrls })),
    founders: report === undefined ? {} : foundersIn(report),
  };
}

/** With `--initial-cluster`, silence lets a machine found the cluster. A standby that remembers it does not. */
export function refuseRemembered({ clusterId }: MemberPlan, answers: readonly Answer[]): void {
  const standby = answers.find((answer) => answer.kind === 'remembers' && answer.clusterId === formatId(clusterId));
  if (standby === undefined || reportsIn(answers).length > 0) return;
  throw new ConfigError(
    `--initial-cluster: cluster ${formatId(clusterId)} exists already, says the standby at ${standby.url}, and is not founded again. Start its members; or, for a new cluster, use another --initial-cluster-token`,
  );
}

async function join(deps: StartPlanDeps, config: Config, urls: readonly string[]): Promise<MemberPlan> {
  let unknownTo: ClusterReport | undefined;
  let unknownAttempts = 0;
  for (let attempt = 1; attempt <= JOIN_ATTEMPTS && unknownAttempts < UNKNOWN_ATTEMPTS; attempt += 1) {
    const reports = await deps.ask(urls);
    refuseTwoClusters('--initial-cluster', reports);
    const [first] = reports;
    for (const report of reports) {
      const own = report.members.find((member) => sameUrls(member.peerUrls, config.advertisePeerUrls));
      if (own !== undefined) return joinAs(config, own, report);
    }
    if (first !== undefined) unknownAttempts += 1;
    unknownTo = first;
    deps.onWait(
      first === undefined
        ? `no member of --initial-cluster answers yet, attempt ${attempt} of ${JOIN_ATTEMPTS}`
        : `cluster ${first.clusterId} does not know this member yet, attempt ${unknownAttempts} of ${UNKNOWN_ATTEMPTS}`,
    );
    await deps.pause();
  }
  const own = config.advertisePeerUrls.join(',');
  throw new ConfigError(
    unknownTo === undefined
      ? `--initial-cluster: none of ${urls.join(', ') || 'the other members'} answers; a joining member needs one`
      : `cluster ${unknownTo.clusterId} has no member with peer URLs ${own}; run "member add ${config.name} --peer-urls=${own}" first`,
  );
}

function joinAs(config: Config, own: MemberView, report: ClusterReport): MemberPlan {
  refuseWiped(config, Number.parseInt(report.clusterId, 16), [own]);
  return planJoin(Number.parseInt(own.id, 16), report);
}

/** For a member of a committed configuration. It gets its log from the others; a founder writes the first entries. */
export function planJoin(memberId: number, report: ClusterReport): MemberPlan {
  const bootstrap = firstMembersIn(report);
  return {
    kind: bootstrap.length > 0 ? 'bootstrap' : 'join',
    memberId,
    clusterId: Number.parseInt(report.clusterId, 16),
    bootstrap,
    contacts: contactsIn(report),
    founders: foundersIn(report),
  };
}

export function contactsIn({ members }: ClusterReport): MemberPlan['contacts'] {
  return members.map(({ id, isLearner, peerUrls }) => ({ id: Number.parseInt(id, 16), peerUrls, voter: !isLearner }));
}

function refuseTwoClusters(flag: string, reports: readonly ClusterReport[]): void {
  const [first] = reports;
  const other = reports.find(({ clusterId }) => clusterId !== first?.clusterId);
  if (first === undefined || other === undefined) return;
  throw new ConfigError(
    `${flag}: its members are of two clusters, ${first.clusterId} and ${other.clusterId}; name those of one`,
  );
}

/** A member that has lost its data directory has lost its votes and acknowledgements: it must not vote again. */
function refuseWiped(config: Config, clusterId: number, known: readonly MemberView[]): void {
  const started = known.find(({ directoryId }) => directoryId !== '');
  if (started === undefined) return;
  throw new WipedError(config.dataDir, { clusterId, memberId: Number.parseInt(started.id, 16) });
}
