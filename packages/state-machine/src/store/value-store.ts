/**
 * The store of a state. LevelDB writes each value to its log, to a table, and again whenever it merges tables. So long
 * values are appended to value files, once, and the ordered store has pointers to them. A value is durable before its
 * pointer is written. Every batch is synced: a deleted pointer must not return after its file is gone.
 *
 * After `verifyReads`, every record with the prefix passes `#verify` on its way out, and a corrupt one is reported.
 */
import { promisify } from 'node:util';
import { isDamagedRecord, verifyRecord } from '@understudy/mvcc';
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
import { reusedMemory } from '@understudy/store/internal';
import { corruptionError, type Finding } from './finding.js';
import { decodePointer, encodePointer, type Place, placeOf } from './pointer.js';
import { ReplaceableStore } from './replaceable-store.js';
import { batchesOf, closeStore, writeBatch } from './store-calls.js';
import { ValueCollector } from './value-collector.js';
import { SNAPSHOT_STEP_BYTES, ValueCursor } from './value-cursor.js';
import { fileName, type Run, type ValueFiles } from './value-files.js';

/** A shorter value is not worth a second read. */
const LONG_BYTES = 256;
const RECORDS_A_STEP = 1024;

/** Gives a good copy of the corrupt record with this key, if it can. */
type Substitute = (key: Uint8Array) => Promise<Uint8Array | undefined>;

export class ValueStore implements Store {
  /** Asked for each batch. While it is false, nothing is written that a release without value files could not read. */
  mayUseFiles: () => boolean = () => false;
  readonly collector: ValueCollector;
  readonly ordered: ReplaceableStore;
  // The number of running and waiting writes, and a promise that settles after the last of them and never rejects.
  #writes = 0;
  #lastWrite: Promise<void> = Promise.resolve();
  /** LevelDB would take further batches behind a torn one, and lose them at the next start. */
  #failure: Error | null = null;
  #closing: Promise<void> | null = null;

  constructor(
    ordered: Store,
    readonly files: ValueFiles,
    /** The first byte of the keys whose values may go to files. None of those may look like a pointer. */
    private readonly prefix: number,
  ) {
    this.ordered = new ReplaceableStore(ordered);
    this.collector = new ValueCollector({
      ordered: this.ordered,
      files,
      prefix,
      mayUseFiles: () => this.mayUseFiles(),
      isLong: (record) => this.#isLong(record),
      written: () =>
        this.#inTurn(() => this.#write([], () => Promise.resolve())).then(() => this.ordered.assertComplete()),
      rewrite: (records, stored) => this.#rewrite(records, stored),
    });
  }

  /** To be called once the state is open: the opening checks the records that it reads itself. */
  verifyReads(onFinding: (finding: Finding) => void): void {
    this.ordered.onFinding = onFinding;
  }

  report(finding: Finding): void {
    this.ordered.onFinding?.(finding);
  }

  /** Throws a `corruptionError`. */
  getSync(key: Uint8Array): Uint8Array | undefined {
    const stored = this.ordered.getSync(key);
    if (stored === undefined) return undefined;
    const record = this.resolve({ key, value: stored });
    const fault = this.#verify(record);
    if (fault !== null) throw corruptionError(fault);
    return record.value;
  }

  /** Undefined if the record is missing or corrupt. A value file is read without blocking. */
  async readIntact(key: Uint8Array): Promise<Uint8Array | undefined> {
    const stored = this.#storedIfReadable(key);
    if (stored === undefined) return undefined;
    const place = this.#placeOf({ key, value: stored });
    const value = place === null ? stored : await this.files.read(place);
    return this.#verify({ key, value }) === null ? value : undefined;
  }

  /** Like `readIntact`, but blocking, which takes a fraction of the processor time. */
  readIntactSync(key: Uint8Array): Uint8Array | undefined {
    const stored = this.#storedIfReadable(key);
    const record = stored && this.resolve({ key, value: stored });
    return record && this.#verify(record) === null ? record.value : undefined;
  }

