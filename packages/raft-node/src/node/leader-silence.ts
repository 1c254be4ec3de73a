/**
 * Decides whether a silent leader is given up before the election timeout. Nobody can tell a leader that is gone from
 * one that is late, except by its past: so this happens only if nothing was late for a long time. On a busy machine or
 * a slow line, short delays come before long ones, and the whole timeout applies.
 */

/** A silence of so many ticks is a delay: a heartbeat was missed. */
const LATE_TICKS = 3;
/** A leader is never given up after fewer ticks. */
const LEAST_TICKS = 5;
/** The election timeouts for which nothing must have been late: after a start, and after a delay. */
const CALM_AFTER_START = 5;
const CALM_AFTER_DELAY = 300;

export class LeaderSilence {
  readonly #limit: number;
  /** The last known leader, and its silence at the last tick. */
  #leader = 0;
  #silence = 0;
  /** The ticks that must still pass without a delay. */
  #ticksToCalm: number;

  constructor(
    private readonly electionTicks: number,
    /** Ticks since the last frame from a member. */
    private readonly silenceOf: (member: number) => number,
  ) {
    this.#limit = Math.max(LEAST_TICKS, Math.ceil(electionTicks / 2));
    this.#ticksToCalm = CALM_AFTER_START * electionTicks;
  }

  /** True if `leader`, which is 0 if none is known, is given up now. `ownSilence` is the ticks since the last call. */
  tick(leader: number, ownSilence: number): boolean {
    this.#ticksToCalm--;
    this.#silenceEnded(ownSilence);
    if (leader !== 0 && leader !== this.#leader) {
      this.#leader = leader;
      this.#silence = 0;
    }
    const silence = this.silenceOf(this.#leader);
    if (silence <= this.#silence) this.#silenceEnded(this.#silence);
    this.#silence = silence;
    return silence === this.#limit && this.#ticksToCalm <= 0;
  }

  /** A silence that outlasts every election timeout was an outage, which says nothing about delays. */
  #silenceEnded(ticks: number): void {
    const isDelay = ticks >= LATE_TICKS && ticks < 2 * this.electionTicks;
    if (isDelay) this.#ticksToCalm = CALM_AFTER_DELAY * this.electionTicks;
  }
}
