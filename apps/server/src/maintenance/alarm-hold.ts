/**
 * The least time for which an alarm stays. It doubles whenever the alarm returns soon after it was cleared, as it does
 * if a client retries a write that is larger than the margin. Pure.
 */

const FIRST_HOLD_MS = 5000;
const MAX_HOLD_MS = 300_000;
const SOON_MS = 60_000;

export class AlarmHold {
  #holdMs = FIRST_HOLD_MS;
  /** Null while there is no alarm. */
  #raisedAtMs: number | null = null;
  #clearedAtMs = Number.NEGATIVE_INFINITY;

  /** Call it regularly, also while there is no alarm. */
  isOver(isRaised: boolean, nowMs: number): boolean {
    if (!isRaised) this.#raisedAtMs = null;
    else if (this.#raisedAtMs === null) {
      this.#raisedAtMs = nowMs;
      this.#holdMs = nowMs - this.#clearedAtMs < SOON_MS ? Math.min(2 * this.#holdMs, MAX_HOLD_MS) : FIRST_HOLD_MS;
    }
    return this.#raisedAtMs !== null && nowMs - this.#raisedAtMs >= this.#holdMs;
  }

  cleared(nowMs: number): void {
    this.#raisedAtMs = null;
    this.#clearedAtMs = nowMs;
  }
}
