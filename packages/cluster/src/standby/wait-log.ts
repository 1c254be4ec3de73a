/** What a standby waits for: each reason is logged once, and the present one is the answer to /readyz. */
import type { Logger } from '../runtime/logger.js';

/** Reasons quote other machines, so there may be any number. */
const MAX_LOGGED = 100;

export class WaitLog {
  readonly #logger: Logger;
  /** How often each reason was met since the last `over`. */
  readonly #met = new Map<string, number>();
  /** Null while it waits for nothing. */
  reason: string | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** A reason is logged when it is met for the second time: at a change of leader, many are met once. */
  say(reason: string, fields: { readonly code?: string } = {}): void {
    this.reason = reason;
    const times = (this.#met.get(reason) ?? 0) + 1;
    if (times === 1 && this.#met.size >= MAX_LOGGED) return;
    this.#met.set(reason, times);
    if (times === 2) this.#logger.warn(fields, reason);
  }

  over(): void {
    this.reason = null;
    this.#met.clear();
  }
}
