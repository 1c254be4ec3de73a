/**
 * The window that the reader of a stream earns by keeping up: a multiple of what it takes in one round trip. A reader
 * that is stalled, slow, or near the sender earns next to nothing.
 */

/** The limit for all readers of one connection together. */
export const MAX_READ_AHEAD_BYTES = 16 * 1024 * 1024;
/** The factor by which the window of a reader that keeps up grows with each round trip. */
const GAIN = 4;

export interface ReadAheadBudget {
  freeBytes: number;
}

export class ReadAhead {
  /** This reader's part of the budget. */
  bytes = 0;
  readonly #budget: ReadAheadBudget;
  #sinceMs = performance.now();
  #takenBytes = 0;

  constructor(budget: ReadAheadBudget) {
    this.#budget = budget;
  }

  /** `openBytes` is the window that the sender still has. It cannot be taken back, so it stays in the budget. */
  taken(bytes: number, roundTripMs: number, openBytes: number): void {
    this.#takenBytes += bytes;
    const elapsedMs = performance.now() - this.#sinceMs;
    const isMeasured = elapsedMs > roundTripMs;
    const earned = GAIN * this.#takenBytes * (isMeasured ? roundTripMs / elapsedMs : 1);
    // Half is left for other readers.
    const available = (this.#budget.freeBytes + this.bytes) / 2;
    // It grows at once, but shrinks only after a whole round trip.
    const kept = isMeasured ? Math.min(this.bytes, openBytes) : this.bytes;
    this.#resize(Math.max(Math.floor(Math.min(earned, available)), kept));
    if (!isMeasured) return;
    this.#sinceMs += elapsedMs;
    this.#takenBytes = 0;
  }

  release(): void {
    this.#resize(0);
  }

  #resize(bytes: number): void {
    this.#budget.freeBytes += this.bytes - bytes;
    this.bytes = bytes;
  }
}
