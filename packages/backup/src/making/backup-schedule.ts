/**
 * Makes backups for as long as one member has that duty: the changes at each interval, and full backups when they are due.
 * Every failure is reported and tried again. Nothing here is awaited by a write.
 */
import { check } from '../archive/archive.js';
import { Retention } from '../archive/retention.js';
import { hasCode } from '../backup-error.js';
import type { Backup, Point, Timeline } from '../format/names.js';
import type { Head } from './find-head.js';
import type { BackupMakerOptions } from './maker-options.js';
import type { RecentChanges } from './recent-changes.js';
import { TimelineWriter, type WriterDeps } from './timeline-writer.js';

export type BackupTask = 'changes' | 'full' | 'retention';

export type BackupEvent =
  /** Everything up to this point is in the store, and was read back. */
  | { readonly kind: 'safe'; readonly timeline: number; readonly point: Point; readonly fullTimeMs: number }
  | { readonly kind: 'full'; readonly timeline: number; readonly backup: Backup; readonly tookMs: number }
  | { readonly kind: 'pruned'; readonly deleted: number }
  /** A full backup is made at once. The revisions between the two of the message cannot be restored. */
  | { readonly kind: 'overtaken'; readonly error: Error }
  | { readonly kind: 'failed'; readonly task: BackupTask; readonly error: Error };

export interface ScheduleDeps extends WriterDeps {
  readonly recent: RecentChanges;
  readonly onEvent: (event: BackupEvent) => void;
}

