/**
 * Limits frames that cause work without progress: resets, empty frames, tiny window updates, settings and pings.
 * Ordinary clients send a few with each call or message. So the allowance refills with time, and also with each frame
 * of an answer: speed alone never exhausts it. A client that exceeds it loses its connection.
 */
import { ConnectionError, ErrorCode } from './http2-errors.js';

/** Enough for a client that cancels ten thousand calls at once. */
const BURST = 20_000;
const REFILL_PER_MS = 5;
/** A client may react to one frame with two window updates, a ping and a reset. */
const REFILL_PER_FRAME = 4;

/** Data or window below this size is hardly worth its frame. */
export const TINY_BYTES = 64;

export class FloodLimit {
  // -BURST <= level; it is negative if answers are still on their way, and the reactions to them are yet to come.
  #level = 0;
  #sinceMs = performance.now();

  /** A frame of an answer was sent. */
  progressed(): void {
    this.#level = Math.max(-BURST, this.#level - REFILL_PER_FRAME);
  }

  /** @throws ConnectionError if the allowance is exceeded */
  add(cost: number): void {
    this.#level += cost;
    if (this.#level <= BURST) return;
    const now = performance.now();
    this.#level = Math.max(0, this.#level - Math.floor((now - this.#sinceMs) * REFILL_PER_MS));
    this.#sinceMs = now;
    if (this.#level > BURST)
      throw new ConnectionError(ErrorCode.ENHANCE_YOUR_CALM, 'too many resets, empty frames, settings or pings');
  }
}
