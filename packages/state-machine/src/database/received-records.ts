/**
 * The records of a snapshot that a peer sends. They are written to a store, in batches of up to two megabytes, and read from
 * here meanwhile, so that nothing is read back from the disk. Each batch is synced: the operating system would write more
 * unsynced data at once, and delay every other sync on that disk.
 */
import { compareBytes, type StoreCursor, type StoreRecord } from '@understudy/store';
import type { ValueStore } from '../store/value-store.js';
import { type ReceivedRecord, RecordDecoder, SnapshotStreamError } from './snapshot-stream.js';

const BATCH_BYTES = 2 * 1024 * 1024;
/** Handing more of them to the store would take a turn of the event loop too long. */
const BATCH_RECORDS = 4096;
const NO_RECORDS: readonly StoreRecord[] = [];

/** Turns chunks into records. `end` throws if the stream is incomplete, and may be called more than once. */
export type SnapshotDecoder = Pick<RecordDecoder, 'push' | 'end'>;

export class ReceivedRecords implements StoreCursor {
  readonly #chunks: AsyncIterator<Uint8Array>;
  readonly #decoder: SnapshotDecoder;
  #lastKey: Uint8Array | undefined;
  // What `skipTo` has received beyond its prefix.
  #unwritten: ReceivedRecord[] = [];
  // The last batch, and how many of its records were read.
  #batch: readonly ReceivedRecord[] = [];
  #read = 0;
  // The write of the last batch; those before it are durable.
  #written: Promise<void> = Promise.resolve();

  constructor(
    private readonly store: Pick<ValueStore, 'writeBorrowed'>,
    chunks: AsyncIterable<Uint8Array>,
    decoder: SnapshotDecoder = new RecordDecoder(),
  ) {
    this.#decoder = decoder;
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /**
   * Passes over the records whose first byte is lower. The store has them when this resolves, and none of the others:
   * those records say whether it may use value files.
   */
  async skipTo(prefix: number): Promise<void> {
    while (this.#unwritten.length === 0) {
      const batch = await this.#receive();
      if (batch.length === 0) return;
      const lower = batch.filter(({ key }) => (key[0] ?? 0) < prefix);
      await this.store.writeBorrowed(lower);
      this.#unwritten = batch.slice(lower.length);
    }
  }

  /** All records are durable when there are no more. */
  next(maxRecords: number, done: (error: Error | null, records: readonly StoreRecord[]) => void): void {
    this.#take(maxRecords).then(
      (records) => done(null, records),
      (error: Error) => done(error, NO_RECORDS),
    );
  }

  /** Ends the stream if it has not ended. */
  close(): void {
    this.#chunks.return?.().catch(() => {});
  }

  async #take(maxRecords: number): Promise<readonly StoreRecord[]> {
    if (this.#read === this.#batch.length && !(await this.#nextBatch())) return NO_RECORDS;
    const from = this.#read;
    this.#read = Math.min(from + maxRecords, this.#batch.length);
    return this.#batch.slice(from, this.#read);
  }

  /** Starts to write the next records. False if there are none: all are durable then. */
  async #nextBatch(): Promise<boolean> {
    const batch = this.#unwritten.length > 0 ? this.#unwritten.splice(0) : await this.#receive();
    await this.#written;
    if (batch.length === 0) return false;
    this.#written = this.store.writeBorrowed(batch);
    // Callers that need the result wait for it, perhaps later.
    this.#written.catch(() => {});
    this.#batch = batch;
    this.#read = 0;
    return true;
  }

  async #receive(): Promise<readonly ReceivedRecord[]> {
    const batch: ReceivedRecord[] = [];
    for (let bytes = 0; batch.length === 0 || (bytes < BATCH_BYTES && batch.length < BATCH_RECORDS);) {
      const { done, value: chunk } = await this.#chunks.next();
      if (done === true) {
        this.#decoder.end();
        break;
      }
      bytes += chunk.length;
      for (const record of this.#decoder.push(chunk)) {
        if (this.#lastKey !== undefined && compareBytes(this.#lastKey, record.key) >= 0) throw outOfOrder(record.key);
        this.#lastKey = record.key;
        batch.push(record);
      }
    }
    return batch;
  }
}

function outOfOrder(key: Uint8Array): SnapshotStreamError {
  return new SnapshotStreamError(`snapshot has record ${Buffer.from(key).toString('hex')} out of order`);
}
