/** Measures the round trip of a connection, from each SETTINGS frame to its acknowledgement. */
export class RoundTrip {
  /** The lower of the last two measurements, since a busy peer answers late. 0 before the first. */
  ms = 0;
  #lastMs = Number.POSITIVE_INFINITY;
  #sentAtMs = 0;
  #unacknowledged = 0;

  sent(): void {
    this.#unacknowledged += 1;
    this.#sentAtMs = performance.now();
  }

  acknowledged(): void {
    if (this.#unacknowledged === 0) return;
    this.#unacknowledged -= 1;
    if (this.#unacknowledged > 0) return;
    const measuredMs = performance.now() - this.#sentAtMs;
    this.ms = Math.min(measuredMs, this.#lastMs);
    this.#lastMs = measuredMs;
  }
}
