/**
 * The window that the reader of a stream earns by keeping up: a multiple of what it takes in one round trip. A reader
 * that is stalled, slow, or near the sender earns next to nothing.
 */

/** The limit for all readers of one connection together. */
export const MAX_READ_AHEAD_BYTES = 16 * 1024 * 1024;
/** A larger window shows in the measurement two round trips later, so this doubles it with each round trip. */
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
    if (elapsedMs < roundTripMs || elapsedMs === 0) return;
    const earned = (GAIN * this.#takenBytes * roundTripMs) / elapsedMs;
    // Half is left for other readers.
    const available = (this.#budget.freeBytes + this.bytes) / 2;
    this.#resize(Math.max(Math.floor(Math.min(earned, available)), Math.min(this.bytes, openBytes)));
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
