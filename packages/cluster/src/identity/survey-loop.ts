/**
 * The one loop in which a running process checks who else is there. Each check decides when it is due, and never runs
 * twice at a time. One that waits for an unreachable machine holds up no other.
 */
export interface Check {
  /** The longest time between two calls of `tick`. */
  readonly tickMs: number;
  /** Looks at local state only, also while `run` is pending. Returns true if the other machines should be asked. */
  tick(): boolean;
  run(): Promise<void>;
}

export class SurveyLoop {
  readonly #onError: (error: unknown) => void;
  readonly #checks = new Set<Check>();
  readonly #running = new Set<Check>();
  #timer: NodeJS.Timeout | undefined;

  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
  }

  add(check: Check): void {
    this.#checks.add(check);
    this.#schedule();
  }

  /** A pending `run` continues. Without checks, the loop has no timer. */
  remove(check: Check): void {
    this.#checks.delete(check);
    this.#schedule();
  }

  stop(): void {
    this.#checks.clear();
    this.#schedule();
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#checks.size === 0) return;
    this.#timer = setTimeout(() => this.#tick(), Math.min(...[...this.#checks].map(({ tickMs }) => tickMs)));
  }

  #tick(): void {
    this.#schedule();
    for (const check of this.#checks) {
      if (!check.tick() || this.#running.has(check)) continue;
      this.#running.add(check);
      check
        .run()
        .catch(this.#onError)
        .finally(() => this.#running.delete(check));
    }
  }
}
