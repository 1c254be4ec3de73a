/** Verifies the records of a snapshot against their checksums and the header, in constant memory. */
import type { StoreRecord } from '@understudy/store';
import { MvccError } from '../contracts/mvcc-error.js';
import { verifyRecord } from '../records/record-damage.js';
import { kindOfKey } from '../records/record-key.js';
import { RecordTally } from '../records/record-tally.js';
import { equalSums, RecordKind } from '../records/records-sum.js';
import { decodeMeta } from '../records/state-record.js';
import type { SnapshotHeader } from './snapshot-format.js';

/** Both methods throw MvccError `damaged-snapshot`. */
export class RecordVerifier {
  private readonly sum = new RecordTally();
  /** A state without a meta record is at revision 1. */
  private revision = 1;

  /** `at` is the offset of the record in the file. */
  add(record: StoreRecord, at: number): void {
    const kind = kindOfKey(record.key);
    const fault = kind === null ? 'unknown' : verifyRecord(record.key, record.value)?.kind;
    if (fault === 'misplaced-record') throw damaged(`the key of the record at ${at} does not match its content`);
    if (fault !== undefined) throw damaged(`${fault} at ${at}`);
    if (kind === RecordKind.meta) this.revision = decodeMeta(record.value).revision;
    this.sum.add(record);
  }

  /** Call it after the last record. It finds records that are missing, surplus or stale. */
  end(header: SnapshotHeader): void {
    const sum = this.sum.value();
    if (sum.records !== header.sum.records) {
      throw damaged(`it has ${sum.records} records, not ${header.sum.records} as in its header`);
    }
    if (!equalSums(sum, header.sum)) throw damaged('the sum of its records is not the one in its header');
    if (this.revision !== header.revision) throw damaged(`it is of revision ${this.revision}, not ${header.revision}`);
  }
}

export function damaged(what: string, cause?: unknown): MvccError {
  return new MvccError('damaged-snapshot', `the snapshot is damaged: ${what}`, cause === undefined ? {} : { cause });
}
