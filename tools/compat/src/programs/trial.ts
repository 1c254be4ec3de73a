/** Takes steps on a site, and asks its programs after each whether they still work. */
import { waitUntil } from '@understudy/testbed';
import type { Program } from './program.js';

/** Several cycles of Patroni, and more than the time that any of the programs needs to find another machine. */
const WORK_MS = 90_000;
const POLL_MS = 500;

export class Trial {
  /** Each names a program, what happened to it, and the step. */
  readonly faults: string[] = [];
  readonly steps: string[] = [];
  /** A program leaves at its first fault, and the others go on. */
  readonly #working = new Set<Program>();

  /** Resolves when each of the new programs works or has failed. */
  admit(programs: readonly Program[]): Promise<void> {
    return this.step(`the start of ${programs.length} programs`, async () => {
      for (const program of programs) this.#working.add(program);
    });
  }

  /** Takes the step, and resolves when each program has worked afterwards or has failed. */
  async step(what: string, take: () => Promise<unknown>): Promise<void> {
    this.steps.push(`${new Date().toISOString()} ${what}`);
    await take();
    await this.#ask(async (program) => {
      const hasWorked = program.mark();
      await waitUntil('it does its work', () => hasWorked() || program.faults().length > 0, WORK_MS, POLL_MS);
    });
  }

  /** Checks that programs can start with machine `n` as their first endpoint. */
  startCopiesAt(n: number): Promise<void> {
    return this.#ask(async (program) => program.startCopyAt?.(n));
  }

  async #ask(question: (program: Program) => Promise<void>): Promise<void> {
    const asked = [...this.#working].map(async (program) => {
      const failure = await question(program).catch((error: Error) => error.message);
      const faults = [...program.faults(), ...(failure === undefined ? [] : [failure])];
      if (faults.length === 0) return;
      this.#working.delete(program);
      this.faults.push(`${program.name}, after ${this.steps.at(-1)}: ${faults.join('; ')}`);
    });
    await Promise.all(asked);
  }
}
