/**
 * The main loop of a standby: it finds its cluster, registers with the leader and follows the changes that the leader
 * sends. It learns of a new leader from the other voters, or asks any member when the connection ends. It never asks to
 * join: it ends only when a committed configuration contains this machine as a member. It listens on no port, so that a
 * process can run many.
 */

import { backoffMs, sleep } from '@understudy/waiting';
import { newStandbyInfo, type StandbyInfo } from '../directory/standby-info.js';
import { relationTo } from '../identity/compare.js';
import { OlderCopies, reportsToFollow, sharesMember, withInitialDirectories } from '../identity/followed-cluster.js';
import { initialDirectoriesIn } from '../identity/initial-directories.js';
import { sameUrls } from '../net/urls.js';
import { describeOther, OLDER_COPY_FOUND } from '../peers/identity-messages.js';
import type { ClusterReport, MemberView } from '../records/member-view.js';
import { DEFAULT_ADVICE } from '../runtime/advice.js';
import type { Logger } from '../runtime/logger.js';
import { findOwnRecord } from './cluster-search.js';
import type { Find, Link, StandbyMachine, Watch } from './contracts.js';
import { VoterWatches } from './leader-watch.js';
import { describeFailedSearch, describeOutage, OTHER_CLUSTER_RUNS, type StandbyAdvice, WaitLog } from './wait-log.js';

export interface StandbyLoopDeps {
  readonly logger: Logger;
  readonly advice?: StandbyAdvice | undefined;
  readonly link: Link;
  readonly find: Find;
  /**
   * Watches the voters for a new leader. Without it, an unreachable leader is noticed only when a report is not
   * answered.
   */
  readonly watch?: Watch;
  /** Called when `cluster` names another leader than before, or none. */
  readonly onLeaderChange?: () => void;
  /** Resolves when the info is durable. */
  readonly save: (info: StandbyInfo) => Promise<void>;
}

export interface Activation {
  readonly member: MemberView;
  readonly cluster: ClusterReport;
}

/** The first pause after a connection ended or no member answered; it doubles up to the interval of the policy. */
const FIRST_PAUSE_MS = 100;
const DEFAULT_SYNC_INTERVAL_MS = 5000;
/** Machines that are started or stopped together do so within about this time. */
const START_PATIENCE_MS = 2000;
/** Enough for an election with a split vote, at the default timeout. */
const ELECTION_PATIENCE_MS = 5000;

export class StandbyLoop {
  readonly #deps: StandbyLoopDeps;
  readonly #machine: StandbyMachine;
  readonly #abort = new AbortController();
  readonly #olderCopies = new OlderCopies();
  readonly #waits: WaitLog;
  readonly #watches: VoterWatches;
  /** Aborted when a voter names another leader. */
  #round = new AbortController();
  /** The highest term that a voter of the present cluster has named. */
  #term = 0;
  #info: StandbyInfo;
  /** The cluster as it was known before an announcement of a leader that has not been verified yet. */
  #beforeAnnouncement: ClusterReport | null = null;
  /** The members that had not published their directories at the last search. */
  #unpublished: readonly string[] = [];
  #foreignUrls: readonly string[] = [];
  #outage: string | null = null;
  #registered = false;
  #hasRegistered = false;
  #leaving = false;
  /** The last connection to a leader ended without a registration. */
  #wasRefused = false;
  /** Why the cluster does not trust this machine, as the leader last reported. */
  #untrusted: string | undefined;
  #isUnfit = false;
  #spareLearners: boolean | undefined;
  #syncedAtMs: number | null = null;
  #syncIntervalMs = DEFAULT_SYNC_INTERVAL_MS;
  #saves: Promise<void> = Promise.resolve();
  readonly #joined = Promise.withResolvers<void>();
  /** Resolves when a leader has registered this machine for the first time. */
  readonly joined = this.#joined.promise;

