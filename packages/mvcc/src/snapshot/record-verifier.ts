/** Verifies the records of a snapshot against their checksums and the header, in constant memory. */
import { compareBytes, crc32c, type StoreRecord } from '@understudy/store';
import { MvccError } from '../contracts/mvcc-error.js';
import { isNamedKind, kindOfKey, readUint32, readUint53 } from '../records/record-key.js';
import { equalSums, RecordKind, RunningSum } from '../records/records-sum.js';
import { decodeMeta, decodeRow, SMALL_RECORD_BYTES, stateChecksumOf, stateFaultOf } from '../records/state-record.js';
import { checksumOf, faultOf, mainOf, subOf } from '../records/version-record.js';
import type { SnapshotHeader } from './snapshot-format.js';

/** Both methods throw MvccError `damaged-snapshot`. */
export class RecordVerifier {
  private readonly sum = new RunningSum();
  /** A state without a meta record is at revision 1. */
  private revision = 1;

  /** `at` is the offset of the record in the file. */
  add({ key, value }: StoreRecord, at: number): void {
    const kind = kindOfKey(key);
    if (kind === RecordKind.revision) {
      this.addVersion(key, value, at);
      return;
    }
    const fault = kind === null ? 'unknown' : stateFaultOf(value, isNamedKind(kind) ? undefined : SMALL_RECORD_BYTES);
    if (fault !== null) throw damaged(`${fault} at ${at}`);
    const checksum = stateChecksumOf(value);
    if (kind === RecordKind.meta) {
      this.revision = decodeMeta(value).revision;
      this.sum.add(kind, 0, 0, checksum);
    } else if (kind === RecordKind.lease) {
      this.sum.add(kind, readUint32(key, 2), readUint32(key, 6), checksum);
    } else if (isNamedKind(kind)) {
      const name = Buffer.from(decodeRow(value).name);
      if (compareBytes(key.subarray(2), name) !== 0) throw wrongKey(at);
      this.sum.add(kind, crc32c(name), 0, checksum);
    }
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

  private addVersion(key: Uint8Array, value: Uint8Array, at: number): void {
    const fault = faultOf(value);
    if (fault !== null) throw damaged(`${fault} at ${at}`);
    if (readUint53(key, 2) !== mainOf(value) || readUint32(key, 10) !== subOf(value)) throw wrongKey(at);
    this.sum.add(RecordKind.revision, mainOf(value), subOf(value), checksumOf(value));
  }
}

function wrongKey(at: number): MvccError {
  return damaged(`the key of the record at ${at} does not match its content`);
}

export function damaged(what: string, cause?: unknown): MvccError {
  return new MvccError('damaged-snapshot', `the snapshot is damaged: ${what}`, cause === undefined ? {} : { cause });
}
