/**
 * Members whose machines lost their data. Such a machine asks to stand by with the peer URLs of a member, so that
 * member will never answer again. The claim counts only as long as the member is unreachable. If the member answers
 * later, the claim came from another machine with the same URLs, and is ignored from then on. Only the present leader
 * has this data.
 *
 * All times here are in the node's ticks, like the ages of its peers' last answers. A process that is paused loses
 * ticks: on any other clock, the last answer of a dead member would seem to move forward.
 */
export interface TickClock {
  now(): number;
  /** The time since the member's last answer; null if it never answered. */
  silence(memberId: number): number | null;
}

interface Claim {
  readonly registration: string;
  readonly firstTick: number;
  readonly lastTick: number;
}

/** An answer that the member sent before its end may be read this much later than the claim. */
const LATE_ANSWER_TICKS = 2;

export class WipedMembers {
  readonly #clock: TickClock;
  readonly #claims = new Map<number, Claim>();
  /** The last registration that turned out to be another machine, by member id. */
  readonly #impostors = new Map<number, string>();

  constructor(clock: TickClock) {
    this.#clock = clock;
  }

  /** The machine with this registration reports with the member's peer URLs. Returns false if the member still runs. */
  claim(memberId: number, registration: string): boolean {
    const known = this.#claims.get(memberId);
    if (known !== undefined && this.#isContested(memberId, known)) {
      this.#impostors.set(memberId, known.registration);
      this.#claims.delete(memberId);
    }
    if (this.#impostors.get(memberId) === registration) return false;
    const now = this.#clock.now();
    const firstTick = this.#claims.get(memberId)?.firstTick ?? now;
    this.#claims.set(memberId, { registration, firstTick, lastTick: now });
    return true;
  }

  /** The members that a machine has claimed within so many ticks. */
  within(ticks: number): ReadonlySet<number> {
    const since = this.#clock.now() - ticks;
    const valid = [...this.#claims].filter(([id, claim]) => claim.lastTick >= since && !this.#isContested(id, claim));
    return new Set(valid.map(([id]) => id));
  }

  clear(): void {
    this.#claims.clear();
    this.#impostors.clear();
  }

  #isContested(memberId: number, { firstTick }: Claim): boolean {
    const silence = this.#clock.silence(memberId);
    return silence !== null && this.#clock.now() - silence > firstTick + LATE_ANSWER_TICKS;
  }
}