  constructor(deps: StandbyLoopDeps, machine: StandbyMachine, info: StandbyInfo) {
    this.#deps = deps;
    this.#machine = machine;
    this.#info = info;
    this.#waits = new WaitLog(deps.logger);
    this.#watches = new VoterWatches((peerUrls, signal) => {
      void deps.watch?.(peerUrls, this.registration, (cluster, term) => this.#leaderAnnounced(cluster, term), signal);
    });
  }

  /** The last known state of the cluster. */
  get cluster(): ClusterReport | null {
    return this.#info.cluster;
  }

  /** Client URLs at which another cluster answers now: no client is sent there. */
  get foreignUrls(): readonly string[] {
    return this.#foreignUrls;
  }

  get registration(): string {
    return this.#info.registration;
  }

  /** True while it is registered on an open connection to the leader. */
  get registered(): boolean {
    return this.#registered;
  }

  /** That setting of the policy, as a leader last sent it; undefined until one has. */
  get spareLearners(): boolean | undefined {
    return this.#spareLearners;
  }

  /** What it waits for, in words; null if it is registered, or does not know yet. */
  get waitsFor(): string | null {
    return this.#waits.reason;
  }

  /** Names the unreachable voters if no member of its cluster answered the last search; else null. */
  get outage(): string | null {
    return this.#outage;
  }

  /** Milliseconds since the last report of the cluster; null if there was none. */
  get sinceSyncMs(): number | null {
    return this.#syncedAtMs === null ? null : performance.now() - this.#syncedAtMs;
  }

  stop(): void {
    this.#abort.abort();
    this.#round.abort();
    this.#watches.follow(null);
  }

  /** Asks the leader to delete the registration, and then stops. */
  leave(): void {
    this.#leaving = true;
    this.#round.abort();
  }

  /** Resolves when this machine is a member, or with null when it was stopped. Rejects if the disk fails. */
  async run(): Promise<Activation | null> {
    await this.#deps.save(this.#info);
    try {
      return await this.#standBy();
    } finally {
      this.stop();
      await this.#saves;
    }
  }

  async #standBy(): Promise<Activation | null> {
    const { signal } = this.#abort;
    let failures = 0;
    while (!signal.aborted) {
      const hasAnnouncement = this.#round.signal.aborted;
      const round = new AbortController();
      this.#round = round;
      const cluster = await (hasAnnouncement ? this.#verifyAnnouncement() : this.#sync());
      const member = cluster === null ? null : this.#ownRecord(cluster);
      if (cluster !== null && member !== null) {
        return { member, cluster };
      }
      const registered = cluster !== null && (await this.#follow(cluster, round.signal));
      failures = registered || round.signal.aborted ? 1 : failures + 1;
      const pauseMs = backoffMs(failures, { baseMs: FIRST_PAUSE_MS, maxMs: this.#syncIntervalMs }, Math.random());
      // The pause after an announcement is not cut short, so that the standbys do not all dial the new leader at once.
      await sleep(pauseMs, round.signal.aborted ? signal : round.signal);
    }
    return null;
  }

  /** Resolves when the connection to the leader has ended: with true if the machine was registered on it. */
  async #follow(cluster: ClusterReport, signal: AbortSignal): Promise<boolean> {
    if (cluster.leaderId === '') {
      this.#waits.report(
        `waiting for cluster ${cluster.clusterId} to elect a leader: the members that answer know none`,
        { patienceMs: ELECTION_PATIENCE_MS },
      );
      return false;
    }
    let isDuplicate = false;
    const { registered, reason } = await this.#deps.link(
      cluster,
      {
        registration: this.#info.registration,
        leaving: this.#leaving,
        onDuplicate: () => {
          isDuplicate = true;
        },
        onVerdict: (unfit) => this.#logVerdict(unfit),
        onSpareLearners: (isOn) => {
          this.#spareLearners = isOn;
        },
        onCluster: (latest, syncIntervalMs, untrusted) => {
          if (syncIntervalMs > 0) this.#syncIntervalMs = syncIntervalMs;
          this.#learn(latest);
          void this.#learnDirectories(latest);
          this.#accepted(latest, untrusted);
        },
      },
      signal,
    );
    this.#registered = false;
    if (this.#leaving && !signal.aborted) this.stop();
    if (signal.aborted) return registered;
    this.#wasRefused = !registered;
    if (isDuplicate) await this.#renewRegistration(reason);
    else if (registered) this.#deps.logger.info({ reason }, 'the connection to the leader was closed');
    else this.#waits.report(`waiting to be registered: ${reason}`, { code: 'not-registered' });
    return registered;
  }

  /** The new registration is durable before the leader hears of it, since an activation refers to it. */
  async #renewRegistration(reason: string): Promise<void> {
    const former = this.registration;
    const info = newStandbyInfo(this.cluster);
    this.#info = info;
    this.#saves = this.#saves.then(() => this.#deps.save(info));
    await this.#saves;
    this.#watches.follow(null);
    this.#deps.logger.warn(
      { former, registration: info.registration },
      `${reason}; this machine takes a new registration`,
    );
  }

  #accepted({ clusterId, leaderId }: ClusterReport, untrusted: string | undefined): void {
    const { logger } = this.#deps;
    const { registration } = this.#info;
    if (!this.#registered)
      logger.info({ registration, cluster: clusterId, leader: leaderId }, 'registered as a standby');
    if (untrusted !== this.#untrusted && !this.#machine.standbyOnly) {
      if (untrusted === undefined) logger.info('the cluster trusts this machine now: it may become a member');
      else logger.warn(`this machine forwards clients, but does not become a member: ${untrusted}`);
    }
    this.#untrusted = untrusted;
    this.#registered = true;
    this.#hasRegistered = true;
    this.#olderCopies.registered();
    this.#waits.clear();
    this.#joined.resolve();
  }

  /** Logs only a change of the verdict, since the sizes in a reason change all the time. */
  #logVerdict(unfit: string): void {
    const isUnfit = unfit !== '';
    if (isUnfit === this.#isUnfit) return;
    this.#isUnfit = isUnfit;
    if (isUnfit) this.#deps.logger.warn({ code: 'unfit' }, `this machine is not eligible to vote: ${unfit}`);
    else this.#deps.logger.info('this machine is eligible to vote now');
  }

  /** A voter names its leader. Only a later term counts, since a voter may lag behind. */
  #leaderAnnounced(cluster: ClusterReport, term: number): void {
    const known = this.#info.cluster;
    if (cluster.clusterId !== known?.clusterId || term <= this.#term) return;
    if (this.#olderCopies.includes(known, cluster)) return;
    this.#term = term;
    if (cluster.leaderId === known.leaderId) return;
    this.#beforeAnnouncement ??= known;
    this.#learn(cluster);
    this.#round.abort();
  }

  /**
   * Asks the peer URLs of the known members first. If none of them knows a leader, their client URLs: a member that has
   * become a standby redirects to the present ones. If none knows one there, the machines of `join`. A member that
   * was removed while it was away may answer for ever, and never know a leader. Until the first registration, those
   * of `join` come first: the operator may have changed them because the remembered addresses are stale.
   */
  async #sync(): Promise<ClusterReport | null> {
    const known = this.#info.cluster?.members ?? [];
    const remembered = [known.flatMap(({ peerUrls }) => peerUrls), known.flatMap(({ clientUrls }) => clientUrls)];
    const { join } = this.#machine;
    const candidates = this.#hasRegistered ? [...remembered, join] : [join, ...remembered];
    const isFinal = ({ clusterId, leaderId }: ClusterReport) =>
      leaderId !== '' && clusterId === this.cluster?.clusterId;
    const failures = new Set<string>();
    let found: readonly ClusterReport[] = [];
    for (const urls of candidates) {
      if (this.#ours(found).some(isFinal)) break;
      found = [...found, ...(await this.#deps.find(urls, (cause) => failures.add(cause)))];
    }
    const best = newestReport(this.#ours(found));
    // An announcement that came meanwhile is newer than these reports.
    if (this.#round.signal.aborted) return null;
    this.#noteOthers(found);
    const isBesideOther = this.#foreignUrls.length > 0;
    this.#outage = best !== null ? null : isBesideOther ? OTHER_CLUSTER_RUNS : describeOutage(known, this.#deps.advice);
    if (best !== null) this.#unpublished = unpublishedIn(best);
    if (best !== null) this.#learn(best);
    else if (found.length === 0 && failures.size > 0)
      this.#waits.report(describeFailedSearch(this.#outage, [...failures]), { patienceMs: START_PATIENCE_MS });
    return best;
  }

  /** Keeps only the reports of the standby's own cluster, once it has one. */
  #ours(reports: readonly ClusterReport[]): readonly ClusterReport[] {
    const own = this.#info.cluster;
    if (own === null) return reports;
    const isRelated = (report: ClusterReport): boolean =>
      report.clusterId === own.clusterId || this.#machine.hasDynamicAddresses === true || sharesMember(own, report);
    return reportsToFollow(own, reports, (report) => {
      if (!isRelated(report)) return 'foreign';
      return this.#olderCopies.includes(own, report) ? 'older' : relationTo(own, report);
    });
  }

  /** A standby that met its cluster during the bootstrap lacks the directories that tell it from a later one. */
  async #learnDirectories({ members, leaderId }: ClusterReport): Promise<void> {
    if (!members.some(({ id, clientUrls }) => clientUrls.length > 0 && this.#unpublished.includes(id))) return;
    const [report] = this.#ours(await this.#deps.find(members.find(({ id }) => id === leaderId)?.peerUrls ?? []));
    const { cluster } = this;
    if (report === undefined || report.clusterId !== cluster?.clusterId || this.#abort.signal.aborted) return;
    this.#unpublished = unpublishedIn(report);
    this.#learn({ ...cluster, founders: initialDirectoriesIn(report) });
  }

  /** A voter's announcement does not show which bootstrap it belongs to. The report of the new leader does. */
  async #verifyAnnouncement(): Promise<ClusterReport | null> {
    const { members = [], leaderId } = this.cluster ?? {};
    const found = await this.#deps.find(members.find(({ id }) => id === leaderId)?.peerUrls ?? []);
    this.#noteOthers(found);
    const before = this.#beforeAnnouncement;
    this.#beforeAnnouncement = null;
    if (this.#ours(found).length === found.length) return this.cluster;
    if (before !== null) this.#learn(before);
    return null;
  }

  #noteOthers(found: readonly ClusterReport[]): void {
    const own = this.#info.cluster;
    if (own === null) return;
    const ours = this.#ours(found);
    const isLed = ours.some(({ leaderId }) => leaderId !== '');
    const others = isLed ? [] : found.filter((report) => !ours.includes(report) && relationTo(own, report) !== 'same');
    this.#foreignUrls = others.flatMap(({ members }) => members.flatMap(({ clientUrls }) => clientUrls));
    if (others[0] !== undefined)
      this.#waits.report(`${describeOther(own, others[0])}; ${this.#deps.advice?.otherCluster ?? DEFAULT_ADVICE.join}`);
    else if (!isLed && found.some((report) => this.#olderCopies.includes(own, report)))
      this.#waits.report(OLDER_COPY_FOUND);
  }

  #learn(latest: ClusterReport): void {
    this.#syncedAtMs = performance.now();
    this.#outage = null;
    const known = this.#info.cluster;
    const cluster = withInitialDirectories(known, latest);
    this.#info = { ...this.#info, cluster };
    if (!this.#abort.signal.aborted) this.#watches.follow(cluster);
    if (cluster.clusterId !== known?.clusterId) this.#term = 0;
    if (cluster.leaderId !== known?.leaderId) this.#deps.onLeaderChange?.();
    if (storedFields(cluster) === storedFields(known)) return;
    const info = this.#info;
    this.#saves = this.#saves
      .then(() => this.#deps.save(info))
      .catch((error: unknown) => this.#deps.logger.error({ err: error }, 'could not write the standby file'));
  }

  /**
   * A record with other URLs is that of this machine if it has moved, but not if it runs on a copy that was refused.
   */
  #ownRecord(cluster: ClusterReport): MemberView | null {
    const { peerUrls, formerIds } = this.#machine;
    const member = findOwnRecord(cluster, { registration: this.#info.registration, peerUrls, formerIds });
    return member !== null && this.#wasRefused && !sameUrls(member.peerUrls, peerUrls) ? null : member;
  }
}

function unpublishedIn({ members }: ClusterReport): string[] {
  return members.filter(({ directoryId, isLearner }) => directoryId === '' && !isLearner).map(({ id }) => id);
}

/** Prefers reports that name a leader, then the highest applied index. */
function newestReport(reports: readonly ClusterReport[]): ClusterReport | null {
  const led = reports.filter(({ leaderId }) => leaderId !== '');
  const candidates = led.length > 0 ? led : reports;
  return candidates.reduce<ClusterReport | null>(
    (best, report) => (best === null || report.appliedIndex > best.appliedIndex ? report : best),
    null,
  );
}

/** The fields whose change is worth a write to the disk. */
function storedFields(cluster: ClusterReport | null): string {
  return cluster === null
    ? ''
    : JSON.stringify([cluster.clusterId, cluster.leaderId, cluster.members, cluster.founders]);
}
