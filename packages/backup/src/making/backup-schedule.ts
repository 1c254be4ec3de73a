/**
 * Makes backups for as long as one member has that duty: the changes at each interval, and full backups when they are due.
 * Every failure is reported and tried again. Nothing here is awaited by a write.
 */
import { check } from '../archive/archive.js';
import { pruneHeartbeats } from '../archive/heartbeats.js';
import { Retention } from '../archive/retention.js';
import { hasCode } from '../backup-error.js';
import type { Backup, Point, Timeline } from '../format/names.js';
import { Cadence } from './cadence.js';
import type { Head, WriterDeps } from './find-head.js';
import { FullCheck } from './full-check.js';
import type { BackupMakerOptions } from './maker-options.js';
import { TimelineWriter } from './timeline-writer.js';

export type BackupTask = 'changes' | 'full' | 'retention';

export type BackupEvent =
  /** Everything up to this point is in the store, and was read back. `ageMs` is by the monotonic clock. */
  | {
      readonly kind: 'safe';
      readonly timeline: number;
      readonly point: Point;
      readonly fullTimeMs: number;
      readonly ageMs?: number;
    }
  | { readonly kind: 'full'; readonly timeline: number; readonly backup: Backup; readonly tookMs: number }
  | { readonly kind: 'pruned'; readonly deleted: number }
  /** A full backup is made at once. The revisions between the two of the message cannot be restored. */
  | { readonly kind: 'overtaken'; readonly error: Error }
  | { readonly kind: 'failed'; readonly task: BackupTask; readonly error: Error };

export interface ScheduleDeps extends WriterDeps {
  readonly onEvent: (event: BackupEvent) => void;
}

const FIRST_RETRY_MS = 1000;
/** How often a round that waits for a full backup looks whether changes must be uploaded. */
const WAIT_STEP_MS = 250;
/** After a full backup has failed, the next waits so many times as long as that one took. */
const FULL_RETRY_FACTOR = 3;
/** A full backup is due early if the changes since the last are larger than this, and than four times that one. */
const LONG_CHAIN_BYTES = 256 * 1024 ** 2;
/** A failed retention is first retried after the shorter of the two. Each retry reads a full backup, so the pause doubles. */
const PRUNE_RETRY = { intervals: 6, ms: 60_000 };
/** An outage ends by itself, while a refusal may last for ever. */
const PRUNE_RETRY_MAX_FACTOR = { outage: 5, refusal: 60 };
/** While the store is full, old backups are looked for this often. */
const MAKE_ROOM_MS = 3_600_000;

export class BackupSchedule {
  /** The last error of each task that has not succeeded since. */
  readonly errors = new Map<BackupTask, Error>();
  /** Rounds that have failed, in a row. */
  failures = 0;
  readonly #deps: ScheduleDeps;
  readonly #options: Required<BackupMakerOptions>;
  readonly #writer: TimelineWriter;
  readonly #retention: Retention;
  readonly #fullCheck: FullCheck;
  readonly #cadence = new Cadence();
  /** The full backup under the head, and since when by the monotonic clock. */
  #fullSince = { name: '', atMs: 0 };
  /** What the last heartbeat was written for. */
  #announced = { fullName: '', newestTimeline: 0 };
  #isFinishing = false;
  /** Rounds run one after the other. This is the end of the last; it never rejects. */
  #rounds: Promise<unknown> = Promise.resolve();
  #waitingRounds = 0;
  #dueAtMs = 0;
  /** The full backup that is being uploaded. */
  #full: Promise<Backup> | null = null;
  #fullNotBeforeMs = 0;
  #roomNotBeforeMs = 0;
  #pruneAgainAtMs = Infinity;
  #pruneFailures = 0;
  #pruning: Promise<void> = Promise.resolve();

  constructor(deps: ScheduleDeps, options: Required<BackupMakerOptions>) {
    this.#deps = deps;
    this.#options = options;
    this.#writer = new TimelineWriter(deps);
    this.#retention = new Retention(deps.archive, options.retentionMs);
    this.#fullCheck = new FullCheck(deps);
  }

