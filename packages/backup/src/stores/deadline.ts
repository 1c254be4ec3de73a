/** A signal that is aborted after a time, or with the signal of the caller. Call `end` when the work is done. */
export class Deadline {
  /** The time is what has aborted it. */
  isOver = false;
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  readonly #outer: AbortSignal | undefined;
  readonly #timer: NodeJS.Timeout;
  readonly #follow = (): void => this.#controller.abort(this.#outer?.reason);

  constructor(
    readonly timeoutMs: number,
    outer: AbortSignal | undefined,
  ) {
    outer?.throwIfAborted();
    this.#outer = outer;
    outer?.addEventListener('abort', this.#follow);
    this.#timer = setTimeout(() => {
      this.isOver = true;
      this.#controller.abort();
    }, timeoutMs);
  }

  /** Rejects when the signal is aborted. */
  passed(): Promise<never> {
    return new Promise((_resolve, reject) => this.signal.addEventListener('abort', () => reject(this.signal.reason)));
  }

  /** Begins the time anew. */
  renew(): void {
    this.#timer.refresh();
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#outer?.removeEventListener('abort', this.#follow);
  }
}
