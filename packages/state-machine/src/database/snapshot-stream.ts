/**
 * Encodes a state database as a stream for a peer: a version byte, then records of [key length u32][value length
 * u32][key][value], little-endian, in key order.
 */
import type { StoreCursor, StoreRecord, StoreSnapshot } from '@understudy/store';
import { reusedMemory } from '@understudy/store/internal';
import { nextRecords } from '../store/store-calls.js';

const STREAM_VERSION = 1;
const RECORD_HEADER_BYTES = 8;
const RECORDS_A_CHUNK = 1024;
/** Far above the largest real record: a greater length means damage. */
const MAX_RECORD_BYTES = 256 * 1024 * 1024;

/**
 * Each chunk is valid only until the next one is requested: all are written into the same buffer. While a chunk is in use,
 * the records of the next one are read.
 */
export async function* encodeRecords(view: StoreSnapshot, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  yield new Uint8Array([STREAM_VERSION]);
  const cursor = view.cursor({});
  try {
    yield* chunksOf(cursor, signal);
  } finally {
    // Else the store keeps the files that it reads, also those that compaction has replaced.
    cursor.close();
  }
}

async function* chunksOf(cursor: StoreCursor, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const allocate = reusedMemory();
  let reading = nextRecords(cursor, RECORDS_A_CHUNK);
  for (;;) {
    const records = await reading;
    signal.throwIfAborted();
    if (records.length === 0) return;
    const chunk = allocate(encodedBytes(records));
    // Before the next read, which may overwrite the values.
    encodeInto(chunk, records);
    reading = nextRecords(cursor, RECORDS_A_CHUNK);
    // If the stream ends here, nobody waits for it.
    reading.catch(() => {});
    yield chunk;
  }
}

function encodedBytes(records: readonly StoreRecord[]): number {
  let bytes = 0;
  for (const { key, value } of records) bytes += RECORD_HEADER_BYTES + key.length + value.length;
  return bytes;
}

function encodeInto(buffer: Buffer, records: readonly StoreRecord[]): void {
  const lengths = viewOf(buffer);
  let at = 0;
  for (const { key, value } of records) {
    lengths.setUint32(at, key.length, true);
    lengths.setUint32(at + 4, value.length, true);
    buffer.set(key, at + RECORD_HEADER_BYTES);
    buffer.set(value, at + RECORD_HEADER_BYTES + key.length);
    at += RECORD_HEADER_BYTES + key.length + value.length;
  }
}

/** A record that can be written to a store as it is. */
export type ReceivedRecord = StoreRecord & { readonly type: 'put' };

export class SnapshotStreamError extends Error {
  override readonly name = 'SnapshotStreamError';
}

/**
 * Splits a stream into records, whatever the sizes of its chunks. Call `end` after the last chunk: it throws if the
 * stream is incomplete. Records are views of the chunks; only a record that spans several chunks is copied.
 */
export class RecordDecoder {
  // The received part of an incomplete record. The first piece contains its header, if that is complete.
  #pieces: Buffer[] = [];
  #pieceBytes = 0;
  #begun = false;

  push(chunk: Uint8Array): ReceivedRecord[] {
    let bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    if (!this.#begun && bytes.length > 0) {
      if (bytes[0] !== STREAM_VERSION) {
        throw new SnapshotStreamError(
          `snapshot stream has version ${bytes[0]}; this server supports ${STREAM_VERSION}`,
        );
      }
      this.#begun = true;
      bytes = bytes.subarray(1);
    }
    const records: ReceivedRecord[] = [];
    let at = this.#completeFirst(bytes, records);
    const { buffer, byteOffset } = bytes;
    const lengths = viewOf(bytes);
    while (bytes.length - at >= RECORD_HEADER_BYTES) {
      const size = sizeOf(lengths, at);
      if (bytes.length - at < size) break;
      records.push(recordIn(buffer, byteOffset + at, size, lengths.getUint32(at, true)));
      at += size;
    }
    if (at < bytes.length) this.#keep(bytes.subarray(at));
    return records;
  }

  end(): void {
    if (!this.#begun || this.#pieceBytes > 0) {
      throw new SnapshotStreamError(`snapshot stream ends within a record, after ${this.#pieceBytes} bytes of it`);
    }
  }

  /** Continues the record that earlier chunks began. Returns how many of these bytes belong to it. */
  #completeFirst(bytes: Buffer, records: ReceivedRecord[]): number {
    if (this.#pieceBytes === 0) return 0;
    let at = 0;
    if (this.#pieceBytes < RECORD_HEADER_BYTES) {
      const part = bytes.subarray(0, RECORD_HEADER_BYTES - this.#pieceBytes);
      this.#keep(part);
      this.#pieces = [Buffer.concat(this.#pieces)];
      at = part.length;
      if (this.#pieceBytes < RECORD_HEADER_BYTES) return at;
    }
    // The cast is sound: #pieceBytes > 0, so there is a first piece.
    const size = sizeOf(viewOf(this.#pieces[0] as Buffer), 0);
    const part = bytes.subarray(at, at + size - this.#pieceBytes);
    this.#keep(part);
    if (this.#pieceBytes === size) {
      const whole = Buffer.concat(this.#pieces, size);
      records.push(recordIn(whole.buffer, whole.byteOffset, size, whole.readUInt32LE(0)));
      this.#pieces = [];
      this.#pieceBytes = 0;
    }
    return at + part.length;
  }

  #keep(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#pieceBytes += piece.length;
  }
}

/** Its methods cost a fraction of those of a `Buffer`. */
function viewOf({ buffer, byteOffset, length }: Buffer): DataView {
  return new DataView(buffer, byteOffset, length);
}

function sizeOf(lengths: DataView, at: number): number {
  const size = RECORD_HEADER_BYTES + lengths.getUint32(at, true) + lengths.getUint32(at + 4, true);
  if (size > MAX_RECORD_BYTES) throw new SnapshotStreamError(`snapshot stream has a record of ${size} bytes`);
  return size;
}

/** The constructor costs a fraction of `subarray`. */
function recordIn(buffer: ArrayBufferLike, at: number, size: number, keyBytes: number): ReceivedRecord {
  const keyAt = at + RECORD_HEADER_BYTES;
  const value = new Uint8Array(buffer, keyAt + keyBytes, size - RECORD_HEADER_BYTES - keyBytes);
  return { type: 'put', key: new Uint8Array(buffer, keyAt, keyBytes), value };
}
