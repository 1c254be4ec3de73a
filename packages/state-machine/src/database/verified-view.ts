/**
 * A view of the store for a snapshot or a backup, whose cursors end only if they have returned exactly what was written.
 * It must be opened in the turn in which a flush ends. The values that a cursor returns are valid until its next read.
 */
import type { StoreCursor, StoreSnapshot } from '@understudy/store';
import { corruptionError } from '../store/finding.js';
import type { ContentCheck } from './content-check.js';
import type { StateDatabase } from './state-database.js';

/** Resolves when the corrupt record with this store key is worth another read. */
export type AwaitRepair = (key: Uint8Array) => Promise<void>;

/** `newCheck` makes the check for one cursor. */
export function verifiedView(
  { store }: StateDatabase,
  newCheck: () => ContentCheck,
  repaired: AwaitRepair,
): StoreSnapshot {
  // Versions never change, so the repaired one serves an older view too, and a long transfer need not start again.
  const substitute = async (key: Uint8Array): Promise<Uint8Array | undefined> => {
    await repaired(key);
    return store.readIntact(key);
  };
  const view = store.snapshotWith({ substitute, reusesMemory: true });
  const checked = (cursor: StoreCursor, check: ContentCheck): StoreCursor => ({
    next: (maxRecords, done) =>
      cursor.next(maxRecords, (error, records) => {
        for (const record of records) check.add(record);
        const detail = error === null && records.length === 0 ? check.fault() : null;
        if (detail === null) return done(error, records);
        store.report({ detail });
        done(corruptionError(detail), records);
      }),
    close: () => cursor.close(),
  });
  return { cursor: (range) => checked(view.cursor(range), newCheck()), close: () => view.close() };
}
