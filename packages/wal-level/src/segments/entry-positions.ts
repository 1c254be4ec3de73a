/**
 * Where the record of each entry is. Indexes are nearly always contiguous, so there is one run of them, or a few, each
 * with its numbers in typed arrays: 16 bytes an entry.
 */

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
  // A slot with segment 0 has no record: segments are counted from 1. Their numbers grow for as long as the log lives.
  #segments = new Float64Array(FIRST_CAPACITY);
  #offsets = new Uint32Array(FIRST_CAPACITY);
  #lengths = new Uint32Array(FIRST_CAPACITY);

  constructor(first: number) {
    this.first = first;
  }

  /** One past the last entry. */
  get end(): number {
    return this.first + this.#count;
  }

  segmentAt(index: number): number {
    return this.#segments[this.#slotOf(index)] as number;
  }

  positionAt(index: number): EntryPosition {
    const slot = this.#slotOf(index);
    return {
      segment: this.#segments[slot] as number,
      offset: this.#offsets[slot] as number,
      length: this.#lengths[slot] as number,
    };
  }

  /** `index` is in the run, or follows it. */
  set(index: number, segment: number, offset: number, length: number): void {
    if (index === this.end) {
      if (this.#head + this.#count === this.#segments.length) this.#makeRoom();
      this.#count += 1;
    }
    const slot = this.#slotOf(index);
    this.#segments[slot] = segment;
    this.#offsets[slot] = offset;
    this.#lengths[slot] = length;
  }

  /** Deletes [from, to), which begins or ends with the run or leaves a hole. */
  clear(from: number, to: number): void {
    const start = Math.max(from, this.first);
    const end = Math.min(to, this.end);
    if (start >= end) return;
    this.#segments.fill(0, this.#slotOf(start), this.#slotOf(end));
    while (this.#count > 0 && this.#segments[this.#head + this.#count - 1] === 0) this.#count -= 1;
    while (this.#count > 0 && this.#segments[this.#head] === 0) {
      this.#head += 1;
      this.first += 1;
      this.#count -= 1;
    }
  }

  #slotOf(index: number): number {
    return this.#head + (index - this.first);
  }

  #makeRoom(): void {
    const used = this.#head + this.#count;
    const capacity = Math.max(FIRST_CAPACITY, 2 * this.#count);
    const moved = <Column extends Float64Array | Uint32Array>(from: Column, to: Column): Column => {
      to.set(from.subarray(this.#head, used));
      return to;
    };
    this.#segments = moved(this.#segments, new Float64Array(capacity));
    this.#offsets = moved(this.#offsets, new Uint32Array(capacity));
    this.#lengths = moved(this.#lengths, new Uint32Array(capacity));
    this.#head = 0;
  }
}

export class EntryPositions {
  // Ascending, not empty, and not touching each other.
  #runs: Run[] = [];

  /** The segment of the first entry; null if there is no entry. */
  get firstSegment(): number | null {
    const run = this.#runs[0];
    return run === undefined ? null : run.segmentAt(run.first);
  }

  get(index: number): EntryPosition | null {
    for (let at = this.#runs.length - 1; at >= 0; at--) {
      const run = this.#runs[at] as Run;
      if (index < run.first) continue;
      return index < run.end && run.segmentAt(index) !== 0 ? run.positionAt(index) : null;
    }
    return null;
  }

  set(index: number, segment: number, offset: number, length: number): void {
    const last = this.#runs.at(-1);
    if (last?.end === index) {
      last.set(index, segment, offset, length);
      return;
    }
    const at = this.#runs.findLastIndex(({ first }) => first <= index);
    const run = this.#runs[at];
    if (run !== undefined && index <= run.end) {
      run.set(index, segment, offset, length);
      this.#join(at);
      return;
    }
    const begun = new Run(index);
    begun.set(index, segment, offset, length);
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
        if (run.segmentAt(at) !== 0) return at;
      }
    }
    return null;
  }

  /** The last existing index below `end`, from `index` on; null if there is none. */
  last(index: number, end: number): number | null {
    for (let i = this.#runs.length - 1; i >= 0; i--) {
      const run = this.#runs[i] as Run;
      for (let at = Math.min(end, run.end) - 1; at >= Math.max(index, run.first); at--) {
        if (run.segmentAt(at) !== 0) return at;
      }
    }
    return null;
  }

  /** The run at `at` has a new last entry: if the next run follows it directly, they become one. */
  #join(at: number): void {
    const [run, next] = [this.#runs[at] as Run, this.#runs[at + 1]];
    if (next === undefined || next.first !== run.end) return;
    for (let index = next.first; index < next.end; index++) {
      const { segment, offset, length } = next.positionAt(index);
      run.set(index, segment, offset, length);
    }
    this.#runs = this.#runs.filter((other) => other !== next);
  }
}
