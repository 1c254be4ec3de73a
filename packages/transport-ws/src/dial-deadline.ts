/** The timeout of a dial. It restarts after the DNS lookup, which has its own timeout. */
import type { LookupFunction } from 'node:net';

export class DialDeadline {
  /** To be given to the connection as its option `lookup`. */
  readonly lookup: LookupFunction;
  #timer: NodeJS.Timeout | undefined;
  #cancelled = false;

  constructor(timeoutMs: number, lookup: LookupFunction, onTimeout: (error: Error) => void) {
    const start = (): void => {
      if (this.#cancelled) return;
      this.#timer = setTimeout(() => onTimeout(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    };
    this.lookup = (host, options, done) => {
      clearTimeout(this.#timer);
      lookup(host, options, (...answer) => {
        start();
        done(...answer);
      });
    };
    start();
  }

  readonly cancel = (): void => {
    this.#cancelled = true;
    clearTimeout(this.#timer);
  };
}
