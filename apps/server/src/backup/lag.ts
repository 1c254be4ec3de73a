/** Whether a member applies changes about when the cluster commits them, judging by the leader's answers to its reports. */

/** Three reports. It bounds the error of a time that a backup calls exact. */
const MAX_LAG_MS = 1500;

export class Lag {
  /** The member has applied all that the leader had at this monotonic time. */
  #currentAtMs = Number.NEGATIVE_INFINITY;
  #awaited: { readonly index: number; readonly askedAtMs: number } | null = null;

  /** The leader had applied `index` when it answered a report that was sent at `askedAtMs`. */
  hear(index: number, askedAtMs: number, appliedIndex: number): void {
    this.#advance(appliedIndex);
    this.#awaited = { index, askedAtMs };
  }

  isLagging(appliedIndex: number, nowMs: number): boolean {
    this.#advance(appliedIndex);
    return nowMs - this.#currentAtMs > MAX_LAG_MS;
  }

  #advance(appliedIndex: number): void {
    if (this.#awaited !== null && appliedIndex >= this.#awaited.index) this.#currentAtMs = this.#awaited.askedAtMs;
  }
}
