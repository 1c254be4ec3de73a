/**
 * Decides whether a silent leader is given up before the election timeout. Nobody can tell a leader that is gone from
 * one that is late, except by its past: so this happens only if nothing was late for a long time. On a busy machine or
 * a slow line, short delays come before long ones, and the whole timeout applies.
 */

/** A silence of so many ticks is a delay: a heartbeat or its answer was missed. */
const LATE_TICKS = 3;
/** A leader is never given up after fewer ticks. */
const LEAST_TICKS = 5;
/** A silence of so many election timeouts outlasts every ordinary one. It is an outage, which says nothing about delays. */
const OUTAGE = 2;
/** The election timeouts for which nothing must have been late: after a start, and after a delay. */
const CALM_AFTER_START = 5;
const CALM_AFTER_DELAY = 300;

export class LeaderSilence {
  readonly #limit: number;
  /**
   * The silence at the last tick of each member that should speak at every tick, or should have when it fell silent. So a
   * leader that was replaced needlessly counts as late when it speaks again.
   */
  readonly #awaited = new Map<number, number>();
  /** Members whose processes have ended since the last tick, which would find that they have just spoken. */
  readonly #ended = new Set<number>();
  /** The ticks that must still pass without a delay. */
  #ticksToCalm: number;

  constructor(
    private readonly self: number,
    private readonly electionTicks: number,
    /** Ticks since the last frame from a member. */
    private readonly silenceOf: (member: number) => number,
  ) {
    this.#limit = Math.max(LEAST_TICKS, Math.ceil(electionTicks / 2));
    this.#ticksToCalm = CALM_AFTER_START * electionTicks;
  }

  /** True if `leader`, which is 0 if none is known, is given up now. `ownSilence` is the ticks since the last call. */
  tick(leader: number, voters: readonly number[], ownSilence: number): boolean {
    this.#ticksToCalm--;
    this.#silenceEnded(ownSilence);
    for (const [member, before] of this.#awaited) {
      const silence = this.silenceOf(member);
      if (silence <= before) this.#silenceEnded(before);
      if (silence <= before || silence >= OUTAGE * this.electionTicks) this.#awaited.delete(member);
      else this.#awaited.set(member, silence);
    }
    for (const member of leader === this.self ? voters : [leader]) {
      if (this.silenceOf(member) === 1 && !this.#ended.has(member)) this.#awaited.set(member, 1);
    }
    this.#ended.clear();
    return this.silenceOf(leader) === this.#limit && this.#ticksToCalm <= 0;
  }

  /** The member's process has ended, so its silence is no delay. */
  forget(member: number): void {
    this.#awaited.delete(member);
    this.#ended.add(member);
  }

  #silenceEnded(ticks: number): void {
    const isDelay = ticks >= LATE_TICKS && ticks < OUTAGE * this.electionTicks;
    if (isDelay) this.#ticksToCalm = CALM_AFTER_DELAY * this.electionTicks;
  }
}
