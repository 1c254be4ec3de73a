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
export function writeSnapshot(
  header: SnapshotHeader,
  batches: AsyncIterable<readonly StoreRecord[]>,
): AsyncGenerator<Uint8Array> {
  return encodeSnapshot(header, verified(header, batches));
}

/**
 * Like `writeSnapshot`, for a source that has verified each record, and that throws instead of ending if the sum of its
 * records is not the one in the header. `allocate` supplies the memory for each chunk of records.
 */
export async function* encodeSnapshot(
  header: SnapshotHeader,
  batches: AsyncIterable<readonly StoreRecord[]>,
  allocate: (bytes: number) => Buffer = Buffer.allocUnsafe,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let bytes = 0;
  const counted = (chunk: Buffer): Buffer => {
    hash.update(chunk);
    bytes += chunk.length;
    return chunk;
  };
  yield counted(preamble(header));
  for await (const records of batches) yield counted(encodeRecords(records, allocate));
  const padding = (BLOCK_BYTES - ((bytes + 4) % BLOCK_BYTES)) % BLOCK_BYTES;
  const end = Buffer.alloc(4 + padding);
  end.writeUInt32LE(END_MARK, 0);
  yield counted(end);
  yield hash.digest();
}

async function* verified(
  header: SnapshotHeader,
  batches: AsyncIterable<readonly StoreRecord[]>,
): AsyncGenerator<readonly StoreRecord[]> {
  const verifier = new RecordVerifier();
  let at = preamble(header).length;
  for await (const records of batches) {
    for (const record of records) {
      verifier.add(record, at);
      at += encodedBytes(record);
    }
    yield records;
  }
  verifier.end(header);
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

/** A key is stored without its prefix byte, which depends on the host. */
function encodedBytes({ key, value }: StoreRecord): number {
  return RECORD_HEADER_BYTES + key.length - 1 + value.length;
}

function encodeRecords(records: readonly StoreRecord[], allocate: (bytes: number) => Buffer): Buffer {
  let size = 0;
  for (const record of records) size += encodedBytes(record);
  const chunk = allocate(size);
  const lengths = new DataView(chunk.buffer, chunk.byteOffset, size);
  let at = 0;
  for (const { key, value } of records) {
    lengths.setUint32(at, key.length - 1, true);
    lengths.setUint32(at + 4, value.length, true);
    at += RECORD_HEADER_BYTES;
    // Keys are short, so a loop costs less than a view.
    for (let i = 1; i < key.length; i++) chunk[at++] = key[i] as number;
    chunk.set(value, at);
    at += value.length;
  }
  return chunk;
}
