/** Computes the sum over stored records that were verified, to compare it with the one that was written. */
import { crc32c, type StoreRecord } from '@understudy/store';
import type { Damage } from '../contracts/mvcc-error.js';
import { damageOfSum } from './record-damage.js';
import { isNamedKind, kindOfKey, readUint32, readUint53 } from './record-key.js';
import { RecordKind, type RecordsSum, RunningSum } from './records-sum.js';
import { stateChecksumOf } from './state-record.js';
import { checksumOf } from './version-record.js';

export class RecordTally {
  private readonly sum = new RunningSum();

  add({ key, value }: StoreRecord): void {
    const { sum } = this;
    const kind = kindOfKey(key);
    if (kind === RecordKind.revision) sum.add(kind, readUint53(key, 2), readUint32(key, 10), checksumOf(value));
    else if (kind === RecordKind.lease) sum.add(kind, readUint32(key, 2), readUint32(key, 6), stateChecksumOf(value));
    else if (kind === RecordKind.meta) sum.add(kind, 0, 0, stateChecksumOf(value));
    else if (isNamedKind(kind)) sum.add(kind, crc32c(key.subarray(2)), 0, stateChecksumOf(value));
  }

  value(): RecordsSum {
    return this.sum.value();
  }

  /** Null if no record is missing, surplus or outdated. */
  compare(expected: RecordsSum): Damage | null {
    return damageOfSum(this.value(), expected);
  }
}
