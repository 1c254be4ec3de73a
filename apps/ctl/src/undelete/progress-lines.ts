// What a long command is doing, as a line on stderr at each interval. A short run prints none.
import { type Io, lineWriter } from '../io.js';

const INTERVAL_MS = 1000;

export class ProgressLines {
  readonly #timer: NodeJS.Timeout;
  #describe = (): string => 'Waiting for the cluster';

  constructor(io: Io) {
    this.#timer = setInterval(() => lineWriter(io.stderr)(this.#describe()), INTERVAL_MS);
  }

  /** `describe` makes the lines from now on. */
  show(describe: () => string): void {
    this.#describe = describe;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
