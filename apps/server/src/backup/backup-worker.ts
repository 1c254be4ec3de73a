/** A member that has `--backup-url`: it reports to the leader, and makes the backups while the leader says so. */

import {
  type BackupEvent,
  BackupMaker,
  type BackupSource,
  type BackupTask,
  type ObjectStore,
} from '@understudy/backup';
import { repeat } from '@understudy/cluster/internal/machine';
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
import { withTimeout } from '@understudy/waiting';
import type { BackupConfig } from '../config/backup-config.js';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import type { Member } from '../member/member.js';
import { MAX_FAILURES, reportIntervalMs } from './backup-coordinator.js';
import type { BackupProgress } from './backup-progress.js';
import { Lag } from './lag.js';
import { memberSource, whyNoBackups } from './member-source.js';
import { StallGuard } from './stall-guard.js';
import { VisibilityCheck } from './visibility-check.js';

export interface BackupWorkerDeps {
  readonly member: Member;
  readonly progress: BackupProgress;
  /** The worker closes it. */
  readonly store: ObjectStore;
  readonly report: (request: BackupReportRequest, call: Call) => Promise<BackupReportResponse>;
  /** Asks the backup writer, through the leader. */
  readonly askNow: (request: BackupNowRequest, call: Call) => Promise<BackupNowResponse>;
}

const REPORT_TIMEOUT_MS = 1000;
const LEADER_TIMEOUT_MS = 3000;
/** At a shutdown: the limits for the whole final upload, for the writer's answer, and for each wait for the leader. */
const FINAL_UPLOAD_MS = 5000;
const FINAL_ASK_MS = 1500;
const FINAL_LEADER_TIMEOUT_MS = 500;
/** A new cluster has raised its version by then. */
const BOOTSTRAP_GRACE_MS = 5000;
/** The same failure is logged again after this time. */
const LOG_INTERVAL_MS = 60_000;

const FAILED: Readonly<Record<BackupTask, string>> = {
  changes: 'a backup has failed, and will be retried',
  full: 'a full backup has failed, and will be retried',
  retention: 'old backups could not be deleted; it will be retried',
};

export class BackupWorker {
  /** The number of failures since the start. */
  failures = 0;
  readonly #deps: BackupWorkerDeps;
  readonly #config: BackupConfig;
  readonly #store: ObjectStore;
  /** Null for a store that has timeouts of its own. */
  readonly #guard: StallGuard | null;
  /** Null unless the store is a directory, which each machine may have for itself. */
  readonly #visibility: VisibilityCheck | null;
  readonly #lag = new Lag();
  readonly #source: BackupSource;
  readonly #writer: BackupMaker;
  readonly #stopReports: () => void;
  /** The error in the leader's last answer. */
  #clusterError = '';
  #logged: { readonly text: string; readonly atMs: number } | null = null;
  /** Why the last full backup of this duty failed. */
  #fullError: string | undefined;
  #hasTriedFull = false;
  #isRegistered = false;
  #isReporting = false;
  #phase: 'running' | 'finishing' | 'stopped' = 'running';

