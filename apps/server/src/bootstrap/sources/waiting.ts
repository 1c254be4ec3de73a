/** The pauses of a start that waits for something. The log has each reason once, however often the start asks again. */
import type { Logger } from '../../telemetry/logger.js';

const PAUSE_MS = 500;

export interface WaitingDeps {
  readonly logger: Logger;
  /** Called before each pause, with what probes are to be told. */
  readonly onWait: (text: string) => void;
}

export class Waiting {
  readonly #deps: WaitingDeps;
  readonly #what: string;
  readonly #reasons = new Set<string>();

  /** `what` follows the words "waiting for". */
  constructor(deps: WaitingDeps, what: string) {
    this.#deps = deps;
    this.#what = what;
  }

  pause(reason: string, level: 'info' | 'warn' = 'warn'): Promise<void> {
    const text = `waiting for ${this.#what}: ${reason}`;
    this.#deps.onWait(text);
    if (!this.#reasons.has(reason)) this.#deps.logger[level](text);
    this.#reasons.add(reason);
    return new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}
