// A vitest reporter that prints one line for each tenth of the files. Plain lines stay readable between failures.
import type { Reporter, TestSpecification } from 'vitest/node';
import { formatDuration } from './tier-summary.js';

const LINES = 10;

export default class ProgressReporter implements Reporter {
  readonly #startedAt = Date.now();
  #files = 0;
  #done = 0;

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#files = files.length;
  }

  onTestModuleEnd(): void {
    this.#done++;
    if (this.#done % Math.ceil(this.#files / LINES) !== 0) return;
    console.log(` ${this.#done} of ${this.#files} files (${formatDuration(Date.now() - this.#startedAt)})`);
  }
}
