/**
 * Divides the intact entries of a damaged log into runs, in which each is chained to the one before. A run is not proven
 * by that: if a write is lost, the entries that it overwrote are back, with a valid chain. Pure.
 */
import { type Chain, sameChain } from '../records/chain.js';
import { indexOfKey } from '../records/keys.js';
import { type LogPoint, pointOf } from '../records/log-state.js';
import { chainBefore, readEntry } from '../records/record.js';

interface EntryRun {
  /** The chain that `first` follows. */
  readonly before: Chain;
  readonly first: LogPoint;
  last: LogPoint;
}

export class EntryRuns {
  readonly #runs: EntryRun[] = [];
  /** The highest index of any record. */
  highestIndex = 0;
  /** Whether a record beyond the end may continue the log. One of an earlier term cannot: its deletion was lost. */
  mayContinue = false;

  /** `end` is the last entry according to the state record. */
  constructor(private readonly end: LogPoint) {}

  /** Records must be given in order. */
  add(key: Uint8Array, bytes: Uint8Array): void {
    const index = indexOfKey(key);
    if (index === null) return;
    this.highestIndex = index;
    const read = readEntry(index, bytes);
    if (index > this.end.index) this.mayContinue ||= !read.ok || read.value.entry.term >= this.end.term;
    else if (read.ok) {
      const point = pointOf(read.value);
      const before = chainBefore(read.value);
      const run = this.#runs.at(-1);
      if (run !== undefined && sameChain(run.last.chain, before)) run.last = point;
      else this.#runs.push({ before, first: point, last: point });
    }
  }

  containing(index: number): Readonly<EntryRun> | undefined {
    return this.#runs.find(({ first, last }) => first.index <= index && index <= last.index);
  }

  /** The run that the state record proves, since both end in the same chain. */
  get proven(): Readonly<EntryRun> | undefined {
    return this.#runs.find(({ last }) => sameChain(last.chain, this.end.chain));
  }
}
