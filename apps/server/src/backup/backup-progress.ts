/** What a member knows of the last good backup, from its own work or from other members. */
import { BackupStatus } from '@understudy/protocol';

type Good = Pick<BackupStatus, 'timeline' | 'index' | 'revision' | 'lastGoodMs' | 'lastFullMs'>;

export class BackupProgress {
  #good: Good = { timeline: 0, index: 0, revision: 0, lastGoodMs: 0, lastFullMs: 0 };
  /** The time of the last good backup, or of the start. It is monotonic, so members' clocks need not agree. */
  #goodAtMs = performance.now();

  /** Keeps the newer of the two. */
  learn({ timeline, index, revision, lastGoodMs, lastFullMs, ageMs }: Good & { readonly ageMs: number }): void {
    const known = this.#good;
    const order = timeline - known.timeline || index - known.index || lastGoodMs - known.lastGoodMs;
    if (order === 0) this.#good = { ...known, lastFullMs: Math.max(known.lastFullMs, lastFullMs) };
    if (order <= 0) return;
    this.#good = { timeline, index, revision, lastGoodMs, lastFullMs };
    this.#goodAtMs = performance.now() - ageMs;
  }

  status(rest: Partial<BackupStatus>): BackupStatus {
    const ageMs = Math.round(performance.now() - this.#goodAtMs);
    return BackupStatus.create({ ...rest, ...this.#good, enabled: true, ageMs });
  }
}
