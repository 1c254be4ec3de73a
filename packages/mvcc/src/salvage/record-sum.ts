/** What one stored record contributes to the sum over all records. */
import { crc32c, type StoreRecord } from '@understudy/store';
import { kindOfKey, readUint32, readUint53 } from '../records/record-key.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { stateChecksumOf } from '../records/state-record.js';

/** It uses the checksum that the record states, without verifying it. */
export function sumOfRecord({ key, value }: StoreRecord): RecordsSum {
  const sum = new RunningSum();
  const kind = kindOfKey(key);
  const checksum = stateChecksumOf(value);
  if (kind === RecordKind.revision) sum.add(kind, readUint53(key, 2), readUint32(key, 10), checksum);
  else if (kind === RecordKind.lease) sum.add(kind, readUint32(key, 2), readUint32(key, 6), checksum);
  else if (kind === RecordKind.meta) sum.add(kind, 0, 0, checksum);
  else if (kind !== null) sum.add(kind, crc32c(key.subarray(2)), 0, checksum);
  return sum.value();
}
