/**
 * An open state database: the key-value state, the tables of members, of the ladder and of standbys, and the applied
 * record. Opening a damaged database throws an error that describes the damage; nothing is repaired.
 */
import { promisify } from 'node:util';
import { MemberTable, StandbyTable, TABLE_KEYS, tableOf } from '@understudy/cluster/internal/tables';
import { Mvcc, type MvccDeps, type MvccOptions, type SavedIndex } from '@understudy/mvcc';
import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import { type Disk, type Store, type StoreRecord, systemDisk } from '@understudy/store';
import { closeStore, nextRecords } from '../store/store-calls.js';
import { ValueFiles } from '../store/value-files.js';
import { ValueStore } from '../store/value-store.js';
import { LadderTable } from '../tables/ladder-table.js';
import { EMPTY_TABLE_SUM, RunningTableSum } from '../tables/table-sum.js';
import { APPLIED_KEY, type AppliedRecord, decodeAppliedRecord } from './applied-record.js';

/** The first byte of every key of the key-value state. */
export const MVCC_PREFIX = 0x10;
const ROWS_A_READ = 256;
/** The version of the cluster from which on long values are in files of their own. */
export const VALUE_FILES_SINCE = 4;

export class StateDamageError extends Error {
  override readonly name = 'StateDamageError';
}

export interface StateDatabase {
  readonly store: ValueStore;
  readonly mvcc: Mvcc;
  readonly members: MemberTable;
  readonly ladder: LadderTable;
  readonly standbys: StandbyTable;
  /** Over the rows of the three tables above. */
  readonly tablesSum: RunningTableSum;
  /** Index 0 for a new database. */
  readonly durable: SnapshotMeta;
}

/** Small, since mvcc has a cache of values: LevelDB's cache of blocks would contain most of them a second time. */
const BLOCK_CACHE_BYTES = 4 * 1024 * 1024;
/**
 * Each new table spans from the applied record to the newest version, so LevelDB rewrites all of its first level, some
 * 10 MB, after every fourth. A larger buffer makes that rarer; a start reads up to this much of LevelDB's log.
 */
const WRITE_BUFFER_BYTES = 8 * 1024 * 1024;

/** Callbacks of the state. They may be called within any of its methods. */
export interface StateEvents {
  /** There is background work, and there was none before. */
  readonly onWork: () => void;
  /** History could not be read: the member must stop. */
  readonly onFailure: (error: Error) => void;
  /** A read has found a damaged record. The process may end as soon as this returns. */
  readonly onDamagedRecord?: () => void;
  /** Set if the host repairs records, and calls `verifyReads` of the store: see `MvccDeps`. */
  readonly onCorruption?: MvccDeps['onCorruption'];
}

/** With a saved index, the records that it has are not checked yet: see `unread` of `Mvcc`. */
export async function openStateDatabase(
  directory: string,
  options: MvccOptions,
  events: StateEvents,
  disk: Disk = systemDisk,
  savedIndex?: SavedIndex,
): Promise<StateDatabase> {
  const store = await openStateStore(disk, directory);
  try {
    return await loadStateDatabase(store, directory, options, events, { savedIndex });
  } catch (error) {
    await closeStore(store);
    throw error;
  }
}

/** `sources`: what the key-value state need not read from the store. */
export async function loadStateDatabase(
  store: ValueStore,
  directory: string,
  options: MvccOptions,
  events: StateEvents,
  sources: Pick<MvccDeps, 'records' | 'savedIndex'> = {},
): Promise<StateDatabase> {
  const applied = readApplied(store, directory);
  const tablesSum = await checkTables(store, applied, directory);
  const tables = { members: new MemberTable(), ladder: new LadderTable(), standbys: new StandbyTable() };
  await eachRow(store, (row) => tables[tableOf(row.key)].load(row));
  const { members, ladder, standbys } = tables;
  store.mayUseFiles = () => ladder.version >= VALUE_FILES_SINCE;
  const deps = { store, prefix: MVCC_PREFIX, expectedSum: applied?.recordsSum ?? null, ...sources, ...events };
  const mvcc = await openMvcc(deps, directory, options);
  const { index, term, confState } = applied ?? { index: 0, term: 0, confState: EMPTY_CONF_STATE };
  return { store, mvcc, members, ladder, standbys, tablesSum, durable: { index, term, confState } };
}

export async function openStateStore(disk: Disk, directory: string): Promise<ValueStore> {
  const ordered = await openOrderedStore(disk, directory);
  try {
    return new ValueStore(ordered, await ValueFiles.open(disk, directory), MVCC_PREFIX);
  } catch (error) {
    await closeStore(ordered);
    throw error;
  }
}

export async function openOrderedStore(disk: Disk, directory: string): Promise<Store> {
  try {
    return await disk.openStore(directory, { cacheBytes: BLOCK_CACHE_BYTES, writeBufferBytes: WRITE_BUFFER_BYTES });
  } catch (error) {
    const { code, message } = error as { code?: string; message: string };
    throw code === 'corrupted' ? new StateDamageError(message, { cause: error }) : error;
  }
}

/** Called before any row is decoded, so that a damaged row is not taken for one of another version. */
async function checkTables(store: Store, applied: AppliedRecord | null, directory: string): Promise<RunningTableSum> {
  const found = new RunningTableSum();
  await eachRow(store, (row) => found.add(row));
  const expected = applied?.tablesSum ?? EMPTY_TABLE_SUM;
  const { rows, sum } = found.value();
  if (rows === expected.rows && sum === expected.sum) return found;
  const detail = `${rows} rows with sum ${sum}; ${expected.rows} with sum ${expected.sum} were written`;
  throw new StateDamageError(`the tables in ${directory} are damaged: ${detail}`);
}

function readApplied(store: Store, directory: string): AppliedRecord | null {
  const bytes = store.getSync(APPLIED_KEY);
  if (bytes === undefined) return null;
  const record = decodeAppliedRecord(bytes);
  if (record === null) throw new StateDamageError(`the applied record of ${directory} is damaged`);
  return record;
}

async function eachRow(store: Store, take: (row: StoreRecord) => void): Promise<void> {
  const cursor = store.cursor(TABLE_KEYS);
  try {
    for (;;) {
      const rows = await nextRecords(cursor, ROWS_A_READ);
      if (rows.length === 0) return;
      for (const row of rows) take(row);
    }
  } finally {
    cursor.close();
  }
}

async function openMvcc(
  deps: MvccDeps & { readonly store: ValueStore },
  directory: string,
  options: MvccOptions,
): Promise<Mvcc> {
  const outcome = await promisify(Mvcc.open)(deps, options);
  if (outcome === null) throw new Error('the state gave no outcome');
  if (outcome.ok) return outcome.mvcc;
  const { key, ...damage } = outcome.damage;
  const file = key === undefined ? undefined : deps.store.fileOf(Buffer.from(key, 'hex'));
  const text = `the state in ${directory} is damaged: ${JSON.stringify({ ...damage, file })}`;
  throw new StateDamageError(text, { cause: outcome.damage });
}
