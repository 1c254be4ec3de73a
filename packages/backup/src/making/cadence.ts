/** Decides in which rounds the store is checked and a heartbeat is written, so that an idle cluster costs little. Pure. */
import type { CheckDepth } from './timeline-writer.js';

const ROUNDS_PER_PREFIX_CHECK = 6;
const ROUNDS_PER_CHAIN_CHECK = 30;
const MAX_ROUNDS_PER_HEARTBEAT = 360;

export class Cadence {
  #rounds = 0;
  /** Rounds since the last one with changes. */
  #idleRounds = 0;

  /** Starts a round. `depth` is null if it needs no request. */
  next(isIdle: boolean): { readonly depth: CheckDepth | null; readonly wantsHeartbeat: boolean } {
    this.#rounds += 1;
    this.#idleRounds = isIdle ? this.#idleRounds + 1 : 0;
    const idle = this.#idleRounds;
    const wantsHeartbeat = Number.isInteger(
      idle < MAX_ROUNDS_PER_HEARTBEAT ? Math.log2(idle) / 2 : idle / MAX_ROUNDS_PER_HEARTBEAT,
    );
    if (this.#rounds % ROUNDS_PER_CHAIN_CHECK === 0) return { depth: 'chain', wantsHeartbeat };
    if (this.#rounds % ROUNDS_PER_PREFIX_CHECK === 0) return { depth: 'prefix', wantsHeartbeat };
    return { depth: isIdle && !wantsHeartbeat ? null : 'head', wantsHeartbeat };
  }
}