  constructor(deps: BackupWorkerDeps, config: BackupConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#guard = deps.store.url.startsWith('file:') ? new StallGuard(deps.store) : null;
    this.#store = this.#guard?.store ?? deps.store;
    this.#visibility = this.#guard && new VisibilityCheck(this.#store);
    const timeoutMs = (): number =>
      this.#phase === 'running' ? peerTimeoutMs(deps.member.config, LEADER_TIMEOUT_MS) : FINAL_LEADER_TIMEOUT_MS;
    this.#source = memberSource(deps.member, this.#lag, timeoutMs);
    const onWarning = (text: string): void => deps.member.logger.warn(text);
    const archive = { store: this.#store, keys: config.keys };
    const onEvent = (event: BackupEvent): void => this.#note(event);
    this.#writer = new BackupMaker({ archive, source: this.#source, onEvent, onWarning }, config);
    this.#stopReports = repeat(deps.member, reportIntervalMs(config.intervalMs), () => void this.report());
  }

  /** The status with the error of the backup writer, if that is another member. */
  clusterStatus(): BackupStatus {
    const own = this.status();
    return { ...own, error: own.error || this.#clusterError };
  }

  status(): BackupStatus {
    const { member, progress } = this.#deps;
    const { isMakingFull, duty } = this.#writer;
    const stall = this.#guard?.error;
    const error = stall ?? this.#writer.error;
    const problem = error !== null && 'reason' in error && error.reason === 'missing' ? 'backup-missing' : undefined;
    const writer = duty === 'make' ? { memberId: member.id, memberName: member.config.name } : {};
    const place = { url: this.#store.url, intervalMs: Math.ceil(this.#config.intervalMs) };
    return progress.status({
      ...place,
      ...writer,
      fullRunning: isMakingFull && !stall,
      problem,
      error: error?.message ?? '',
    });
  }

  /** Tells the leader how it is going, and takes the duty from the answer. Without one, the duty stays. Never rejects. */
  async report(): Promise<void> {
    if (this.#isReporting) return;
    const { member, report } = this.#deps;
    const { duty } = this.#writer;
    const failures = this.#guard?.error ? MAX_FAILURES : this.#writer.failures;
    const own = { memberId: member.id, appliedIndex: member.state.applied.index, making: duty === 'make', failures };
    const status = this.status();
    const hasChanges = this.#writer.hasChangesAfter(status);
    this.#isReporting = true;
    const { endpoint } = this.#store;
    const request = { ...own, status, endpoint, hasChanges, corrupt: member.isCorrupt, fullError: this.#fullError };
    const askedAtMs = performance.now();
    const answer = await report(
      { ...request, unseen: this.#visibility?.unseen },
      {
        raw: null,
        timeoutMs: peerTimeoutMs(member.config, REPORT_TIMEOUT_MS),
      },
    ).catch(() => undefined);
    this.#isReporting = false;
    if (answer?.status === undefined || this.#phase !== 'running') return;
    this.#lag.hear(answer.appliedIndex ?? answer.status.index, askedAtMs, member.state.applied.index);
    this.#follow(answer.status);
    this.#register();
    this.#checkVisibility();
    if (answer.wantsFull) this.#retryFull();
  }

  /** The leader has chosen this member, which may not have heard that yet. Throws RpcError. */
  async now({ changesOnly }: BackupNowRequest): Promise<BackupNowResponse> {
    if (this.#phase !== 'stopped') this.#takeDuty(true);
    try {
      const full = await (changesOnly ? this.#writer.changesNow().then(() => null) : this.#writer.fullNow());
      const status = this.status();
      return { header: undefined, status, revision: full?.revision ?? status.revision, bytes: full?.bytes ?? 0 };
    } catch (error) {
      const text = `understudy: the backup by ${this.#deps.member.config.name} has failed: ${(error as Error).message}`;
      throw new RpcError(StatusCode.FAILED_PRECONDITION, text);
    }
  }

  /** For a clean shutdown: gets this member's state into the store, within a time limit. Never rejects. */
  async finish(): Promise<void> {
    const { member } = this.#deps;
    if (this.#phase !== 'running' || this.#writer.duty === 'none') return;
    this.#phase = 'finishing';
    try {
      await withTimeout(this.#uploadRest(), FINAL_UPLOAD_MS, () => {
        throw new Error(`it took longer than ${FINAL_UPLOAD_MS / 1000} s`);
      });
    } catch (error) {
      const revisions = { revision: member.state.mvcc.revision, backedUp: this.status().revision };
      member.logger.warn(revisions, `the final backup is not confirmed: ${(error as Error).message}`);
    }
    this.#close();
  }

  stop(): void {
    this.#stopReports();
    if (this.#phase === 'running') this.#close();
  }

  #close(): void {
    this.#phase = 'stopped';
    void this.#writer.close().then(() => this.#store.close());
  }

  /** Requests that were in flight may be acknowledged during the first upload. */
  async #uploadRest(): Promise<void> {
    const { state } = this.#deps.member;
    const { revision } = state.mvcc;
    await this.#uploadState().finally(() => state.mvcc.revision > revision && this.#uploadState());
  }

  /** The writer may be shutting down too, so every member sees to its own state. */
  async #uploadState(): Promise<void> {
    const { member, askNow } = this.#deps;
    if (this.#writer.duty !== 'make') {
      if (this.status().index >= member.state.applied.index) return;
      const answer = await askNow({ changesOnly: true }, { raw: null, timeoutMs: FINAL_ASK_MS }).catch(() => null);
      if (answer !== null || member.isCorrupt || this.#phase === 'stopped') return;
      // With another URL, it would move the cluster's backups.
      if ((this.#source.ledger?.location?.url ?? this.#store.url) !== this.#store.url) return;
      this.#writer.setDuty('make');
    }
    await this.#writer.finish();
  }

  /** A writer retries its own failures; this is for one of its predecessor. Failures are logged as events. */
  #retryFull(): void {
    if (this.#writer.duty !== 'make' || this.#writer.error !== null || this.#hasTriedFull) return;
    this.#hasTriedFull = true;
    this.#writer.fullNow().catch(() => {
      this.#hasTriedFull = this.#fullError !== undefined;
    });
  }

  /** The writer checks the store by itself. The ledger of a member that lags may name backups that are deleted by now. */
  #checkVisibility(): void {
    if (this.#lag.isLagging(this.#deps.member.state.applied.index, performance.now())) return;
    const location = this.#source.ledger?.location;
    const isExpected = this.#writer.duty === 'stand-in' && location?.url === this.#store.url;
    void this.#visibility?.advance(isExpected ? location.head : null);
  }

  /** It is done early: a final upload may have no leader. */
  #register(): void {
    const { ledger } = this.#source;
    if (!ledger || this.#isRegistered || this.#writer.duty === 'none') return;
    this.#isRegistered = true;
    ledger.register().catch(() => {
      this.#isRegistered = false;
    });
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
    const { logger } = this.#deps.member;
    if (makes !== (this.#writer.duty === 'make')) {
      logger.info(
        { url: this.#store.url },
        makes ? 'this member is the backup writer' : 'another member is the backup writer',
      );
    }
    if (!makes) [this.#fullError, this.#hasTriedFull] = [undefined, false];
    this.#writer.setDuty(makes ? 'make' : 'stand-in');
  }

  #note(event: BackupEvent): void {
    const { member, progress } = this.#deps;
    const { logger } = member;
    if (event.kind === 'safe') {
      const { timeline, point, fullTimeMs: lastFullMs, ageMs = 0 } = event;
      progress.learn({ timeline, ...point, lastGoodMs: point.timeMs, lastFullMs, ageMs });
      if (this.#logged === null || this.#writer.error !== null) return;
      this.#logged = null;
      logger.info({ revision: point.revision }, 'backups succeed again');
    } else if (event.kind === 'full') {
      const { timeline, backup, tookMs } = event;
      const { revision, bytes } = backup;
      [this.#fullError, this.#hasTriedFull] = [undefined, true];
      logger.info({ timeline, revision, bytes, tookMs: Math.round(tookMs) }, 'made a full backup');
    } else if (event.kind === 'pruned') {
      logger.info({ objects: event.deleted }, 'deleted backups that are older than the retention');
    } else if (event.kind === 'overtaken') {
      logger.warn(`${event.error.message}: a full backup is made, and the revisions between cannot be restored`);
    } else {
      if (event.task === 'full') this.#fullError = `the last full backup failed: ${event.error.message}`;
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
