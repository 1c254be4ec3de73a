/**
 * The leader's part in backups: it hears the reports of the members that have a place for them, and chooses the one that
 * makes them. All of this is in memory. A new leader learns it from the next reports.
 */

import { formatId, isLearner, randomId } from '@understudy/cluster/internal/tables';
import { type BackupReportRequest, BackupStatus } from '@understudy/protocol';
import { commands } from '@understudy/state-machine';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import type { Member } from '../member/member.js';
import type { BackupProgress } from './backup-progress.js';
import { type Candidate, chooseWriter } from './choose-writer.js';
import { whyNoBackups } from './member-source.js';

/** How often a member reports. */
export function reportIntervalMs(backupIntervalMs: number): number {
  return Math.min(500, backupIntervalMs);
}

/** A member that has not reported for so long loses the duty. */
const REPORT_TIMEOUT_MS = 2500;
/** After so many failures in a row, another member gets its turn: the cause may be on one machine. */
export const MAX_FAILURES = 3;
/** How long other members are preferred to a member that has failed. */
const DISFAVOUR_MS = 600_000;
/** The default of `--backup-interval`, for the status while no member reports its own. */
const USUAL_INTERVAL_MS = 10_000;
const LATE_INTERVALS = 3;

interface Heard extends Pick<Candidate, 'isReady' | 'failedAtMs'> {
  readonly report: BackupReportRequest;
  readonly status: BackupStatus;
  readonly atMs: number;
  /** The leader's applied index at that time. */
  readonly appliedIndex: number;
}

export class BackupCoordinator {
  readonly #member: Member;
  readonly #reportTimeoutMs: number;
  readonly #progress: BackupProgress;
  /** The last report of each member. */
  readonly #heard = new Map<number, Heard>();
  /** The current term, and when it was first noticed. */
  #since = { term: 0, atMs: 0 };
  /** 0 for none. */
  #writer = 0;
  /** The last failure of any backup writer, kept until one succeeds. */
  #failure: Pick<BackupStatus, 'error' | 'problem' | 'lastGoodMs'> = { error: '', lastGoodMs: 0 };
  /** The same for full backups, which uploads of changes do not make up for. */
  #fullFailure = { error: '', lastFullMs: 0 };
  #isNamingOwner = false;

  constructor(member: Member, progress: BackupProgress) {
    this.#member = member;
    this.#reportTimeoutMs = peerTimeoutMs(member.config, REPORT_TIMEOUT_MS);
    this.#progress = progress;
  }

