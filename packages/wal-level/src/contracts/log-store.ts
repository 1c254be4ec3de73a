/**
 * The part of a store that the log needs. Every `Store` has it, and `SegmentStore`, which keeps the records in files of
 * the log's own. The log writes one batch at a time, and clears and reads ranges of entries only.
 */
import type { Done, Store, StoreRange, StoreRecord, StoreWrite } from '@understudy/store';

export type LogStore = Pick<Store, 'getSync' | 'batch' | 'cursor' | 'clear' | 'close'> & {
  /** The next synced batch makes a `clear` durable. LevelDB does not promise that. */
  readonly clearsWithNextBatch?: boolean;
};

/** Puts a record that consists of `header` and `data`. The data is neither copied nor read: it must never change. */
export interface SplitPut {
  readonly type: 'split';
  readonly key: Uint8Array;
  readonly header: Uint8Array;
  readonly data: Uint8Array;
  readonly dataCrc: number;
}

export type LogWrite = StoreWrite | SplitPut;

/** A store that writes the data of an entry from where it is. */
export interface SplitPutStore {
  readonly acceptsSplitPuts: true;
  batch(writes: readonly LogWrite[], options: { readonly sync: boolean }, done: Done): void;
}

const STEP_RECORDS = 512;

/**
 * Reads a range in steps, and passes each to `visit`, which calls `next` when it is ready for more. The first error ends
 * it. Throws if the store is closed.
 */
export function visitRange(
  store: LogStore,
  range: StoreRange,
  visit: (records: readonly StoreRecord[], next: (error: Error | null) => void) => void,
  done: (error: Error | null) => void,
): void {
  const cursor = store.cursor(range);
  const end = (error: Error | null): void => {
    cursor.close();
    done(error);
  };
  const step = (): void =>
    cursor.next(STEP_RECORDS, (error, records) => {
      if (error !== null || records.length === 0) end(error);
      else visit(records, (failure) => (failure === null ? step() : end(failure)));
    });
  step();
}

/** Deletes a range so that no power cut after the next synced batch brings a record of it back. Not atomic. */
export function clearDurably(store: LogStore, range: StoreRange, done: (error: Error | null) => void): void {
  if (store.clearsWithNextBatch === true) {
    store.clear(range, done);
    return;
  }
  const deletions = (records: readonly StoreRecord[]) => records.map(({ key }) => ({ type: 'del' as const, key }));
  visitRange(store, range, (records, next) => store.batch(deletions(records), { sync: true }, next), done);
}
