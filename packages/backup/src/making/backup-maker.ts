/**
 * The part of one member in the backups of its cluster. The host decides which member makes them. If two do for a while,
 * their backups overlap, which does no harm.
 */
import { type Archive, checkKeys } from '../archive/archive.js';
import { BackupError } from '../backup-error.js';
import type { Backup, Point } from '../format/names.js';
import { type BackupEvent, BackupSchedule } from './backup-schedule.js';
import type { BackupSource } from './backup-source.js';
import { type BackupMakerOptions, resolveOptions } from './maker-options.js';
import { RecentChanges } from './recent-changes.js';

/**
 * - `make`: it makes the backups
 * - `stand-in`: it keeps the latest changes in memory, so that it can take over even if they are compacted by then
 * - `none`: it does nothing, and costs nothing
 */
export type BackupDuty = 'make' | 'stand-in' | 'none';

export interface BackupMakerDeps {
  readonly archive: Archive;
  readonly source: BackupSource;
  /** Must not throw. */
  readonly onEvent?: (event: BackupEvent) => void;
  /** Told when the backups continue in a new timeline for a reason that an operator should know. Must not throw. */
  readonly onWarning?: (text: string) => void;
}

/** A change of users or of the policy gets its time at least this often. */
const POLL_MS = 250;

export class BackupMaker {
  readonly #deps: BackupMakerDeps;
  readonly #options: Required<BackupMakerOptions>;
  /** Null without a duty. */
  #recent: RecentChanges | null = null;
  /** Null unless the duty is `make`. */
  #making: { readonly schedule: BackupSchedule; readonly stop: AbortController } | null = null;
  /** Resolves when all former schedules have ended. */
  #ended: Promise<unknown> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;

  /** It has no duty at first. Throws BackupError `invalid`. */
  constructor(deps: BackupMakerDeps, options: BackupMakerOptions = {}) {
    checkKeys(deps.archive);
    this.#deps = deps;
    this.#options = resolveOptions(options);
  }

  get duty(): BackupDuty {
    if (this.#making !== null) return 'make';
    return this.#recent === null ? 'none' : 'stand-in';
  }

  get isMakingFull(): boolean {
    return this.#making?.schedule.isMakingFull ?? false;
  }

  /** The attempts to back up the changes that have failed, in a row. */
  get failures(): number {
    return this.#making?.schedule.failures ?? 0;
  }

  /** Why changes, a full backup or the retention have failed; null once each has succeeded again. */
  get error(): Error | null {
    const errors = this.#making?.schedule.errors;
    return errors?.get('changes') ?? errors?.get('full') ?? errors?.get('retention') ?? null;
  }

  /** An upload that is under way ends with the duty `make`. */
  setDuty(duty: BackupDuty): void {
    if (duty === this.duty) return;
    if (this.#making !== null) {
      this.#making.stop.abort(new BackupError('unavailable', 'this member has stopped making backups'));
      this.#ended = Promise.all([this.#ended, this.#making.schedule.ended()]);
      this.#making = null;
    }
    clearTimeout(this.#timer);
    if (duty === 'none') {
      this.#recent?.close();
      this.#recent = null;
      return;
    }
    const { archive, source, onEvent = () => undefined, onWarning = () => undefined } = this.#deps;
    this.#recent ??= new RecentChanges(source, this.#options.bufferBytes);
    if (duty === 'make') {
      const stop = new AbortController();
      const deps = { archive, source, onEvent, onWarning, recent: this.#recent, signal: stop.signal };
      this.#making = { schedule: new BackupSchedule(deps, this.#options), stop };
    }
    this.#poll();
  }

  /** Whether it has in memory every change after this revision. Then it can take over from there, whatever is compacted. */
  hasChangesAfter({ revision }: Pick<Point, 'revision'>): boolean {
    return this.#recent !== null && this.#recent.afterRevision <= revision;
  }

  /** For a stand-in: another member has backed up everything to this point. */
  confirm(point: Omit<Point, 'timeMs'>): void {
    if (this.#making === null) this.#recent?.trim(point);
  }

  /** Resolves when everything that was acknowledged before the call is in the store. */
  async changesNow(): Promise<void> {
    await this.#schedule.changesNow();
  }

  /** The same, with a new full backup. */
  async fullNow(): Promise<Backup> {
    return this.#schedule.fullNow();
  }

  /** For a shutdown: uploads the changes, even without a leader, and notes the shutdown in the store. */
  async finish(): Promise<void> {
    await this.#schedule.finish();
  }

  /** Resolves when nothing is running any more. The store stays open. */
  async close(): Promise<void> {
    this.setDuty('none');
    await this.#ended;
  }

  get #schedule(): BackupSchedule {
    if (this.#making === null) throw new BackupError('unavailable', 'this member is not the backup writer');
    return this.#making.schedule;
  }

  #poll(): void {
    this.#recent?.poll();
    const waitMs = Math.min(POLL_MS, this.#making?.schedule.poll() ?? POLL_MS);
    this.#timer = setTimeout(() => this.#poll(), waitMs);
  }
}