  /** The records of a range, without the corrupt ones. */
  async *intactRecords(range: StoreRange): AsyncGenerator<readonly StoreRecord[]> {
    for await (const records of batchesOf(this.#cursor(range, asRead), RECORDS_A_STEP)) {
      yield records.filter((record) => this.#verify(record) === null);
    }
  }

  /** All records as the ordered store has them, not verified. `resolve` reads their values while it is open. */
  unresolvedCursor(): StoreCursor {
    const cursor = this.ordered.cursor({});
    const release = this.files.hold();
    return {
      next: (maxRecords, done) => cursor.next(maxRecords, done),
      close: () => {
        cursor.close();
        release();
      },
    };
  }

  /** The record with its value in the place of a pointer, not verified. */
  resolve(stored: StoreRecord): StoreRecord {
    const place = this.#placeOf(stored);
    return place === null ? stored : { key: stored.key, value: this.files.readSync(place) };
  }

  /** Writes the records that `choose` returns once all earlier writes are over, and resolves with them. They are borrowed. */
  async putInTurn(choose: () => readonly StoreRecord[]): Promise<readonly StoreRecord[]> {
    let records: readonly StoreRecord[] = [];
    await this.#inTurn(async () => {
      records = choose();
      if (records.length === 0) return;
      const runs: Run[] = [];
      const split = this.#split(records.map(putOf), runs);
      await this.#write(runs, () => writeBatch(this.ordered, split, true));
    });
    return records;
  }

  /** See `ReplaceableStore`. No batch may be under construction. */
  beginReplacement(empty: Store): Promise<void> {
    return this.#inTurn(async () => {
      this.ordered.beginReplacement(empty);
      if (isDamagedRecord(this.#failure)) this.#failure = null;
    });
  }

  /**
   * During a replacement, copies to the new store the pointers and short records of the keys that `choose` returns once
   * all earlier writes are over. Resolves with the keys that have neither.
   */
  async carryOver(choose: () => readonly Uint8Array[]): Promise<readonly Uint8Array[]> {
    const lost: Uint8Array[] = [];
    await this.#inTurn(async () => {
      const puts: StoreWrite[] = [];
      for (const key of choose()) {
        const value = this.#storedIfReadable(key);
        const stored = value && { key, value };
        if (stored && (this.#placeOf(stored) !== null || this.#verify(stored) === null)) puts.push(putOf(stored));
        else lost.push(key);
      }
      await this.#write([], () => writeBatch(this.ordered, puts, true));
    });
    return lost;
  }

  moveFilesTo(folder: string): Promise<void> {
    return this.#inTurn(() => this.files.moveTo(folder));
  }

  /** The name of the file that the pointer of this key leads to; undefined if it has none. */
  fileOf(key: Uint8Array): string | undefined {
    const stored = this.ordered.getSync(key);
    const place = stored && decodePointer(stored);
    return place ? fileName(place.file) : undefined;
  }

  batch(writes: readonly StoreWrite[], _options: { readonly sync: boolean }, done: Done): void {
    settle(this.writeBorrowed(writes.map(copyOf)), done);
  }

  /** Like `batch`, without a copy: the keys and values must not change until this settles. */
  writeBorrowed(writes: readonly StoreWrite[]): Promise<void> {
    const runs: Run[] = [];
    const split = this.#split(writes, runs);
    return this.#inTurn(() => this.#write(runs, () => writeBatch(this.ordered, split, true)));
  }

  startBatch(): StoreBatch {
    const { add, write } = this.startBorrowedBatch();
    return { add: (writes) => add(writes.map(copyOf)), write };
  }

  /** Like `startBatch`, without a copy: the values must not change until the batch is written. */
  startBorrowedBatch(): StoreBatch {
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
    return this.#cursor(range, this.ordered.onFinding === null ? asRead : (records) => this.#verifyAll(records));
  }

  snapshot(): StoreSnapshot {
    return this.snapshotWith({});
  }

