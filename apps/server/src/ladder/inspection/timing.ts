/** How often machines are inspected, and for how long. All of it follows from the election timeout. */

export interface Timing {
  /** Members report their links once a round, and other intervals are multiples of it. */
  readonly roundMs: number;
  /** The pause before a doubtful result is checked again. */
  readonly retryMs: number;
  readonly dialMs: number;
  /** For an answer that includes dials. */
  readonly answerMs: number;
}

export function timingOf({ electionTimeoutMs }: { readonly electionTimeoutMs: number }): Timing {
  const dialMs = Math.max(2000, electionTimeoutMs);
  return {
    roundMs: Math.min(5000, 5 * electionTimeoutMs),
    retryMs: electionTimeoutMs / 5,
    dialMs,
    answerMs: 2 * dialMs,
  };
}
