/** Spaces out the snapshots for a peer after failures in a row: each attempt may read and send the whole state. */

const MAX_WAIT_TICKS = 100;

interface Streak {
  failures: number;
  untilTick: number;
  skippedWait: boolean;
  cause: string;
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

  /** How many snapshots to this peer have failed since the last one succeeded. */
  failures(peer: number): number {
    return this.#peers.get(peer)?.failures ?? 0;
  }

  /** The cause of the last failure, if there were several in a row. A single one is normal when a peer restarts. */
  repeatedFailure(peer: number): string | null {
    const streak = this.#peers.get(peer);
    return streak !== undefined && streak.failures > 1 ? streak.cause : null;
  }

  /** The first failure is retried at once. */
  failed(peer: number, cause: string): void {
    const streak = this.#peers.get(peer) ?? { failures: 0, untilTick: 0, skippedWait: false, cause };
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

  /** Ends the wait. A link that drops at intervals would otherwise lose most of the time between its outages. */
  peerReturned(peer: number): void {
    const streak = this.#peers.get(peer);
    if (streak !== undefined) streak.untilTick = this.#tick;
  }

  succeeded(peer: number): void {
    this.#peers.delete(peer);
  }

  clear(): void {
    this.#peers.clear();
  }
}