  /**
   * A snapshot whose cursors ask `substitute` before they fail at a corrupt record. With `reusesMemory`, the values that a
   * cursor returns are valid only until its next read.
   */
  snapshotWith({ substitute, reusesMemory }: { substitute?: Substitute; reusesMemory?: boolean }): StoreSnapshot {
    const verify = (records: readonly StoreRecord[]) => this.#verifyAll(records, substitute);
    const snapshot = this.ordered.snapshot();
    const release = this.files.hold();
    return {
      cursor: (range) =>
        new ValueCursor(snapshot.cursor(range), this.files, this.prefix, verify, {
          stepBytes: SNAPSHOT_STEP_BYTES,
          allocate: reusesMemory ? reusedMemory() : undefined,
        }),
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

  /** Describes and reports the fault of a record; null if it has none. */
  #verify({ key, value }: StoreRecord): string | null {
    if (this.ordered.onFinding === null || key[0] !== this.prefix) return null;
    const damage = verifyRecord(key, value);
    if (damage === null) return null;
    this.report({ key, detail: damage.message });
    return `a record in the database is not what was written: ${damage.message}`;
  }

  async #verifyAll(records: readonly StoreRecord[], substitute?: Substitute): Promise<readonly StoreRecord[]> {
    const faults = records.map((record) => this.#verify(record));
    if (faults.every((fault) => fault === null)) return records;
    const verified: StoreRecord[] = [];
    for (const [position, { key, value }] of records.entries()) {
      const fault = faults[position] ?? null;
      const intact = fault === null ? value : await substitute?.(key);
      if (intact === undefined) throw corruptionError(fault as string);
      verified.push({ key, value: intact });
    }
    return verified;
  }

  #cursor(range: StoreRange, verify: typeof asRead): StoreCursor {
    return new ValueCursor(this.ordered.cursor(range), this.files, this.prefix, verify, { onClose: this.files.hold() });
  }

  #storedIfReadable(key: Uint8Array): Uint8Array | undefined {
    try {
      return this.ordered.getSync(key);
    } catch (error) {
      if (isDamagedRecord(error)) return undefined;
      throw error;
    }
  }

  #placeOf(record: StoreRecord): Place | null {
    return placeOf(record, this.prefix);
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

  /** Writes the records again, but not those that are corrupt, or have changed since they were read as `stored`. */
  async #rewrite(records: readonly StoreRecord[], stored: readonly StoreRecord[]): Promise<void> {
    await this.putInTurn(() => {
      // The former store still has the records that were deleted since.
      this.ordered.assertComplete();
      return records.filter((record, position) => {
        const now = this.ordered.getSync(record.key);
        const isUnchanged = now !== undefined && compareBytes(now, (stored[position] as StoreRecord).value) === 0;
        return isUnchanged && this.#verify(record) === null;
      });
    });
  }

  #write(runs: readonly Run[], storePointers: () => Promise<void>): Promise<void> {
    if (this.#failure !== null) {
      this.files.abandon(runs);
      return Promise.reject(this.#failure);
    }
    return this.files.write(runs, () =>
      storePointers().catch((error: Error) => {
        this.#failure = error;
        throw error;
      }),
    );
  }

  async #clear(range: StoreRange): Promise<void> {
    for await (const records of batchesOf(this.ordered.cursor(range), RECORDS_A_STEP)) {
      const deletions = records.map(({ key }) => ({ type: 'del' as const, key }));
      await this.writeBorrowed(deletions);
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

function asRead(records: readonly StoreRecord[]): Promise<readonly StoreRecord[]> {
  return Promise.resolve(records);
}

function putOf({ key, value }: StoreRecord): StoreWrite {
  return { type: 'put', key, value };
}

function copyOf(write: StoreWrite): StoreWrite {
  const key = Buffer.from(write.key);
  return write.type === 'del' ? { type: 'del', key } : { type: 'put', key, value: Buffer.from(write.value) };
}

function settle(work: Promise<void>, done: Done): void {
  work.then(() => done(null), done);
}
