/** Promise versions of the store's methods, for code that is not on the apply path. */

import { promisify } from 'node:util';
import type { LogFile, Store, StoreCursor, StoreRange, StoreRecord, StoreWrite } from '@understudy/store';
import type { Place } from './pointer.js';

export function writeBatch(store: Store, writes: readonly StoreWrite[], sync: boolean): Promise<void> {
  return promisify(store.batch).call(store, writes, { sync });
}

/** Resolves in the next turn of the event loop. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** `promisify` would build a new function for each call. */
export function nextRecords(cursor: StoreCursor, maxRecords: number): Promise<readonly StoreRecord[]> {
  return new Promise((resolve, reject) =>
    cursor.next(maxRecords, (error, records) => (error ? reject(error) : resolve(records))),
  );
}

export function readAt(file: LogFile, { at, length }: Place, memory?: Uint8Array): Promise<Uint8Array | null> {
  return new Promise((resolve, reject) =>
    file.read(at, length, (error, bytes) => (error ? reject(error) : resolve(bytes)), memory),
  );
}

/** All records of a range, a bounded number at a time; closes the cursor. */
export async function* batchesOf(cursor: StoreCursor, maxRecords: number): AsyncGenerator<readonly StoreRecord[]> {
  try {
    for (;;) {
      const records = await nextRecords(cursor, maxRecords);
      if (records.length === 0) return;
      yield records;
    }
  } finally {
    cursor.close();
  }
}

export function reclaimSpace(store: Store, range: StoreRange): Promise<void> {
  return promisify(store.reclaim).call(store, range);
}

export function closeStore(store: Store): Promise<void> {
  return promisify(store.close).call(store);
}

/** LevelDB turns its log into a table before it rewrites a range, and this range has no records. */
export function emptyStoreLog(store: Store): Promise<void> {
  return reclaimSpace(store, { gte: Uint8Array.of(0xff) });
}
