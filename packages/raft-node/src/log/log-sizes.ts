/** The size of the log up to the applied index, from marks: indexes at which the sum of all entries so far is known. */
import type { RaftLog } from '../contracts/raft-log.js';

/** The cost of an entry besides its payload, in the log and in memory. */
const ENTRY_BYTES = 100;

export class LogSizes {
  readonly #log: RaftLog;
  #totalBytes = 0;
  // Ascending, from the beginning of the log on.
  #marks: { readonly index: number; readonly totalBytes: number }[] = [];

  /** The entries up to `applied` are not applied again, so their size is taken from the log. */
  constructor(log: RaftLog, applied: number) {
    this.#log = log;
    let index = log.firstIndex() - 1;
    this.mark(index, 0);
    for (const { lastIndex, bytes } of log.sizesAtOpen ?? []) {
      const end = Math.min(lastIndex, applied);
      if (end <= index) continue;
      this.add(end - index, bytes);
      index = end;
      this.mark(index, this.#totalBytes);
    }
  }

  /** The size of all entries that were counted, also those that are compacted. */
  get totalBytes(): number {
    return this.#totalBytes;
  }

  add(entries: number, payloadBytes: number): void {
    this.#totalBytes += payloadBytes + entries * ENTRY_BYTES;
  }

  /** `totalBytes` is what it was at `index`. */
  mark(index: number, totalBytes: number): void {
    this.#marks.push({ index, totalBytes });
  }

  /** Without the entries before the first mark. */
  logBytes(): number {
    const compacted = this.#log.firstIndex() - 1;
    this.#marks = this.#marks.filter(({ index }) => index >= compacted);
    return this.#totalBytes - (this.#marks[0]?.totalBytes ?? this.#totalBytes);
  }

  /** An estimate of the size of the entries after `index`, up to `applied`. Between two marks, all count as equal. */
  bytesAfter(index: number, applied: number): number {
    if (index >= applied) return 0;
    const end = { index: applied, totalBytes: this.#totalBytes };
    const before = this.#marks.findLast((mark) => mark.index <= index);
    const after = this.#marks.find((mark) => mark.index > index) ?? end;
    const share = before === undefined ? 0 : (after.index - index) / (after.index - before.index);
    return Math.round(end.totalBytes - after.totalBytes + share * (after.totalBytes - (before?.totalBytes ?? 0)));
  }

  /** The last mark that so many bytes follow; 0 if there is none. */
  indexBehind(bytes: number): number {
    return this.#marks.findLast(({ totalBytes }) => this.#totalBytes - totalBytes >= bytes)?.index ?? 0;
  }
}
