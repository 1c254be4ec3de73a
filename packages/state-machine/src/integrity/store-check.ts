/**
 * Verifies all of a state but the versions, which the scrubber reads: the files of the ordered store, the names of the
 * value files, the small records, and that there is no surplus record. Only a rebuild fixes a fault of these.
 */
import { verifyRecord } from '@understudy/mvcc';
import { contentChecks } from '../database/content-check.js';
import { MVCC_PREFIX } from '../database/state-database.js';
import { isMediaError } from '../store/finding.js';
import { batchesOf } from '../store/store-calls.js';
import { afterFlush, type Context } from './context.js';

const RECORDS_A_STEP = 256;

/** Describes the first fault; null if there is none. `rest` is awaited between steps. */
export async function findStoreFault(context: Context, rest: () => Promise<void>): Promise<string | null> {
  // The files first: LevelDB may abort the process if it reads a corrupt block.
  return (await findFileFault(context, rest)) ?? findContentFault(context, rest);
}

async function findFileFault({ host, database }: Context, rest: () => Promise<void>): Promise<string | null> {
  const { disk, current } = host.directory;
  if (!(await host.directory.isCurrentNamed())) return 'CURRENT does not name the state';
  const lost = await database.store.files.findUnlinked();
  if (lost !== null) return `${lost} is missing`;
  try {
    return (await disk.verifyOpenStore?.(current, rest)) ?? null;
  } catch (error) {
    if (isMediaError(error)) return error.message;
    throw error;
  }
}

async function findContentFault(context: Context, rest: () => Promise<void>): Promise<string | null> {
  const { database } = context;
  const { mvcc, store } = database;
  const { cursor, check, written } = await afterFlush(context, ({ index }) => ({
    cursor: store.unresolvedCursor(),
    check: contentChecks(database, index, 'all-but-versions')(),
    written: mvcc.recordsSum.records - mvcc.stored.smallSum.records,
  }));
  let versions = 0;
  for await (const records of batchesOf(cursor, RECORDS_A_STEP)) {
    for (const stored of records) {
      if (mvcc.stored.isVersionKey(stored.key)) {
        versions += 1;
        continue;
      }
      const record = store.resolve(stored);
      const damage = record.key[0] === MVCC_PREFIX ? verifyRecord(record.key, record.value) : null;
      if (damage !== null) return damage.message;
      check.add(record);
    }
    await rest();
  }
  return versions > written ? `the database has ${versions} versions; ${written} were written` : check.fault();
}
