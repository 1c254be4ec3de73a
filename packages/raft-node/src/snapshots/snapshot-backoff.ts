/** Spaces out the snapshots for a peer after failures in a row: each attempt may read and send the whole state. */

const MAX_WAIT_TICKS = 100;

interface Streak {
  failures: number;
  untilTick: number;
  skippedWait: boolean;
  cause: string;
  /** The most bytes that one of the failed snapshots had sent. */
  furthestBytes: number;
}

export class SnapshotBackoff {
  readonly #peers = new Map<number, Streak>();
  #tick = 0;

  tick(): void {
    this.#tick++;
  }

  isWaiting(peer: number): boolean {
    return this.#tick < (this.#peers.get(peer)?.untilTick ?? 0);
  }

  /**
   * The cause of the last failure, if there were several in a row. A single one is normal when a peer restarts. Null once
   * the running snapshot has sent over twice as much as they did: less may only be a difference in what buffers took.
   */
  repeatedFailure(peer: number, sentBytes: number): string | null {
    const streak = this.#peers.get(peer);
    return streak !== undefined && streak.failures > 1 && sentBytes <= 2 * streak.furthestBytes ? streak.cause : null;
  }

  /** The first failure is retried at once. */
  failed(peer: number, cause: string, sentBytes: number): void {
    const streak = this.#peers.get(peer) ?? { failures: 0, untilTick: 0, skippedWait: false, cause, furthestBytes: 0 };
    streak.furthestBytes = Math.max(streak.furthestBytes, sentBytes);
    streak.cause = cause;
    streak.untilTick = this.#tick + Math.min(2 ** streak.failures - 1, MAX_WAIT_TICKS);
    streak.failures++;
    this.#peers.set(peer, streak);
  }

  /** Ends the wait, but only once in a streak: each attempt may itself fill the peer's disk for a moment. */
  faultEnded(peer: number): void {
    const streak = this.#peers.get(peer);
    if (streak === undefined || streak.skippedWait) return;
    streak.untilTick = this.#tick;
    streak.skippedWait = true;
  }

  succeeded(peer: number): void {
    this.#peers.delete(peer);
  }

  clear(): void {
    this.#peers.clear();
  }
}
