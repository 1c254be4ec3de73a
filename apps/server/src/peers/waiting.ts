/** The pauses of a start that waits for something. The log has each reason once, however often the start asks again. */
import type { Logger } from '../telemetry/logger.js';

const PAUSE_MS = 500;

export class Waiting {
  readonly #logger: Logger;
  readonly #what: string;
  readonly #reasons = new Set<string>();

  /** `what` follows the words "waiting for". */
  constructor(logger: Logger, what: string) {
    this.#logger = logger;
    this.#what = what;
  }

  pause(reason: string, level: 'info' | 'warn' = 'warn'): Promise<void> {
    if (!this.#reasons.has(reason)) this.#logger[level](`waiting for ${this.#what}: ${reason}`);
    this.#reasons.add(reason);
    return new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}
