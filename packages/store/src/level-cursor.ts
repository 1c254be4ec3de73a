/** A cursor on an iterator of `classic-level`, which keeps a native copy of its last records even after it is closed. */
import { toStoreError } from './level-errors.js';
import { countNativeGarbage } from './native-garbage.js';
import type { StoreCursor, StoreRecord } from './store.js';

/** What the native copy takes for each record, beside its key and value. */
const ENTRY_BYTES = 96;
const NO_RECORDS: readonly StoreRecord[] = Object.freeze([]);

interface LevelIterator {
  nextv(size: number): Promise<[Uint8Array, Uint8Array][]>;
}

export class LevelCursor implements StoreCursor {
  readonly #iterator: LevelIterator;
  readonly #directory: string;
  readonly #release: () => void;
  /** The size of the native copy; 0 once the cursor is closed. */
  #copyBytes = 0;

  constructor(iterator: LevelIterator, directory: string, release: () => void) {
    this.#iterator = iterator;
    this.#directory = directory;
    this.#release = release;
  }

  next(maxRecords: number, done: (error: Error | null, records: readonly StoreRecord[]) => void): void {
    this.#iterator.nextv(maxRecords).then(
      (entries) => {
        const records = new Array<StoreRecord>(entries.length);
        if (entries.length > 0) this.#copyBytes = 0;
        for (let i = 0; i < entries.length; i++) {
          const [key, value] = entries[i] as [Uint8Array, Uint8Array];
          records[i] = { key, value };
          this.#copyBytes += ENTRY_BYTES + key.length + value.length;
        }
        done(null, records);
      },
      (error: unknown) => done(toStoreError(error, `read from ${this.#directory}`), NO_RECORDS),
    );
  }

  close(): void {
    this.#release();
    countNativeGarbage(this.#iterator, this.#copyBytes);
    this.#copyBytes = 0;
  }
}
