/** Writes a new state database from records in any order, and verifies it by opening it. */

import { LADDER_PREFIX } from '@understudy/cluster/internal/tables';
import type { StoreRecord, StoreWrite } from '@understudy/store';
import { openStateDatabase, openStateStore, VALUE_FILES_SINCE } from '../database/state-database.js';
import type { StateDirectory } from '../database/state-directory.js';
import { closeStore, writeBatch } from '../store/store-calls.js';
import type { ValueStore } from '../store/value-store.js';
import { LadderTable } from '../tables/ladder-table.js';

const BATCH_BYTES = 2 * 1024 * 1024;
const BATCH_RECORDS = 4096;
const NO_EVENTS = { onWork: (): void => undefined, onFailure: (): void => undefined };

/**
 * Resolves with the path of the durable, closed database. Rejects with StateDamageError if the records do not match the
 * applied record among them. A failure leaves no files. Value files are used from the row with the cluster version on.
 */
export async function writeDatabase(directory: StateDirectory, records: AsyncIterable<StoreRecord>): Promise<string> {
  const path = directory.newDirectory();
  try {
    const store = await openStateStore(directory.disk, path);
    await fill(store, records).finally(() => closeStore(store));
    await closeStore((await openStateDatabase(path, {}, NO_EVENTS, directory.disk)).store);
    return path;
  } catch (error) {
    await directory.remove(path);
    throw error;
  }
}

async function fill(store: ValueStore, records: AsyncIterable<StoreRecord>): Promise<void> {
  const ladder = new LadderTable();
  store.mayUseFiles = () => ladder.version >= VALUE_FILES_SINCE;
  const batch: StoreWrite[] = [];
  let bytes = 0;
  for await (const { key, value } of records) {
    if (key[0] === LADDER_PREFIX) ladder.load({ key, value });
    batch.push({ type: 'put', key, value });
    bytes += value.length;
    if (bytes < BATCH_BYTES && batch.length < BATCH_RECORDS) continue;
    await writeBatch(store, batch.splice(0), true);
    bytes = 0;
  }
  await writeBatch(store, batch, true);
}
