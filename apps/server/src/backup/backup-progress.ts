/** What a member knows of the last good backup, from its own work or from other members. */
import { BackupStatus } from '@understudy/protocol';

type Good = Pick<BackupStatus, 'timeline' | 'index' | 'revision' | 'lastGoodMs' | 'lastFullMs'>;

/** Backups are late after so many intervals, each counted as a second at least. */
const LATE_INTERVALS = 6;

const NO_BACKUP: Good = { timeline: 0, index: 0, revision: 0, lastGoodMs: 0, lastFullMs: 0 };

export class BackupProgress {
  readonly #whyWaiting: () => string;
  #good = NO_BACKUP;
  /** The time of the last good backup, or of the start. It is monotonic, so members' clocks need not agree. */
  #goodAtMs = performance.now();

  /** `whyWaiting` is empty while backups are due. */
  constructor(whyWaiting: () => string) {
    this.#whyWaiting = whyWaiting;
  }

  /** Keeps the newer of the two. Timelines do not order them, since each prefix counts its own; nor do wall clocks. */
  learn({ timeline, index, revision, lastGoodMs, lastFullMs, ageMs }: Good & { readonly ageMs: number }): void {
    const known = this.#good;
    const goodAtMs = performance.now() - ageMs;
    const order = index - known.index || (lastGoodMs === known.lastGoodMs ? 0 : goodAtMs - this.#goodAtMs);
    if (order === 0) this.#good = { ...known, lastFullMs: Math.max(known.lastFullMs, lastFullMs) };
    if (order <= 0) return;
    this.#good = { timeline, index, revision, lastGoodMs, lastFullMs };
    this.#goodAtMs = goodAtMs;
  }

  /** Without a `problem` in `rest`, it follows from the error and the age. */
  status(rest: Partial<BackupStatus>): BackupStatus {
    const waiting = this.#whyWaiting();
    if (waiting !== '') {
      // The wait for the first backup begins afterwards.
      [this.#good, this.#goodAtMs] = [NO_BACKUP, performance.now()];
      return BackupStatus.create({ ...rest, enabled: true, waiting });
    }
    const ageMs = Math.round(performance.now() - this.#goodAtMs);
    const status = BackupStatus.create({ ...rest, ...this.#good, enabled: true, ageMs });
    if (status.error !== '') return { ...status, problem: status.problem ?? 'backup-failing' };
    const isLate = ageMs > LATE_INTERVALS * Math.max(status.intervalMs, 1000);
    return { ...status, problem: isLate ? 'backup-late' : undefined };
  }
}
