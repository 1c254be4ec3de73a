/** The due times of a job whose runs `leave` has aborted, until another copy takes them over. */
import { linkSignals, sleep } from '@understudy/waiting';
import { type Context, UNGUARDED } from './context.js';
import { WatchedValue } from './shared-value.js';

/** If no copy takes them, only the latest are kept. */
const MAX_RUNS = 100;

export class CutRuns {
  readonly #times: WatchedValue<readonly number[]>;

  constructor(context: Context, name: string) {
    this.#times = new WatchedValue({ ...context, keys: context.keys.namespace('cut-runs/') }, name, '[]');
    // It fails only when it is closed.
    this.#times.open().catch(() => undefined);
  }

  get isEmpty(): boolean {
    return this.#times.current.length === 0;
  }

  /** @throws ClusterError */
  async add(due: Date): Promise<void> {
    await this.#times.update((times) => [...times, due.getTime()].slice(-MAX_RUNS), UNGUARDED);
  }

  /** Undefined if another copy was faster. @throws ClusterError */
  async take(): Promise<Date | undefined> {
    let taken: number | undefined;
    await this.#times.update(([first, ...rest]) => {
      taken = first;
      return rest;
    });
    return taken === undefined ? undefined : new Date(taken);
  }

  /** Ends early if a run is added. */
  async pause(ms: number, signal: AbortSignal): Promise<void> {
    const wait = linkSignals(signal);
    const unlisten = this.#times.onChange(() => wait.abort());
    await sleep(ms, wait.signal);
    unlisten();
    wait.unlink();
  }

  close(): void {
    this.#times.close();
  }
}
