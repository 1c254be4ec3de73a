/** Reads older entries from the store, and checks each record and its link to the previous one. */
import { type Entry, entrySize } from '@understudy/raft-core';
import type { StoreCursor } from '@understudy/store';
import { readIntactEntry } from '../checks/scan.js';
import type { LogStore } from '../contracts/log-store.js';
import { chainAfterSnapshot, RollingChain } from '../records/chain.js';
import type { Damage } from '../records/damage.js';
import { entryKey, indexOfKey } from '../records/keys.js';
import { type LogPoint, pointOf } from '../records/log-state.js';
import { chainBefore, describeFault, type RecordFault, readEntry } from '../records/record.js';

const STEP_RECORDS = 256;

export type ReadOutcome =
  | { readonly kind: 'read'; readonly entries: readonly Entry[] }
  | { readonly kind: 'damaged'; readonly damage: Damage }
  | { readonly kind: 'failed'; readonly error: Error };

/** The point of one durable entry. */
export function readPoint(store: LogStore, index: number): LogPoint | Damage {
  const bytes = store.getSync(entryKey(index));
  if (bytes === undefined) return { what: 'missing', where: 'entry', index, detail: 'the record is gone' };
  const read = readEntry(index, bytes);
  if (!read.ok) return unreadable(index, read.reason);
  return pointOf(read.value);
}

/**
 * The point of a committed entry, whose record may be damaged: the next record has its chain too. If that is damaged as
 * well, any chain will do, since no intact record follows from it.
 */
export function committedPoint(store: LogStore, index: number, term: number): LogPoint {
  const own = readIntactEntry(store, index);
  if (own !== null) return pointOf(own);
  const next = readIntactEntry(store, index + 1);
  return { index, term, chain: next === null ? chainAfterSnapshot(index, term) : chainBefore(next) };
}

/** Entries of [lo, hi), at least one, up to about `maxBytes`. */
export function readEntries(
  store: LogStore,
  range: { readonly lo: number; readonly hi: number; readonly maxBytes: number },
  done: (outcome: ReadOutcome) => void,
): void {
  const cursor = store.cursor({ gte: entryKey(range.lo), lt: entryKey(range.hi) });
  new EntryReader(cursor, range, done).step();
}

class EntryReader {
  readonly #cursor: StoreCursor;
  readonly #hi: number;
  readonly #maxBytes: number;
  readonly #done: (outcome: ReadOutcome) => void;
  readonly #entries: Entry[] = [];
  readonly #chain = new RollingChain({ hi: 0, lo: 0 });
  #next: number;
  #bytes = 0;

  constructor(
    cursor: StoreCursor,
    range: { readonly lo: number; readonly hi: number; readonly maxBytes: number },
    done: (outcome: ReadOutcome) => void,
  ) {
    this.#cursor = cursor;
    this.#next = range.lo;
    this.#hi = range.hi;
    this.#maxBytes = range.maxBytes;
    this.#done = done;
  }

  step(): void {
    this.#cursor.next(Math.min(STEP_RECORDS, this.#hi - this.#next), (error, records) => {
      if (error !== null) {
        this.#finish({ kind: 'failed', error });
        return;
      }
      for (const { key, value } of records) {
        const damage = this.#accept(indexOfKey(key), value);
        if (damage !== null) {
          this.#finish({ kind: 'damaged', damage });
          return;
        }
        if (this.#bytes >= this.#maxBytes) break;
      }
      if (this.#bytes >= this.#maxBytes || this.#next >= this.#hi) {
        this.#finish({ kind: 'read', entries: this.#entries });
      } else if (records.length === 0) {
        this.#finish({ kind: 'damaged', damage: this.#missing() });
      } else {
        this.step();
      }
    });
  }

  #accept(index: number | null, bytes: Uint8Array): Damage | null {
    if (index !== this.#next) return this.#missing();
    const read = readEntry(index, bytes);
    if (!read.ok) return unreadable(index, read.reason);
    const { entry, dataCrc, chainHi, chainLo } = read.value;
    if (this.#entries.length > 0) {
      this.#chain.extend(entry.type, entry.data.length, index, entry.term, dataCrc);
      if (this.#chain.hi !== chainHi || this.#chain.lo !== chainLo) {
        return { what: 'broken-chain', where: 'entry', index, detail: `term ${entry.term} does not follow` };
      }
    } else {
      this.#chain.moveTo(chainHi, chainLo);
    }
    this.#entries.push(entry);
    this.#bytes += entrySize(entry);
    this.#next += 1;
    return null;
  }

  #missing(): Damage {
    return { what: 'missing', where: 'entry', index: this.#next, detail: 'the record is gone' };
  }

  #finish(outcome: ReadOutcome): void {
    this.#cursor.close();
    this.#done(outcome);
  }
}

function unreadable(index: number, reason: RecordFault): Damage {
  return { what: 'unreadable', where: 'entry', index, detail: `the record ${describeFault(reason)}` };
}
