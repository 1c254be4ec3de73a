/**
 * When a state in memory is saved. A save costs the state's whole size, and the log is durable meanwhile. But a restart
 * applies the unsaved commands again, perhaps with other code.
 */

/** The shares of the time for which saves may block the event loop, and use the disk, unless the log grows faster. */
const MAX_BLOCKED_SHARE = 0.02;
const MAX_WRITING_SHARE = 0.1;
/** Saves write at most this much on average, unless the log grows faster. That is 1.7 GB a day. */
const MAX_BYTES_PER_MS = 20;
/** About what the log stores for an entry beside its command. */
const ENTRY_OVERHEAD_BYTES = 32;

export interface SaveTimes {
  readonly durationMs: number;
  /** How long it blocked the event loop. */
  readonly blockedMs: number;
}

export class SaveSchedule {
  /** Null before the first save. */
  last: SaveTimes | null = null;
  /** The last attempt has found a value that cannot be saved. */
  isUnsavable = false;
  /** The size of the entries since the last save began; Infinity after `hasten`. */
  #unsavedBytes = 0;
  #beganAtMs = Number.NEGATIVE_INFINITY;
  #nextAtMs = 0;

  onEntry(bytes: number): void {
    this.#unsavedBytes += bytes + ENTRY_OVERHEAD_BYTES;
  }

  /** For an entry that the next start should find applied. */
  hasten(): void {
    this.#unsavedBytes = Number.POSITIVE_INFINITY;
  }

  isDue(savedBytes: number, hasChanged: boolean): boolean {
    if (this.#unsavedBytes >= savedBytes && !this.isUnsavable) return true;
    return hasChanged && performance.now() >= Math.max(this.#nextAtMs, this.#beganAtMs + savedBytes / MAX_BYTES_PER_MS);
  }

  async run(save: () => void | Promise<void>): Promise<void> {
    this.#unsavedBytes = 0;
    const beganMs = performance.now();
    this.#beganAtMs = beganMs;
    const saved = save();
    const blockedMs = performance.now() - beganMs;
    this.#nextAtMs = beganMs + blockedMs / MAX_BLOCKED_SHARE;
    await saved;
    this.last = { durationMs: performance.now() - beganMs, blockedMs };
    this.isUnsavable = false;
    this.#nextAtMs = Math.max(this.#nextAtMs, beganMs + this.last.durationMs / MAX_WRITING_SHARE);
  }
}
