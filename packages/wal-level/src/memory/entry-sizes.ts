/** The sizes of the entries that a log is opened with, in runs: few enough to keep, and small enough to compact by. */
import type { Entry } from '@understudy/raft-core';

const RUN_BYTES = 256 * 1024;
const RUN_ENTRIES = 2048;

export class EntrySizes {
  readonly runs: { lastIndex: number; bytes: number }[] = [];
  #entriesOfRun = 0;

  /** Entries must be given in order. */
  add({ index, data }: Entry): void {
    const run = this.runs.at(-1);
    if (run === undefined || run.bytes >= RUN_BYTES || this.#entriesOfRun === RUN_ENTRIES) {
      this.runs.push({ lastIndex: index, bytes: data.length });
      this.#entriesOfRun = 1;
      return;
    }
    run.lastIndex = index;
    run.bytes += data.length;
    this.#entriesOfRun += 1;
  }
}
