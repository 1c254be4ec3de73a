/**
 * Where the record of each entry is. Indexes are nearly always contiguous, so there is one run of them, or a few, each
 * with its numbers in typed arrays: 12 bytes an entry.
 */

/** Multiplies the number of a segment in a position; an offset is below it. */
const SEGMENT = 0x1_0000_0000;
const FIRST_CAPACITY = 1024;

export interface EntryPosition {
  readonly segment: number;
  readonly offset: number;
  readonly length: number;
}

class Run {
  // The entry of slot #head; the slots before it are deleted.
  first: number;
  #head = 0;
  #count = 0;
  // A position of 0 has no record: segments are counted from 1.
  #positions = new Float64Array(FIRST_CAPACITY);
  #lengths = new Uint32Array(FIRST_CAPACITY);

  constructor(first: number) {
    this.first = first;
  }

  /** One past the last entry. */
  get end(): number {
    return this.first + this.#count;
  }

  positionAt(index: number): number {
    return this.#positions[this.#head + index - this.first] as number;
  }

  lengthAt(index: number): number {
    return this.#lengths[this.#head + index - this.first] as number;
  }

  /** `index` is in the run, or follows it. */
  set(index: number, position: number, length: number): void {
    if (index === this.end) {
      if (this.#head + this.#count === this.#positions.length) this.#makeRoom();
      this.#count += 1;
    }
    const slot = this.#head + index - this.first;
    this.#positions[slot] = position;
    this.#lengths[slot] = length;
  }

  /** Deletes [from, to), which begins or ends with the run or leaves a hole. */
  clear(from: number, to: number): void {
    const start = Math.max(from, this.first);
    const end = Math.min(to, this.end);
    if (start >= end) return;
    this.#positions.fill(0, this.#head + start - this.first, this.#head + end - this.first);
    while (this.#count > 0 && this.#positions[this.#head + this.#count - 1] === 0) this.#count -= 1;
    while (this.#count > 0 && this.#positions[this.#head] === 0) {
      this.#head += 1;
      this.first += 1;
      this.#count -= 1;
    }
  }

  #makeRoom(): void {
    const used = this.#head + this.#count;
    const capacity = Math.max(FIRST_CAPACITY, 2 * this.#count);
    const [positions, lengths] = [new Float64Array(capacity), new Uint32Array(capacity)];
    positions.set(this.#positions.subarray(this.#head, used));
    lengths.set(this.#lengths.subarray(this.#head, used));
    this.#positions = positions;
    this.#lengths = lengths;
    this.#head = 0;
  }
}

export class EntryPositions {
  // Ascending, not empty, and not touching each other.
  #runs: Run[] = [];

  /** The segment of the first entry; null if there is no entry. */
  get firstSegment(): number | null {
    const run = this.#runs[0];
    return run === undefined ? null : Math.floor(run.positionAt(run.first) / SEGMENT);
  }

  get(index: number): EntryPosition | null {
    for (let at = this.#runs.length - 1; at >= 0; at--) {
      const run = this.#runs[at] as Run;
      if (index < run.first) continue;
      const position = index < run.end ? run.positionAt(index) : 0;
      if (position === 0) return null;
      return { segment: Math.floor(position / SEGMENT), offset: position % SEGMENT, length: run.lengthAt(index) };
    }
    return null;
  }

  set(index: number, segment: number, offset: number, length: number): void {
    const position = segment * SEGMENT + offset;
    const last = this.#runs.at(-1);
    if (last?.end === index) {
      last.set(index, position, length);
      return;
    }
    const at = this.#runs.findLastIndex(({ first }) => first <= index);
    const run = this.#runs[at];
    if (run !== undefined && index <= run.end) {
      run.set(index, position, length);
      this.#join(at);
      return;
    }
    const begun = new Run(index);
    begun.set(index, position, length);
    this.#runs = [...this.#runs.slice(0, at + 1), begun, ...this.#runs.slice(at + 1)];
    this.#join(at + 1);
  }

  /** Deletes the entries of [from, to). */
  clear(from: number, to: number): void {
    let emptied = false;
    for (const run of this.#runs) {
      run.clear(from, to);
      emptied ||= run.end === run.first;
    }
    if (emptied) this.#runs = this.#runs.filter(({ first, end }) => end > first);
  }

  /** The first existing index from `index` on, below `end`; null if there is none. */
  next(index: number, end: number): number | null {
    for (const run of this.#runs) {
      for (let at = Math.max(index, run.first); at < Math.min(end, run.end); at++) {
        if (run.positionAt(at) !== 0) return at;
      }
    }
    return null;
  }

  /** The last existing index below `end`, from `index` on; null if there is none. */
  last(index: number, end: number): number | null {
    for (let i = this.#runs.length - 1; i >= 0; i--) {
      const run = this.#runs[i] as Run;
      for (let at = Math.min(end, run.end) - 1; at >= Math.max(index, run.first); at--) {
        if (run.positionAt(at) !== 0) return at;
      }
    }
    return null;
  }

  /** The run at `at` has a new last entry: if the next run follows it directly, they become one. */
  #join(at: number): void {
    const [run, next] = [this.#runs[at] as Run, this.#runs[at + 1]];
    if (next === undefined || next.first !== run.end) return;
    for (let index = next.first; index < next.end; index++) {
      run.set(index, next.positionAt(index), next.lengthAt(index));
    }
    this.#runs = this.#runs.filter((other) => other !== next);
  }
}
