/**
 * The store of a state. LevelDB writes each value to its log, to a table, and again whenever it merges tables. So long
 * values are appended to value files, once, and the ordered store has pointers to them. A value is durable before its
 * pointer is written. Every batch is synced: a deleted pointer must not return after its file is gone.
 */
import { promisify } from 'node:util';
import {
  compareBytes,
  type Done,
  type Store,
  type StoreBatch,
  type StoreCursor,
  StoreError,
  type StoreRange,
  type StoreRecord,
  type StoreSnapshot,
  type StoreWrite,
} from '@understudy/store';
import { decodePointer, encodePointer } from './pointer.js';
import { batchesOf, closeStore, writeBatch } from './store-calls.js';
import { ValueCollector } from './value-collector.js';
import { ValueCursor } from './value-cursor.js';
import { fileName, type Run, type ValueFiles } from './value-files.js';

/** A shorter value is not worth a second read. */
const LONG_BYTES = 256;
const CLEARED_RECORDS = 1024;

export class ValueStore implements Store {
  /** Asked for each batch. While it is false, nothing is written that a release without value files could not read. */
  mayUseFiles: () => boolean = () => false;
  readonly collector: ValueCollector;
  // The number of running and waiting writes, and a promise that settles after the last of them and never rejects.
  #writes = 0;
  #lastWrite: Promise<void> = Promise.resolve();
  /** LevelDB would take further batches behind a torn one, and lose them at the next start. */
  #failure: Error | null = null;
  #closing: Promise<void> | null = null;

  constructor(
    private readonly ordered: Store,
    private readonly files: ValueFiles,
    /** The first byte of the keys whose values may go to files. None of those may look like a pointer. */
    private readonly prefix: number,
  ) {
    this.collector = new ValueCollector({
      ...{ ordered, files, prefix },
      mayUseFiles: () => this.mayUseFiles(),
      isLong: (record) => this.#isLong(record),
      written: () => this.#inTurn(() => this.#write([], () => Promise.resolve())),
      rewrite: (records, stored) => this.#rewrite(records, stored),
    });
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    const stored = this.ordered.getSync(key);
    const place = stored !== undefined && key[0] === this.prefix ? decodePointer(stored) : null;
    return place === null ? stored : this.files.readSync(place);
  }

  /** The name of the file that the pointer of this key leads to; undefined if it has none. */
  fileOf(key: Uint8Array): string | undefined {
    const stored = this.ordered.getSync(key);
    const place = stored && decodePointer(stored);
    return place ? fileName(place.file) : undefined;
  }

  batch(writes: readonly StoreWrite[], _options: { readonly sync: boolean }, done: Done): void {
    const runs: Run[] = [];
    const split = this.#split(writes, runs);
    const kept = runs.length === 0 && this.#writes === 0 ? split : split.map(copyOf);
    settle(
      this.#inTurn(() => this.#write(runs, () => writeBatch(this.ordered, kept, true))),
      done,
    );
  }

  startBatch(): StoreBatch {
    const runs: Run[] = [];
    const batch = this.ordered.startBatch();
    const storePointers = (): Promise<void> => promisify(batch.write).call(batch, { sync: true });
    return {
      add: (writes) => batch.add(this.#split(writes, runs)),
      write: (_options, done) =>
        settle(
          this.#inTurn(() => this.#write(runs, storePointers)),
          done,
        ),
    };
  }

  cursor(range: StoreRange): StoreCursor {
    return new ValueCursor(this.ordered.cursor(range), this.files, this.prefix, this.files.hold());
  }

  snapshot(): StoreSnapshot {
    const snapshot = this.ordered.snapshot();
    const release = this.files.hold();
    return {
      cursor: (range) => new ValueCursor(snapshot.cursor(range), this.files, this.prefix),
      close: () => {
        snapshot.close();
        release();
      },
    };
  }

  clear(range: StoreRange, done: Done): void {
    settle(this.#clear(range), done);
  }

  /** Of the ordered store. `collector` gives the space of the files back. */
  reclaim(range: StoreRange, done: Done): void {
    this.ordered.reclaim(range, done);
  }

  close(done: Done): void {
    this.#closing ??= this.#lastWrite.then(() => closeStore(this.ordered).finally(() => this.files.close()));
    settle(this.#closing, done);
  }

  #isLong({ key, value }: StoreRecord): boolean {
    return value.length >= LONG_BYTES && key[0] === this.prefix;
  }

  /** The writes for the ordered store. The values that they point to are added to `runs`. */
  #split(writes: readonly StoreWrite[], runs: Run[]): readonly StoreWrite[] {
    if (!this.mayUseFiles()) return writes;
    return writes.map((write) => {
      if (write.type === 'del' || !this.#isLong(write)) return write;
      return { type: 'put', key: write.key, value: encodePointer(this.files.append(write.value, runs)) };
    });
  }

  /** Writes the records again, but not those that have changed since they were read as `stored`. */
  #rewrite(records: readonly StoreRecord[], stored: readonly StoreRecord[]): Promise<void> {
    return this.#inTurn(async () => {
      const unchanged = records.filter(({ key }, position) => {
        const now = this.ordered.getSync(key);
        return now !== undefined && compareBytes(now, (stored[position] as StoreRecord).value) === 0;
      });
      const runs: Run[] = [];
      const puts = unchanged.map(({ key, value }) => ({ type: 'put' as const, key, value }));
      const split = this.#split(puts, runs);
      await this.#write(runs, () => writeBatch(this.ordered, split, true));
    });
  }

  #write(runs: readonly Run[], storePointers: () => Promise<void>): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    return this.files.write(runs, () =>
      storePointers().catch((error: Error) => {
        this.#failure = error;
        throw error;
      }),
    );
  }

  async #clear(range: StoreRange): Promise<void> {
    for await (const records of batchesOf(this.ordered.cursor(range), CLEARED_RECORDS)) {
      const deletions = records.map(({ key }) => ({ type: 'del' as const, key }));
      await writeBatch(this, deletions, true);
    }
  }

  /** Begins `write` at once if no other runs, else after them. */
  #inTurn(write: () => Promise<void>): Promise<void> {
    if (this.#closing !== null) {
      return Promise.reject(new StoreError('closed', `batch on the closed store ${this.files.folder}`));
    }
    const written = this.#writes === 0 ? write() : this.#lastWrite.then(write);
    const over = (): void => {
      this.#writes -= 1;
    };
    this.#writes += 1;
    this.#lastWrite = written.then(over, over);
    return written;
  }
}

function copyOf(write: StoreWrite): StoreWrite {
  const key = Buffer.from(write.key);
  return write.type === 'del' ? { type: 'del', key } : { type: 'put', key, value: Buffer.from(write.value) };
}

function settle(work: Promise<void>, done: Done): void {
  work.then(() => done(null), done);
}
