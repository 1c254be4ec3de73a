/** Writes a snapshot file as a stream of chunks; the layout is in `snapshot-format.ts`. */
import { createHash } from 'node:crypto';
import type { StoreRecord } from '@understudy/store';
import { RecordVerifier } from './record-verifier.js';
import {
  BLOCK_BYTES,
  END_MARK,
  FORMAT_VERSION,
  MAGIC,
  PREAMBLE_BYTES,
  RECORD_HEADER_BYTES,
  type SnapshotHeader,
} from './snapshot-format.js';

/**
 * `batches` must contain all records of the state, in key order, and nothing else. Throws MvccError `damaged-snapshot`
 * instead of yielding a corrupt record, and instead of ending a file whose records do not match the header.
 */
export async function* writeSnapshot(
  header: SnapshotHeader,
  batches: AsyncIterable<readonly StoreRecord[]>,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const verifier = new RecordVerifier();
  let bytes = 0;
  const counted = (chunk: Buffer): Buffer => {
    hash.update(chunk);
    bytes += chunk.length;
    return chunk;
  };
  yield counted(preamble(header));
  for await (const records of batches) {
    let size = 0;
    for (const record of records) {
      verifier.add(record, bytes + size);
      size += RECORD_HEADER_BYTES + record.key.length - 1 + record.value.length;
    }
    yield counted(encodeRecords(records, size));
  }
  verifier.end(header);
  const padding = (BLOCK_BYTES - ((bytes + 4) % BLOCK_BYTES)) % BLOCK_BYTES;
  const end = Buffer.alloc(4 + padding);
  end.writeUInt32LE(END_MARK, 0);
  yield counted(end);
  yield hash.digest();
}

function preamble(header: SnapshotHeader): Buffer {
  const body = Buffer.from(JSON.stringify(header));
  const bytes = Buffer.alloc(PREAMBLE_BYTES + body.length);
  bytes.set(MAGIC);
  bytes[MAGIC.length] = FORMAT_VERSION;
  bytes.writeUInt32LE(body.length, MAGIC.length + 1);
  bytes.set(body, PREAMBLE_BYTES);
  return bytes;
}

function encodeRecords(records: readonly StoreRecord[], size: number): Buffer {
  const chunk = Buffer.allocUnsafe(size);
  let at = 0;
  for (const { key, value } of records) {
    // Without the prefix byte, which depends on the host.
    chunk.writeUInt32LE(key.length - 1, at);
    chunk.writeUInt32LE(value.length, at + 4);
    chunk.set(key.subarray(1), at + RECORD_HEADER_BYTES);
    chunk.set(value, at + RECORD_HEADER_BYTES + key.length - 1);
    at += RECORD_HEADER_BYTES + key.length - 1 + value.length;
  }
  return chunk;
}
