/** Reads and checks a whole snapshot file. */
import type { StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { KeySet } from '../key-index/key-set.js';
import { kindOfKey } from '../records/record-key.js';
import { RecordKind } from '../records/records-sum.js';
import { isTombstone, keyBytesOf } from '../records/version-record.js';
import type { SnapshotHeader } from './snapshot-format.js';
import { ALL_CHECKS, type ParsedSnapshot, SnapshotParser } from './snapshot-parser.js';

const ANY_PREFIX = 0;

export interface SnapshotStatus extends ParsedSnapshot {
  /** Keys that exist at the revision. */
  readonly keys: number;
  readonly leases: number;
}

export interface ReadSnapshotOptions {
  /** False: the hash at the end of the file is not checked; the records and their sum still are. Default true. */
  readonly checkHash?: boolean;
}

export interface SnapshotSink {
  /** Gets records to write to the store; their keys have the prefix byte. Awaited before the next call. */
  records(records: readonly StoreRecord[]): Promise<void> | void;
}

/**
 * Rejects with MvccError `damaged-snapshot` if the file is incomplete or damaged, with `foreign-snapshot` if it is a
 * snapshot of etcd, and with the errors of the sink. The sink must not use its records before this has resolved.
 */
export async function readSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  prefix: number,
  sink: SnapshotSink = { records: () => undefined },
  { checkHash = true }: ReadSnapshotOptions = {},
): Promise<SnapshotStatus> {
  const parser = new SnapshotParser(prefix, { hash: checkHash ? 'compare' : 'compute', records: true });
  const live = new KeySet();
  let leases = 0;
  for await (const chunk of chunks) {
    const records = parser.push(chunk);
    for (const { key, value } of records) {
      const kind = kindOfKey(key);
      if (kind === RecordKind.lease) leases++;
      if (kind !== RecordKind.revision) continue;
      if (isTombstone(value)) live.delete(keyOf(keyBytesOf(value)));
      else live.add(keyOf(keyBytesOf(value)));
    }
    if (records.length > 0) await sink.records(records);
  }
  return { ...parser.end(), keys: live.size, leases };
}

/** Verifies a file and rejects as `readSnapshot` does. It counts no keys, so its memory does not grow with the file. */
export async function verifySnapshot(chunks: AsyncIterable<Uint8Array>): Promise<SnapshotHeader> {
  const parser = new SnapshotParser(ANY_PREFIX, ALL_CHECKS);
  for await (const chunk of chunks) parser.push(chunk);
  return parser.end();
}
