/**
 * Adds the largest prefixes to the observations of an administrator while the database is nearly full. The member that is
 * observed counts them in its own index, and only then.
 */
import type { Observation, PrefixSizeList } from '@understudy/protocol';
import { runInBackground } from '@understudy/protocol/internal';
import { withTimeout } from '@understudy/waiting';
import type { Member } from '../member/member.js';

const SPACE_PROBLEMS: ReadonlySet<string> = new Set(['quota-nearly-full', 'memory-nearly-full', 'NOSPACE']);
/** How long after the start of a count observations wait for it. Clients give up a silent stream. */
const WAIT_MS = 1000;
/** A result is used for this many times the duration of its count, which limits the share of the CPU. */
const REUSE_FACTOR = 20;

export class LargestPrefixes {
  readonly #member: Member;
  #result: PrefixSizeList = { items: [], timeMs: 0 };
  /** Infinite during a count. */
  #countAtMs = 0;
  /** Resolves when the last count has ended, or has taken `WAIT_MS`. */
  #counted: Promise<unknown> = Promise.resolve();

  constructor(member: Member) {
    this.#member = member;
  }

  /** Starts a count if the observation needs a new one, and waits briefly for it. */
  async prepare(observation: Observation): Promise<void> {
    if (!lacksSpace(observation)) return;
    if (performance.now() >= this.#countAtMs) this.#counted = withTimeout(this.#count(), WAIT_MS);
    await this.#counted;
  }

  addTo(observation: Observation): Observation {
    const { state } = observation;
    if (state?.status === undefined || !lacksSpace(observation)) return observation;
    return { ...observation, state: { ...state, status: { ...state.status, largestPrefixes: this.#result } } };
  }

  async #count(): Promise<void> {
    const beganMs = performance.now();
    this.#countAtMs = Number.POSITIVE_INFINITY;
    const steps = this.#member.state.mvcc.largestPrefixes();
    await runInBackground(() => {
      const { done, value } = steps.next();
      if (done) this.#result = { items: value, timeMs: Date.now() };
      return !done;
    });
    this.#countAtMs = performance.now() + REUSE_FACTOR * (performance.now() - beganMs);
  }
}

function lacksSpace({ state }: Observation): boolean {
  return state?.problems?.items.some(({ code }) => SPACE_PROBLEMS.has(code)) === true;
}
