/**
 * Compares all records of a view with the sums that its flush has written. This finds records that are missing, surplus
 * or outdated, which their own checksums cannot show.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RecordsSum, StoredRecords } from '@understudy/mvcc';
import { compareBytes, type StoreRecord } from '@understudy/store';
import { RunningTableSum, type TableSum } from '../tables/table-sum.js';
import { APPLIED_KEY, type AppliedRecord, decodeAppliedRecord } from './applied-record.js';
import { MVCC_PREFIX, type StateDatabase } from './state-database.js';

/** Which records are added. */
type CheckScope = 'all' | 'key-value-state' | 'all-but-versions';

interface Expected {
  readonly scope: CheckScope;
  readonly index: number;
  readonly records: RecordsSum;
  readonly tables: TableSum;
}

/** To be called in the turn in which the flush of `index` ends. The result makes a check for each reading of the view. */
export function contentChecks(
  { mvcc, tablesSum }: StateDatabase,
  index: number,
  scope: CheckScope,
): () => ContentCheck {
  const records = scope === 'all-but-versions' ? mvcc.stored.smallSum : mvcc.recordsSum;
  const expected = { scope, index, records, tables: tablesSum.value() };
  return () => new ContentCheck(expected, mvcc.stored.newTally());
}

export class ContentCheck {
  readonly #tables = new RunningTableSum();
  #applied: AppliedRecord | null = null;

  constructor(
    private readonly expected: Expected,
    private readonly records: ReturnType<StoredRecords['newTally']>,
  ) {}

  /** A record of the key-value state must have been verified. */
  add(record: StoreRecord): void {
    if (record.key[0] === MVCC_PREFIX) this.records.add(record);
    else if (compareBytes(record.key, APPLIED_KEY) === 0) this.#applied = decodeAppliedRecord(record.value);
    else this.#tables.add(record);
  }

  /** To be called after the last record. Describes the fault; null if there is none. */
  fault(): string | null {
    const damage = this.records.compare(this.expected.records);
    if (damage !== null) return damage.message;
    if (this.expected.scope === 'key-value-state') return null;
    if (this.#applied?.index !== this.expected.index) return 'the applied record is corrupt or outdated';
    const isSame = isDeepStrictEqual(this.#tables.value(), this.expected.tables);
    return isSame ? null : 'the tables of members, ladder and standbys do not match their sum';
  }
}
