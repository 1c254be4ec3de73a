/** Spaces out the snapshots for a peer after failures in a row: each attempt may read and send the whole state. */

const MAX_WAIT_TICKS = 100;

export class SnapshotBackoff {
  readonly #peers = new Map<number, { readonly failures: number; readonly untilTick: number }>();
  #tick = 0;

  tick(): void {
    this.#tick++;
  }

  isWaiting(peer: number): boolean {
    return this.#tick < (this.#peers.get(peer)?.untilTick ?? 0);
  }

  /** The first failure is retried at once. */
  failed(peer: number): void {
    const earlier = this.#peers.get(peer)?.failures ?? 0;
    const untilTick = this.#tick + Math.min(2 ** earlier - 1, MAX_WAIT_TICKS);
    this.#peers.set(peer, { failures: earlier + 1, untilTick });
  }

  succeeded(peer: number): void {
    this.#peers.delete(peer);
  }

  clear(): void {
    this.#peers.clear();
  }
}
