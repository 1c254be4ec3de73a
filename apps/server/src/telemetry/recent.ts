/** Measurements of the last five to ten seconds, in two windows that move when they are used. They need no timer. */
const WINDOW_MS = 5000;

export class Recent<Window> {
  readonly #create: () => Window;
  #number = 0;
  #current: Window;
  #previous: Window;

  constructor(create: () => Window) {
    this.#create = create;
    this.#current = create();
    this.#previous = create();
  }

  /** The window to record in. `nowMs` never decreases. */
  current(nowMs: number): Window {
    const number = Math.floor(nowMs / WINDOW_MS);
    if (number > this.#number) {
      this.#previous = number === this.#number + 1 ? this.#current : this.#create();
      this.#current = this.#create();
      this.#number = number;
    }
    return this.#current;
  }

  /** Both windows, the older first, and the time that they cover. */
  read(nowMs: number): { readonly windows: readonly Window[]; readonly spanMs: number } {
    const current = this.current(nowMs);
    return { windows: [this.#previous, current], spanMs: Math.round(WINDOW_MS + (nowMs % WINDOW_MS)) };
  }
}

/** The longest of the recent durations. */
export class RecentPeak {
  readonly #recent = new Recent(() => ({ ms: -1 }));

  observe(ms: number, nowMs: number): void {
    const peak = this.#recent.current(nowMs);
    peak.ms = Math.max(peak.ms, ms, 0);
  }

  /** Undefined if there was none. */
  read(nowMs: number): number | undefined {
    const ms = Math.max(...this.#recent.read(nowMs).windows.map((peak) => peak.ms));
    return ms < 0 ? undefined : ms;
  }
}
