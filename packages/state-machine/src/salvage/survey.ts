/** The first pass of a salvage: what a damaged state still has, and what is known of the rest. */

import { MemberTable, StandbyTable, tableOf } from '@understudy/cluster/internal/tables';
import { KvSalvage } from '@understudy/mvcc';
import { compareBytes, type Disk, type StoreRecord } from '@understudy/store';
import { APPLIED_KEY, type AppliedRecord, decodeAppliedRecord } from '../database/applied-record.js';
import { IndexFolder } from '../database/index-folder.js';
import { MVCC_PREFIX } from '../database/state-database.js';
import { FIRST_KEY, META_KEY } from '../database/store-keys.js';
import { LadderTable } from '../tables/ladder-table.js';
import { RunningTableSum } from '../tables/table-sum.js';
import { DamagedState, type FoundRecord } from './damaged-state.js';

export interface Survey {
  readonly path: string;
  /** Null if it is lost, or older than the other records. */
  readonly applied: AppliedRecord | null;
  readonly kv: KvSalvage;
  /** The rows that can be decoded. */
  readonly tables: RunningTableSum;
  readonly memberIds: number[];
}

export async function surveyState(disk: Disk, path: string): Promise<Survey> {
  const kv = new KvSalvage(MVCC_PREFIX);
  const index = new IndexFolder(disk, path);
  kv.addIndex(await readAll(index.read.bind(index)), await readAll(index.readDropList.bind(index)));
  const tables = new RunningTableSum();
  const members = new MemberTable();
  let applied: FoundRecord | null = null;
  const source = await DamagedState.open(disk, path);
  try {
    for await (const record of source.records(FIRST_KEY)) {
      const { key, isIntact, sequence } = record;
      // Each flush writes the applied record last.
      if (isIntact && compareBytes(key, META_KEY) === 0 && sequence > (applied?.sequence ?? 0)) applied = null;
      if (key[0] === MVCC_PREFIX) kv.add(record, isIntact);
      else if (compareBytes(key, APPLIED_KEY) === 0) applied = record;
      else if (isIntact && loads(record, members)) tables.add(record);
    }
  } finally {
    await source.close();
  }
  const memberIds = members.list().map(({ id }) => id);
  return { path, applied: applied && decodeAppliedRecord(applied.value), kv, tables, memberIds };
}

async function readAll(read: IndexFolder['read']): Promise<Uint8Array[]> {
  const files: Uint8Array[] = [];
  for (;;) {
    const bytes = await new Promise<Uint8Array | null>((resolve) => read(files.length, resolve));
    if (bytes === null) return files;
    files.push(bytes);
  }
}

/** Rows have no checksum of their own, so decoding is the only test. */
function loads(row: StoreRecord, members: MemberTable): boolean {
  const tables = { members, ladder: new LadderTable(), standbys: new StandbyTable() };
  try {
    tables[tableOf(row.key)].load(row);
    return true;
  } catch {
    return false;
  }
}
