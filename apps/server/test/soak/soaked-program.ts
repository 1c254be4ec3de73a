/**
 * What each program of the soak has in common. It works until its parent asks it to finish; then it reports what it did
 * and what went wrong, closes what it opened, and has to end by itself.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export interface SoakReport {
  /** How often each thing happened. */
  readonly counts: Readonly<Record<string, number>>;
  /** What must never happen. */
  readonly faults: readonly string[];
}

export type ToProgram = 'heap' | 'finish';
export type FromProgram =
  | { readonly kind: 'ready' }
  /** Bytes in use after a collection. */
  | { readonly kind: 'heap'; readonly bytes: number }
  | { readonly kind: 'done'; readonly report: SoakReport };

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
const MAX_FAULTS = 50;
/** Longer than any call, any outage and any wait in line take together. */
const HANGS_MS = 60_000;

export class SoakedProgram {
  readonly #counts: Record<string, number> = {};
  readonly #faults: string[] = [];
  readonly #finish = new AbortController();

  constructor() {
    process.on('message', (message: ToProgram) => {
      if (message === 'finish') this.#finish.abort();
      else void this.#measure();
    });
    process.on('unhandledRejection', (error) => this.fault(`unhandled: ${String(error)}`));
    process.on('uncaughtException', (error) => this.fault(`uncaught: ${String(error.stack)}`));
  }

  /** The parent sends no more work. */
  get finishing(): boolean {
    return this.#finish.signal.aborted;
  }

  whenFinishing(): Promise<void> {
    const { signal } = this.#finish;
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
  }

  count(what: string): void {
    this.#counts[what] = (this.#counts[what] ?? 0) + 1;
  }

  fault(what: string): void {
    this.count('faults');
    if (this.#faults.length < MAX_FAULTS) this.#faults.push(`${new Date().toISOString()} ${what}`);
  }

  /** A promise that does not settle is a fault, and an error then. */
  async settles<T>(what: string, promise: Promise<T>): Promise<T> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_resolve, reject) => {
      timer = setTimeout(() => {
        this.fault(`${what} hangs`);
        reject(new Error(`${what} hangs`));
      }, HANGS_MS);
    });
    try {
      return await Promise.race([promise, late]);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Repeats `step` until the parent asks to finish. An error of it is counted by its code. */
  async repeat(what: string, pauseMs: number, step: () => Promise<void>): Promise<void> {
    while (!this.finishing) {
      try {
        await this.settles(what, step());
        this.count(what);
      } catch (error) {
        this.count(`${what}: ${(error as { code?: string }).code ?? String(error)}`);
      }
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }

  ready(): void {
    tell({ kind: 'ready' });
  }

  /** To be called when everything is closed: nothing may keep the process from ending. */
  done(): void {
    tell({ kind: 'done', report: { counts: this.#counts, faults: this.#faults } });
    process.disconnect?.();
  }

  async #measure(): Promise<void> {
    // Twice, with a turn between: what finalizers hold goes with the second one.
    for (let i = 0; i < 2; i++) {
      collect();
      await new Promise((resolve) => setImmediate(resolve));
    }
    tell({ kind: 'heap', bytes: process.memoryUsage().heapUsed });
  }
}

function tell(message: FromProgram): void {
  process.send?.(message);
}
