/**
 * The greatest possible age of the data that a learner or reader returns. It follows from what the member has applied,
 * not from heartbeats: if a read index was requested at some time and is applied, everything acknowledged before that
 * time is here. An index is requested only for reads and watches, and one request serves all of them.
 */
import { RpcError, StatusCode } from '@understudy/protocol';

/** Reads that follow the last request within this time do not cause another one. */
const FRESH_MS = 100;

export interface StalenessDeps {
  /** Resolves when everything acknowledged before the call is applied here. */
  readonly readBarrier: (timeoutMs: number) => Promise<unknown>;
  readonly now: () => number;
}

export interface StalenessOptions {
  /** The greatest allowed age, milliseconds; 0: unlimited. */
  readonly maxStalenessMs: number;
  /** How long a read waits for the confirmation that the data is young enough, in milliseconds. */
  readonly timeoutMs: number;
}

export class Staleness {
  readonly #deps: StalenessDeps;
  readonly #options: StalenessOptions;
  /** Everything acknowledged before this time is applied here; null while nothing is known. */
  #currentAtMs: number | null = null;
  #hasAsked = false;
  #asking: Promise<void> | null = null;

  constructor(deps: StalenessDeps, options: StalenessOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  /** The greatest age of the data that is read now, in whole milliseconds; null if it is unknown. */
  get boundMs(): number | null {
    return this.#currentAtMs === null ? null : Math.ceil(this.#deps.now() - this.#currentAtMs);
  }

  /** To be called before a read from the local state. Throws if the data may be older than allowed. */
  async check(): Promise<void> {
    const { maxStalenessMs } = this.#options;
    if (maxStalenessMs === 0) this.#refresh(FRESH_MS);
    else if (!(await this.isWithin(maxStalenessMs))) throw tooOld(this.boundMs, maxStalenessMs);
  }

  /** Whether the data is at most this old. In doubt, it waits for the leader's confirmation. */
  async isWithin(limitMs: number): Promise<boolean> {
    this.#refresh(Math.min(FRESH_MS, limitMs));
    if (this.#mayExceed(limitMs)) await this.#asking;
    return !this.#mayExceed(limitMs);
  }

  /** Waits for the outcome of the first request, after which the age is known unless the member is cut off. */
  async firstAttempt(): Promise<void> {
    if (!this.#hasAsked) await this.#asking;
  }

  #mayExceed(limitMs: number): boolean {
    return (this.boundMs ?? Number.POSITIVE_INFINITY) > limitMs;
  }

  #refresh(afterMs: number): void {
    if (this.#mayExceed(afterMs)) this.#asking ??= this.#ask();
  }

  async #ask(): Promise<void> {
    const beganMs = this.#deps.now();
    try {
      await this.#deps.readBarrier(this.#options.timeoutMs);
      this.#currentAtMs = beganMs;
    } catch {
      // The bound grows until a leader answers.
    } finally {
      this.#hasAsked = true;
      this.#asking = null;
    }
  }
}

function tooOld(boundMs: number | null, maxMs: number): RpcError {
  const age = boundMs === null ? 'of an unknown age' : `up to ${boundMs} ms old`;
  const text = `understudy: the data of this member is ${age}, and --max-staleness is ${maxMs} ms`;
  return new RpcError(StatusCode.UNAVAILABLE, text, { retryable: true, outcome: 'not-applied' });
}
