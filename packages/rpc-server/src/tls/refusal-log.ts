/** Logs why clients are refused. They try again at once, so one that fails again and again must not hide the others. */
import type { Logger } from '../calls/logger.js';

const WINDOW_MS = 10_000;
const MAX_LINES = 20;

export interface Refusal {
  /** The address, without its port, which changes with each attempt. */
  readonly client: string;
  readonly subject?: string;
  readonly user?: string;
  readonly reason: string;
}

export class RefusalLog {
  readonly #logger: Logger;
  #windowEndMs = Number.NEGATIVE_INFINITY;
  /** The refusals that have a line in this window. */
  readonly #logged = new Set<string>();
  #suppressed = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** In each window, one line for equal refusals and `MAX_LINES` in all. The next line counts those left out. */
  log(refusal: Refusal, message: string): void {
    const now = performance.now();
    if (now >= this.#windowEndMs) {
      this.#windowEndMs = now + WINDOW_MS;
      this.#logged.clear();
    }
    const key = JSON.stringify(refusal);
    if (this.#logged.has(key) || this.#logged.size >= MAX_LINES) {
      this.#suppressed += 1;
      return;
    }
    this.#logged.add(key);
    this.#logger.warn({ ...refusal, ...(this.#suppressed === 0 ? {} : { othersBefore: this.#suppressed }) }, message);
    this.#suppressed = 0;
  }
}