  hear(report: BackupReportRequest): BackupStatus {
    const { state } = this.#member;
    const { memberId: id, making, status = BackupStatus.create() } = report;
    this.noteTerm();
    const atMs = performance.now();
    const before = this.#heard.get(id);
    const hasFailed = making && id === this.#writer && report.failures >= MAX_FAILURES;
    this.#heard.set(id, {
      ...{ report, status, atMs, appliedIndex: state.applied.index },
      isReady: (making && !hasFailed) || (report.hasChanges && report.appliedIndex >= (before?.appliedIndex ?? 0)),
      failedAtMs: hasFailed ? atMs : (before?.failedAtMs ?? null),
    });
    this.#progress.learn(status);
    if (making && this.#writer === 0) this.#writer = id;
    if (making && id === this.#writer) this.#noteFailures(report, status);
    if (whyNoBackups(this.#member) !== '') this.#writer = 0;
    else if (state.ladder.backups.ownerId === null) this.#nameOwner();
    else if (this.#hasHeardAll(atMs, status)) {
      this.#writer = chooseWriter(this.#candidates(atMs), this.#writer, this.#progress.status({}).ageMs);
    }
    return this.status();
  }

  /** The last full backup has failed. */
  get wantsFull(): boolean {
    return this.#fullFailure.error !== '';
  }

  /** Does no I/O. */
  status(): BackupStatus {
    const { state } = this.#member;
    for (const id of this.#heard.keys()) if (state.members.get(id) === undefined) this.#heard.delete(id);
    const nowMs = performance.now();
    const [any] = this.#heard.values();
    const { location } = state.ladder.backups;
    const isUnconfigured = !this.#member.config.backup && this.#candidates(nowMs).length === 0;
    if (isUnconfigured && location && nowMs - this.#since.atMs >= this.#reportTimeoutMs) {
      const error = `the cluster has made backups to ${location.url}, but no running member has --backup-url`;
      return this.#progress.status({
        url: location.url,
        intervalMs: USUAL_INTERVAL_MS,
        error,
        problem: 'backup-unconfigured',
      });
    }
    if (any === undefined || (isUnconfigured && location === null)) return BackupStatus.create();
    const writer = this.#heard.get(this.#writer);
    const { url, intervalMs, fullRunning } = (writer ?? any).status;
    if (writer === undefined || nowMs - writer.atMs >= this.#reportTimeoutMs) {
      return this.#progress.status({ url, intervalMs, error: this.#whyNoWriter(nowMs) });
    }
    const memberName = state.members.get(this.#writer)?.name ?? '';
    const error = this.#failure.error || this.#fullFailure.error || this.#otherUrl(writer, nowMs);
    const problem = this.#failure.error === '' ? undefined : this.#failure.problem;
    const status = this.#progress.status({
      url,
      intervalMs,
      fullRunning,
      memberId: this.#writer,
      memberName,
      error,
      problem,
    });
    const unshared = status.problem === undefined ? this.#whyUnshared(status, nowMs) : '';
    return unshared === '' ? status : { ...status, error: unshared, problem: 'backup-not-shared' };
  }

  /** Starts the wait for reports, if the term is new. */
  noteTerm(): void {
    const { term } = this.#member.node;
    if (this.#since.term !== term) [this.#since, this.#writer] = [{ term, atMs: performance.now() }, 0];
  }

  #noteFailures({ fullError }: BackupReportRequest, { error, problem, lastGoodMs, lastFullMs }: BackupStatus): void {
    if (error !== '' || lastGoodMs !== this.#failure.lastGoodMs) this.#failure = { error, problem, lastGoodMs };
    if (fullError || lastFullMs !== this.#fullFailure.lastFullMs)
      this.#fullFailure = { error: fullError ?? '', lastFullMs };
  }

  #whyNoWriter(nowMs: number): string {
    if (this.#member.supports(commands.nameBackupOwner)) {
      return this.#candidates(nowMs).length === 0 ? 'no member that has --backup-url answers' : '';
    }
    const { version } = this.#member.state;
    return `backups need cluster version ${commands.nameBackupOwner.since}, and the cluster has ${version}; "ctl status" says when it is raised`;
  }

  /** Backups would otherwise move between two places whenever another member takes over. */
  #otherUrl(writer: Heard, nowMs: number): string {
    for (const [id, { status, report, atMs }] of this.#heard) {
      if (nowMs - atMs >= this.#reportTimeoutMs) continue;
      const name = this.#member.state.members.get(id)?.name;
      if (status.url !== writer.status.url) return `member ${name} has another --backup-url, ${status.url}`;
      // Only some kinds of store have an endpoint.
      if (report.endpoint === undefined || writer.report.endpoint === undefined) continue;
      if (report.endpoint !== writer.report.endpoint)
        return `member ${name} has another endpoint in --backup-url, ${report.endpoint || 'the default one'}`;
    }
    return '';
  }

  #whyUnshared({ url, memberId, memberName }: BackupStatus, nowMs: number): string {
    const names = [...this.#heard]
      .filter(([id, { report, atMs }]) => id !== memberId && report.unseen && nowMs - atMs < this.#reportTimeoutMs)
      .map(([id]) => this.#member.state.members.get(id)?.name)
      .sort();
    return names.length === 0 ? '' : `${names.join(', ')} cannot read the backups that ${memberName} writes to ${url}`;
  }

  /** A new leader chooses when all have reported, or have had the time to. */
  #hasHeardAll(nowMs: number, { intervalMs }: BackupStatus): boolean {
    const { atMs: sinceMs } = this.#since;
    if (nowMs - sinceMs >= 2 * reportIntervalMs(intervalMs)) return true;
    return this.#member.state.members.list().length === 1;
  }

  #candidates(nowMs: number): Candidate[] {
    const { id: own, state } = this.#member;
    return [...this.#heard]
      .filter(([, { atMs }]) => nowMs - atMs < this.#reportTimeoutMs)
      .map(([id, { isReady, failedAtMs, status, report }]) => ({
        id,
        role: id === own ? 'leader' : isLearner(state.confState, id) ? 'learner' : 'follower',
        isReady,
        isCorrupt: report.corrupt === true,
        isMakingFull: status.fullRunning,
        isCatchingUp: report.making && status.error === '' && status.ageMs > LATE_INTERVALS * status.intervalMs,
        failedAtMs: failedAtMs !== null && nowMs - failedAtMs < DISFAVOUR_MS ? failedAtMs : null,
      }));
  }

  #nameOwner(): void {
    const member = this.#member;
    if (this.#isNamingOwner || !member.supports(commands.nameBackupOwner)) return;
    this.#isNamingOwner = true;
    member
      .propose(commands.nameBackupOwner, { ownerId: formatId(randomId()) })
      .catch((error: unknown) => member.logger.debug({ err: error }, 'could not name the owner of the backups yet'))
      .finally(() => {
        this.#isNamingOwner = false;
      });
  }
}
