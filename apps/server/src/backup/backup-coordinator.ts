/**
 * The leader's part in backups: it hears the reports of the members that have a place for them, and chooses the one that
 * makes them. All of this is in memory. A new leader learns it from the next reports.
 */
import { type BackupReportRequest, BackupStatus } from '@understudy/protocol';
import { commands, formatId, isLearner, randomId } from '@understudy/state-machine';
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
const MAX_FAILURES = 3;
/** How long other members are preferred to a member that has failed. */
const DISFAVOUR_MS = 600_000;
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
  readonly #progress: BackupProgress;
  /** The last report of each member. */
  readonly #heard = new Map<number, Heard>();
  /** The current term, and when its first report arrived. */
  #since = { term: 0, atMs: 0 };
  /** 0 for none. */
  #writer = 0;
  /** The last failure of any backup writer, kept until one succeeds. */
  #failure = { text: '', lastGoodMs: 0 };
  #isNamingOwner = false;

  constructor(member: Member, progress: BackupProgress) {
    this.#member = member;
    this.#progress = progress;
  }

  hear(report: BackupReportRequest): BackupStatus {
    const { node, state } = this.#member;
    const { memberId: id, making, status = BackupStatus.create() } = report;
    const atMs = performance.now();
    if (this.#since.term !== node.term) [this.#since, this.#writer] = [{ term: node.term, atMs }, 0];
    const before = this.#heard.get(id);
    const hasFailed = making && id === this.#writer && report.failures >= MAX_FAILURES;
    this.#heard.set(id, {
      ...{ report, status, atMs, appliedIndex: state.applied.index },
      isReady: making || (report.hasChanges && report.appliedIndex >= (before?.appliedIndex ?? 0)),
      failedAtMs: hasFailed ? atMs : (before?.failedAtMs ?? null),
    });
    this.#progress.learn(status);
    if (making && this.#writer === 0) this.#writer = id;
    if (making && id === this.#writer && (status.error !== '' || status.lastGoodMs !== this.#failure.lastGoodMs)) {
      this.#failure = { text: status.error, lastGoodMs: status.lastGoodMs };
    }
    if (whyNoBackups(this.#member) !== '') this.#writer = 0;
    else if (state.ladder.backups.ownerId === null) this.#nameOwner();
    else if (this.#hasHeardAll(atMs, status)) this.#writer = chooseWriter(this.#candidates(atMs), this.#writer);
    return this.status();
  }

  /** Does no I/O. */
  status(): BackupStatus {
    const { state } = this.#member;
    for (const id of this.#heard.keys()) if (state.members.get(id) === undefined) this.#heard.delete(id);
    const nowMs = performance.now();
    const [any] = this.#heard.values();
    if (any === undefined) return BackupStatus.create();
    const writer = this.#heard.get(this.#writer);
    const { url, intervalMs, fullRunning } = (writer ?? any).status;
    if (writer === undefined || nowMs - writer.atMs >= REPORT_TIMEOUT_MS) {
      return this.#progress.status({ url, intervalMs, error: this.#whyNoWriter(nowMs) });
    }
    const memberName = state.members.get(this.#writer)?.name ?? '';
    const error = this.#failure.text || this.#otherUrl(url, nowMs);
    return this.#progress.status({ url, intervalMs, fullRunning, memberId: this.#writer, memberName, error });
  }

  #whyNoWriter(nowMs: number): string {
    const { version } = this.#member.state;
    if (!this.#member.supports(commands.nameBackupOwner)) {
      return `backups need cluster version ${commands.nameBackupOwner.since}, and the cluster has ${version}`;
    }
    if (this.#candidates(nowMs).length === 0) return 'no member that has --backup-url answers';
    return whyNoBackups(this.#member);
  }

  /** Backups would otherwise move between two places whenever another member takes over. */
  #otherUrl(url: string, nowMs: number): string {
    for (const [id, { status, atMs }] of this.#heard) {
      if (status.url === url || nowMs - atMs >= REPORT_TIMEOUT_MS) continue;
      return `member ${this.#member.state.members.get(id)?.name} has another --backup-url, ${status.url}`;
    }
    return '';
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
      .filter(([, { atMs }]) => nowMs - atMs < REPORT_TIMEOUT_MS)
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
