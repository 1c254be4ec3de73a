/** What one stored record contributes to the sum over all records. */
import type { StoreRecord } from '@understudy/store';
import { RecordTally } from '../records/record-tally.js';
import type { RecordsSum } from '../records/records-sum.js';

/** It uses the checksum that the record states, without verifying it. */
export function sumOfRecord(record: StoreRecord): RecordsSum {
  const tally = new RecordTally();
  tally.add(record);
  return tally.value();
}