const FIRST_RETRY_MS = 1000;
/** A cluster has stopped its backups if it has made none for so many intervals. */
const SILENT_INTERVALS = 3;
/** After a full backup has failed, the next waits so many times as long as that one took. */
const FULL_RETRY_FACTOR = 3;
/** A full backup is due early if the changes since the last are larger than this, and than four times that one. */
const LONG_CHAIN_BYTES = 256 * 1024 ** 2;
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
  /** Rounds run one after the other. This is the end of the last; it never rejects. */
  #rounds: Promise<unknown> = Promise.resolve();
  #waitingRounds = 0;
  #dueAtMs = 0;
  /** The full backup that is being uploaded. */
  #full: Promise<Backup> | null = null;
  #fullNotBeforeMs = 0;
  #roomNotBeforeMs = 0;
  #pruning: Promise<void> = Promise.resolve();

  constructor(deps: ScheduleDeps, options: Required<BackupMakerOptions>) {
    this.#deps = deps;
    this.#options = options;
    this.#writer = new TimelineWriter(deps);
    this.#retention = new Retention(deps.archive, options.retentionMs);
  }

  get isMakingFull(): boolean {
    return this.#full !== null;
  }

  /** Begins a round if one is due. Returns the time until the next may be. */
  poll(): number {
    const { intervalMs, bufferBytes } = this.#options;
    if (this.#waitingRounds > 0) return intervalMs;
    const waitMs = this.#dueAtMs - performance.now();
    const isFilling = this.failures === 0 && this.#deps.recent.bytes > bufferBytes / 4;
    if (waitMs > 0 && !isFilling) return waitMs;
    this.#enqueue(false).catch(() => undefined);
    return intervalMs;
  }

  /** Resolves when a state that is no older than the call is safe. */
  async changesNow(): Promise<void> {
    await this.#enqueue(false);
  }

  async fullNow(): Promise<Backup> {
    for (;;) {
      // One that is under way has a state from before the call.
      await this.#full?.catch(() => undefined);
      const { uploaded } = await this.#enqueue(true);
      if (uploaded !== null) return uploaded;
    }
  }

  /** After the signal is aborted: resolves when nothing is running any more. */
  async ended(): Promise<void> {
    await Promise.allSettled([this.#rounds, this.#full]);
    await this.#pruning;
  }

  #enqueue(wantsFull: boolean): Promise<Round> {
    this.#waitingRounds += 1;
    const round = this.#rounds.then(async () => {
      const { intervalMs } = this.#options;
      this.#dueAtMs = performance.now() + intervalMs;
      try {
        const done = await this.#round(wantsFull);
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

  async #round(wantsFull: boolean): Promise<Round> {
    const { source, signal } = this.#deps;
    signal.throwIfAborted();
    const timeline = await this.#writer.attach(SILENT_INTERVALS * this.#options.intervalMs);
    // Without a leader, what this member has is still worth saving. But it may not be everything.
    const doubt = await source.catchUp().then(
      () => null,
      (error: unknown) => ({ error }),
    );
    const point = await this.#writeChanges(timeline);
    if (doubt !== null) throw doubt.error;
    // The changes go first, since this may take long. They are not safe unless the full backup below them is good.
    const fault = await this.#writer.verifyChain();
    if (fault !== null) this.#failed('full', fault);
    const { head } = this.#writer;
    if (point === null || head === null) return this.#beginChain(timeline, wantsFull);
    this.#safe(timeline, point, head.full);
    const isDue = this.#isFullDue(head) && performance.now() >= this.#fullNotBeforeMs;
    return this.#full === null && (wantsFull || isDue) ? this.#beginFull(timeline) : { uploaded: null };
  }

  /** Null if there is no chain to continue. */
  async #writeChanges(timeline: Timeline): Promise<Point | null> {
    const { head } = this.#writer;
    try {
      return head && (await this.#writer.writeChanges(timeline, head, this.#deps.recent));
    } catch (error) {
      if (!hasCode(error, 'overtaken')) throw error;
      this.#deps.onEvent({ kind: 'overtaken', error });
      this.#writer.head = null;
      return null;
    }
  }

  async #beginChain(timeline: Timeline, isWanted: boolean): Promise<Round> {
    await this.#full?.catch(() => undefined);
    const failure = this.errors.get('full');
    if (failure !== undefined && !isWanted && performance.now() < this.#fullNotBeforeMs) throw failure;
    this.#writer.head = null;
    const { uploaded } = await this.#beginFull(timeline);
    const full = await uploaded;
    this.#safe(timeline, full, full);
    return { uploaded };
  }

  #isFullDue({ full, changesBytes, hasOtherKey }: Head): boolean {
    const isLong = changesBytes > Math.max(LONG_CHAIN_BYTES, 4 * full.bytes);
    return hasOtherKey || isLong || this.errors.has('full') || Date.now() - full.timeMs >= this.#options.fullIntervalMs;
  }

  async #beginFull(timeline: Timeline): Promise<{ uploaded: Promise<Backup> }> {
    const beganMs = performance.now();
    const { uploaded } = await this.#writer.beginFull(timeline);
    this.#full = uploaded;
    uploaded.then(
      (backup) => {
        this.#full = null;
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
      .then(proven)
      .then((backup) => this.#retention.prune({ timeline, backup }, signal))
      .then(
        (deleted) => {
          this.errors.delete('retention');
          if (deleted > 0) onEvent({ kind: 'pruned', deleted });
        },
        (error: unknown) => this.#failed('retention', error),
      );
  }

  /** A full store takes no new full backup, after which old ones would be deleted. So the last one is read again. */
  #makeRoom(): void {
    const { archive, signal } = this.#deps;
    const { timeline, head } = this.#writer;
    if (timeline === null || head === null || performance.now() < this.#roomNotBeforeMs) return;
    this.#roomNotBeforeMs = performance.now() + MAKE_ROOM_MS;
    this.#prune(timeline.number, () => check(archive, head.full, signal).then(() => head.full));
  }

  #safe({ number: timeline }: Timeline, { index, revision, timeMs }: Point, full: Backup): void {
    const point = { index, revision, timeMs };
    this.#deps.recent.trim(point);
    this.#deps.onEvent({ kind: 'safe', timeline, point, fullTimeMs: full.timeMs });
  }

  #failed(task: BackupTask, cause: unknown): void {
    if (this.#deps.signal.aborted) return;
    const error = cause instanceof Error ? cause : new Error(String(cause));
    this.errors.set(task, error);
    this.#deps.onEvent({ kind: 'failed', task, error });
    if (hasCode(error, 'full')) this.#makeRoom();
  }
}

interface Round {
  /** The full backup that it has begun, if any. */
  readonly uploaded: Promise<Backup> | null;
}
