/**
 * Reads entries in index order, in pieces of a segment, since entries that follow each other mostly are next to each
 * other. Entries that are deleted meanwhile are left out.
 */
import type { StoreCursor, StoreRecord } from '@understudy/store';
import { entryKey } from '../records/keys.js';
import type { EntryPosition, EntryPositions } from './entry-positions.js';
import type { SegmentDevice } from './segment-device.js';

/** Larger entries are read alone. */
const READ_BYTES = 256 * 1024;

export interface EntryCursorDeps {
  readonly entries: EntryPositions;
  readonly device: SegmentDevice;
  readonly defer: (task: () => void) => void;
}

type Read = (error: Error | null, records: readonly StoreRecord[]) => void;

export class EntryCursor implements StoreCursor {
  readonly #deps: EntryCursorDeps;
  readonly #reverse: boolean;
  // What is left of the range.
  #from: number;
  #to: number;

  constructor(deps: EntryCursorDeps, range: { readonly from: number; readonly to: number; readonly reverse: boolean }) {
    this.#deps = deps;
    this.#from = range.from;
    this.#to = range.to;
    this.#reverse = range.reverse;
  }

  next(maxRecords: number, done: Read): void {
    const { entries, defer, device } = this.#deps;
    const first = this.#reverse ? entries.last(this.#from, this.#to) : entries.next(this.#from, this.#to);
    if (first === null) {
      defer(() => done(null, []));
      return;
    }
    const start = entries.get(first) as EntryPosition;
    const found = [start];
    let end = start.offset + start.length;
    if (this.#reverse) this.#to = first;
    else {
      for (let index = first + 1; index < this.#to && found.length < maxRecords; index++) {
        const position = entries.get(index);
        if (position === null || position.segment !== start.segment || position.offset < end) break;
        if (position.offset + position.length - start.offset > READ_BYTES) break;
        found.push(position);
        end = position.offset + position.length;
      }
      this.#from = first + found.length;
    }
    device.read(start.segment, start.offset, end - start.offset, (error, bytes) => {
      if (bytes === null) {
        done(error, []);
        return;
      }
      const records = found.map(({ offset, length }, i) => {
        const at = offset - start.offset;
        return { key: entryKey(first + i), value: bytes.subarray(at, at + length) };
      });
      done(null, records);
    });
  }

  close(): void {}
}
