/** A process whose output goes to a file. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';

export class Running {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;

  /** `output` returns all that the file has, also from earlier runs of the program. */
  constructor(
    child: ChildProcess,
    readonly output: () => string,
  ) {
    this.#child = child;
    this.#ended = once(child, 'exit');
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** The first group of each match in the output, or the whole match if the pattern has no group. */
  find(pattern: RegExp): string[] {
    return [...this.output().matchAll(pattern)].map(([whole, group]) => group ?? whole);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    this.signal(signal);
    await this.#ended;
  }
}
