/** A member that has `--backup-url`: it reports to the leader, and makes the backups while the leader says so. */
import { type BackupEvent, BackupMaker, type BackupTask, type ObjectStore } from '@understudy/backup';
import {
  type BackupNowRequest,
  type BackupNowResponse,
  type BackupReportRequest,
  type BackupReportResponse,
  type BackupStatus,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import type { BackupConfig } from '../config/backup-config.js';
import type { Member } from '../member/member.js';
import { repeat } from '../member/repeat.js';
import { reportIntervalMs } from './backup-coordinator.js';
import type { BackupProgress } from './backup-progress.js';
import { memberSource, whyNoBackups } from './member-source.js';

export interface BackupWorkerDeps {
  readonly member: Member;
  readonly progress: BackupProgress;
  /** The worker closes it. */
  readonly store: ObjectStore;
  readonly report: (request: BackupReportRequest, call: Call) => Promise<BackupReportResponse>;
}

const REPORT_CALL: Call = { raw: null, timeoutMs: 1000 };
/** A new cluster has raised its version by then. */
const BOOTSTRAP_GRACE_MS = 5000;
/** The same failure is logged again after this time. */
const LOG_INTERVAL_MS = 60_000;

const FAILED: Readonly<Record<BackupTask, string>> = {
  changes: 'a backup has failed, and will be retried',
  full: 'a full backup has failed, and will be retried',
  retention: 'old backups could not be deleted; retrying after the next full backup',
};

export class BackupWorker {
  /** The number of failures since the start. */
  failures = 0;
  readonly #deps: BackupWorkerDeps;
  readonly #config: BackupConfig;
  readonly #store: ObjectStore;
  readonly #writer: BackupMaker;
  readonly #stopReports: () => void;
  /** The error in the leader's last answer. */
  #clusterError = '';
  #logged: { readonly text: string; readonly atMs: number } | null = null;
  #isReporting = false;
  #isStopped = false;

  constructor(deps: BackupWorkerDeps, config: BackupConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#store = deps.store;
    const archive = { store: this.#store, keys: config.keys };
    const onEvent = (event: BackupEvent): void => this.#note(event);
    this.#writer = new BackupMaker({ archive, source: memberSource(deps.member), onEvent }, config);
    this.#stopReports = repeat(deps.member, reportIntervalMs(config.intervalMs), () => void this.report());
  }

  /** Whether backups fail, here or at the member that makes them. */
  get isFailing(): boolean {
    return this.#writer.error !== null || this.#clusterError !== '';
  }

  status(): BackupStatus {
    const { member, progress } = this.#deps;
    const { isMakingFull: fullRunning, error, duty } = this.#writer;
    const writer = duty === 'make' ? { memberId: member.id, memberName: member.config.name } : {};
    const place = { url: this.#store.url, intervalMs: Math.ceil(this.#config.intervalMs) };
    return progress.status({ ...place, ...writer, fullRunning, error: error?.message ?? '' });
  }

  /** Tells the leader how it is going, and takes the duty from the answer. Without one, the duty stays. Never rejects. */
  async report(): Promise<void> {
    if (this.#isReporting) return;
    const { member, report } = this.#deps;
    const { duty, failures } = this.#writer;
    const own = { memberId: member.id, appliedIndex: member.state.applied.index, making: duty === 'make', failures };
    const status = this.status();
    const hasChanges = this.#writer.hasChangesAfter(status);
    this.#isReporting = true;
    const answer = await report({ ...own, status, hasChanges, corrupt: member.isCorrupt }, REPORT_CALL).catch(
      () => undefined,
    );
    this.#isReporting = false;
    if (answer?.status !== undefined && !this.#isStopped) this.#follow(answer.status);
  }

  /** The leader has chosen this member, which may not have heard that yet. Throws RpcError. */
  async now({ changesOnly }: BackupNowRequest): Promise<BackupNowResponse> {
    if (!this.#isStopped) this.#takeDuty(true);
    try {
      const full = await (changesOnly ? this.#writer.changesNow().then(() => null) : this.#writer.fullNow());
      const status = this.status();
      return { header: undefined, status, revision: full?.revision ?? status.revision, bytes: full?.bytes ?? 0 };
    } catch (error) {
      const text = `understudy: the backup by ${this.#deps.member.config.name} has failed: ${(error as Error).message}`;
      throw new RpcError(StatusCode.FAILED_PRECONDITION, text);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopReports();
    void this.#writer.close().then(() => this.#store.close());
  }

  #follow(status: BackupStatus): void {
    const { member, progress } = this.#deps;
    const error = status.memberId === 0 && status.ageMs < BOOTSTRAP_GRACE_MS ? '' : status.error;
    if (status.memberId === 0 && error !== '' && error !== this.#clusterError) {
      member.logger.warn(`no backups are made: ${error}`);
    }
    this.#clusterError = error;
    progress.learn(status);
    // A new leader names nobody until it has heard all members.
    const makes = status.memberId === 0 ? this.#writer.duty === 'make' : status.memberId === member.id;
    if (whyNoBackups(member) === '') this.#takeDuty(makes);
    else this.#writer.setDuty('none');
    this.#writer.confirm(status);
  }

  #takeDuty(makes: boolean): void {
    const { node, logger } = this.#deps.member;
    if (makes !== (this.#writer.duty === 'make')) {
      logger.info(
        { url: this.#store.url },
        makes ? 'this member is the backup writer' : 'another member is the backup writer',
      );
    }
    // The leader is the last to be chosen, so its writes do not pay for being ready.
    this.#writer.setDuty(makes ? 'make' : node.isLeader ? 'none' : 'stand-in');
  }

  #note(event: BackupEvent): void {
    const { member, progress } = this.#deps;
    const { logger } = member;
    if (event.kind === 'safe') {
      const { timeline, point, fullTimeMs: lastFullMs } = event;
      const ageMs = Math.max(0, Date.now() - point.timeMs);
      progress.learn({ timeline, ...point, lastGoodMs: point.timeMs, lastFullMs, ageMs });
      if (this.#logged === null || this.#writer.error !== null) return;
      this.#logged = null;
      logger.info({ revision: point.revision }, 'backups succeed again');
    } else if (event.kind === 'full') {
      const { timeline, backup, tookMs } = event;
      const { revision, bytes } = backup;
      logger.info({ timeline, revision, bytes, tookMs: Math.round(tookMs) }, 'made a full backup');
    } else if (event.kind === 'pruned') {
      logger.info({ objects: event.deleted }, 'deleted backups that are older than the retention');
    } else if (event.kind === 'overtaken') {
      logger.warn(`${event.error.message}: a full backup is made, and the revisions between cannot be restored`);
    } else {
      this.#logFailure(event.task, event.error);
    }
  }

  #logFailure(task: BackupTask, { message }: Error): void {
    this.failures += 1;
    // The name of the object differs at each attempt.
    const text = message.replace(/\d+/g, '');
    const atMs = performance.now();
    if (this.#logged?.text === text && atMs - this.#logged.atMs < LOG_INTERVAL_MS) return;
    this.#logged = { text, atMs };
    this.#deps.member.logger.warn(`${FAILED[task]}: ${message}`);
  }
}
