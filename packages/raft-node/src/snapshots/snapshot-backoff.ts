/** Spaces out the snapshots for a peer after failures in a row: each attempt may read and send the whole state. */

const MAX_WAIT_TICKS = 100;
/** One outage or restart of a peer may fail two snapshots: that of a follower, and the leader's own after it. */
const USUAL_FAILURES = 2;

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

  /** The cause of the last failure, if there were more than usual in a row. */
  repeatedFailure(peer: number): string | null {
    const streak = this.#peers.get(peer);
    return streak !== undefined && streak.failures > USUAL_FAILURES ? streak.cause : null;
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