  get isMakingFull(): boolean {
    return this.#full !== null;
  }

  /** Begins a round if one is due. Returns the time until the next may be. */
  poll(): number {
    const { intervalMs } = this.#options;
    if (this.#waitingRounds > 0) return intervalMs;
    const waitMs = this.#dueAtMs - performance.now();
    if (waitMs > 0 && !(this.failures === 0 && this.#isFilling)) return waitMs;
    this.#enqueue('scheduled').catch(() => undefined);
    return intervalMs;
  }

  /** Resolves when a state that is no older than the call is safe. */
  async changesNow(): Promise<void> {
    await this.#enqueue('changes');
  }

  async fullNow(): Promise<Backup> {
    for (;;) {
      // One that is under way has a state from before the call.
      await this.#full?.catch(() => undefined);
      const { uploaded } = await this.#enqueue('full');
      if (uploaded !== null) return uploaded;
    }
  }

  async finish(): Promise<void> {
    this.#isFinishing = true;
    await this.#enqueue('final');
  }

  /** After the signal is aborted: resolves when nothing is running any more. */
  async ended(): Promise<void> {
    await Promise.allSettled([this.#rounds, this.#full]);
    await Promise.all([this.#pruning, this.#fullCheck.ended()]);
  }

  get #isFilling(): boolean {
    return this.#deps.recent.bytes > this.#options.bufferBytes / 4;
  }

  #enqueue(purpose: Purpose): Promise<Round> {
    this.#waitingRounds += 1;
    const round = this.#rounds.then(async () => {
      const { intervalMs } = this.#options;
      this.#dueAtMs = performance.now() + intervalMs;
      try {
        const done = await this.#round(purpose);
        this.failures = 0;
        this.errors.delete('changes');
        return done;
      } catch (error) {
        this.#dueAtMs = performance.now() + Math.min(intervalMs, FIRST_RETRY_MS * 2 ** this.failures++);
        if (error !== this.errors.get('full')) this.#failed('changes', error);
        throw error;
      } finally {
        this.#waitingRounds -= 1;
      }
    });
    this.#rounds = round.catch(() => undefined);
    return round;
  }

  async #round(purpose: Purpose): Promise<Round> {
    const { source, signal } = this.#deps;
    const writer = this.#writer;
    signal.throwIfAborted();
    const beganMs = performance.now();
    // Without a leader, what this member has is still worth saving. But it may not be everything.
    const doubt = await source
      .catchUp()
      .then(() => source.ledger?.register())
      .then(
        () => null,
        (error: unknown) => ({ error }),
      );
    const unchanged = await writer.unchangedPoint();
    const isRoutine = purpose === 'scheduled' && this.failures === 0;
    const { depth, wantsHeartbeat } = this.#cadence.next(unchanged !== null);
    let point = unchanged;
    if (depth !== null || !isRoutine) {
      const loss = await writer.attach(depth === 'chain' || (isRoutine && depth !== null) ? depth : 'prefix');
      if (loss !== null && !this.errors.has('full')) this.#failed('full', loss);
      point = await this.#writeChanges(doubt === null ? {} : { unconfirmed: true });
    }
    if (purpose === 'final' && writer.head !== null) await writer.writeHeartbeat(writer.head, Date.now(), true);
    if (doubt !== null) throw doubt.error;
    await this.#verifyFull();
    const { head } = writer;
    if (point === null || head === null) return this.#beginChain(purpose === 'full');
    await this.#safe(head, point, beganMs, wantsHeartbeat || (!isRoutine && unchanged !== null));
    if (performance.now() >= this.#pruneAgainAtMs) this.#pruneBelow(head.full);
    const isDue = this.#isFullDue(head) && performance.now() >= this.#fullNotBeforeMs && !this.#isFinishing;
    return this.#full === null && (purpose === 'full' || isDue) ? this.#beginFull() : { uploaded: null };
  }

  /** Null if there is no chain to continue. */
  async #writeChanges(flags: Parameters<TimelineWriter['writeChanges']>[1]): Promise<Point | null> {
    const { head } = this.#writer;
    try {
      return head && (await this.#writer.writeChanges(head, flags));
    } catch (error) {
      if (!hasCode(error, 'overtaken')) throw error;
      this.#deps.onEvent({ kind: 'overtaken', error });
      this.#writer.head = null;
      return null;
    }
  }

  /** Drops the head if its full backup is bad. A long check of one that the cluster knows as good delays nothing. */
  async #verifyFull(): Promise<void> {
    const { full } = this.#writer.head ?? {};
    if (full === undefined) return;
    const checking = this.#fullCheck.faultOf(full);
    if (this.#deps.source.ledger?.location?.head?.fullName !== full.name)
      await this.#uploadChangesDuring(checking, false);
    else if (!(await settlesWithin(checking, WAIT_STEP_MS))) return;
    const fault = await checking;
    // A full backup may have been finished meanwhile.
    if (fault === null || this.#writer.head?.full.name !== full.name) return;
    this.#failed('full', fault);
    this.#writer.head = null;
  }

  /**
   * Waits for long work on a full backup. Meanwhile changes leave the buffer, or a compaction would overtake them.
   * Provisional ones cannot be restored yet, so they wait until it fills.
   */
  async #uploadChangesDuring(work: Promise<unknown>, isProvisional: boolean): Promise<void> {
    while (!(await settlesWithin(work, WAIT_STEP_MS))) {
      const isDue = !isProvisional && (this.#isFinishing || performance.now() >= this.#dueAtMs);
      if (!isDue && !this.#isFilling) continue;
      this.#dueAtMs = performance.now() + this.#options.intervalMs;
      const point = await this.#writeChanges(isProvisional ? { provisional: true } : {});
      if (point !== null) this.#deps.recent.trim(point);
    }
  }

  async #beginChain(isWanted: boolean): Promise<Round> {
    const writer = this.#writer;
    await this.#full?.catch(() => undefined);
    const failure = this.errors.get('full');
    if (failure !== undefined && !isWanted && performance.now() < this.#fullNotBeforeMs) throw failure;
    const beganMs = performance.now();
    const { uploaded } = await this.#beginFull();
    const start = writer.head as Head;
    await this.#uploadChangesDuring(uploaded, true).catch((error: unknown) => this.#failed('changes', error));
    const full = await uploaded.catch((error: unknown) => {
      writer.head = null;
      throw error;
    });
    await this.#safe(writer.head ?? start, full, beganMs, false);
    return { uploaded };
  }

  /** Either clock may make it due: one backup too many does no harm. A time in the future counts like one in the past. */
  #isFullDue({ full, changesBytes, hasOtherKey }: Head): boolean {
    if (this.#fullSince.name !== full.name) this.#fullSince = { name: full.name, atMs: performance.now() };
    const ageMs = Math.max(Math.abs(Date.now() - full.timeMs), performance.now() - this.#fullSince.atMs);
    const isLong = changesBytes > Math.max(LONG_CHAIN_BYTES, 4 * full.bytes);
    return hasOtherKey || isLong || this.errors.has('full') || ageMs >= this.#options.fullIntervalMs;
  }

  async #beginFull(): Promise<{ uploaded: Promise<Backup> }> {
    const beganMs = performance.now();
    const timeline = this.#writer.timeline as Timeline;
    const { uploaded } = await this.#writer.beginFull().catch((error: unknown) => {
      this.#failed('full', error);
      throw error;
    });
    this.#full = uploaded;
    uploaded.then(
      (backup) => {
        this.#full = null;
        this.#fullCheck.pass(backup);
        this.errors.delete('full');
        this.#deps.onEvent({ kind: 'full', timeline: timeline.number, backup, tookMs: performance.now() - beganMs });
        this.#prune(timeline.number, async () => backup);
      },
      (error: unknown) => {
        this.#full = null;
        this.#fullNotBeforeMs = performance.now() + FULL_RETRY_FACTOR * (performance.now() - beganMs);
        this.#failed('full', error);
      },
    );
    return { uploaded };
  }

  /** `proven` gives a full backup whose records have just been verified. */
  #prune(timeline: number, proven: () => Promise<Backup>): void {
    const { signal, onEvent } = this.#deps;
    this.#pruning = this.#pruning
      // A heartbeat that stays does no harm, and the retention reports a store that refuses deletions.
      .then(() => pruneHeartbeats(this.#deps.archive.store, timeline, signal).catch(() => undefined))
      .then(proven)
      .then((backup) => this.#retention.prune({ timeline, backup }, signal))
      .then(
        (deleted) => {
          this.errors.delete('retention');
          [this.#pruneFailures, this.#pruneAgainAtMs] = [0, Infinity];
          if (deleted > 0) onEvent({ kind: 'pruned', deleted });
        },
        (error: unknown) => this.#failed('retention', error),
      );
  }

  #pruneLater(error: Error): void {
    const firstMs = Math.min(PRUNE_RETRY.ms, PRUNE_RETRY.intervals * this.#options.intervalMs);
    const maxFactor = PRUNE_RETRY_MAX_FACTOR[hasCode(error, 'unavailable') ? 'outage' : 'refusal'];
    this.#pruneAgainAtMs = performance.now() + firstMs * Math.min(maxFactor, 2 ** this.#pruneFailures++);
  }

  /** A full store takes no new full backup, after which old ones would be deleted. So the last one is read again. */
  #makeRoom(): void {
    const { head } = this.#writer;
    if (head === null || performance.now() < this.#roomNotBeforeMs) return;
    this.#roomNotBeforeMs = performance.now() + MAKE_ROOM_MS;
    this.#pruneBelow(head.full);
  }

  #pruneBelow(full: Backup): void {
    const { archive, signal } = this.#deps;
    this.#pruneAgainAtMs = Infinity;
    this.#prune((this.#writer.timeline as Timeline).number, () => check(archive, full, signal).then(() => full));
  }

  /** Records the head in the cluster and, if that is news, in the store. Only then is the point reported as good. */
  async #safe(head: Head, { index, revision, timeMs }: Point, beganMs: number, wantsHeartbeat: boolean): Promise<void> {
    const writer = this.#writer;
    const { newestTimeline } = writer;
    await writer.record(head);
    const isNews = this.#announced.fullName !== head.full.name || this.#announced.newestTimeline !== newestTimeline;
    if ((wantsHeartbeat || isNews) && !this.#isFinishing) await writer.writeHeartbeat(head, timeMs, false);
    this.#announced = { fullName: head.full.name, newestTimeline };
    const point = { index, revision, timeMs };
    const { number: timeline } = writer.timeline as Timeline;
    this.#deps.recent.trim(point);
    this.#deps.onEvent({
      kind: 'safe',
      timeline,
      point,
      fullTimeMs: head.full.timeMs,
      ageMs: performance.now() - beganMs,
    });
  }

  #failed(task: BackupTask, cause: unknown): void {
    if (this.#deps.signal.aborted) return;
    const error = cause instanceof Error ? cause : new Error(String(cause));
    this.errors.set(task, error);
    this.#deps.onEvent({ kind: 'failed', task, error });
    if (task === 'retention') this.#pruneLater(error);
    if (hasCode(error, 'full')) this.#makeRoom();
  }
}

function settlesWithin(work: Promise<unknown>, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), timeoutMs);
    const settle = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    work.then(settle, settle);
  });
}

/** Why a round runs: by the interval, on request, or for a shutdown. */
type Purpose = 'scheduled' | 'changes' | 'full' | 'final';

interface Round {
  /** The full backup that it has begun, if any. */
  readonly uploaded: Promise<Backup> | null;
}
