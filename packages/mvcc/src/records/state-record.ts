/** Encodes the small records: leases, the meta record with the revisions of the state, and rows of the small tables. */
import { crc32c } from '@understudy/store';
import { readUint32, readUint53, writeUint53 } from './record-key.js';

const FORMAT_VERSION = 1;
const CHECKSUM_AT = 1;
const BODY_AT = 5;
const LEASE_BYTES = BODY_AT + 24;
const META_BYTES = BODY_AT + 24;
/** The size of a lease's record and of the meta record. */
export const SMALL_RECORD_BYTES = META_BYTES;

export interface Meta {
  readonly revision: number;
  /** -1 before the first compaction. compacted <= revision */
  readonly compacted: number;
  /** All versions compacted at this revision are removed. scrubbed <= compacted */
  readonly scrubbed: number;
}

export interface LeaseRecord {
  readonly id: bigint;
  /** Seconds. */
  readonly ttl: number;
  /** 0: no checkpoint. */
  readonly remainingTtl: number;
}

export function encodeMeta(meta: Meta): Buffer {
  const record = Buffer.allocUnsafe(META_BYTES);
  writeUint53(record, meta.revision, BODY_AT);
  // Stored plus one, since both begin at -1.
  writeUint53(record, meta.compacted + 1, BODY_AT + 8);
  writeUint53(record, meta.scrubbed + 1, BODY_AT + 16);
  return seal(record);
}

export function decodeMeta(record: Uint8Array): Meta {
  return {
    revision: readUint53(record, BODY_AT),
    compacted: readUint53(record, BODY_AT + 8) - 1,
    scrubbed: readUint53(record, BODY_AT + 16) - 1,
  };
}

export function encodeLease(lease: LeaseRecord): Buffer {
  const record = Buffer.allocUnsafe(LEASE_BYTES);
  record.writeBigInt64BE(lease.id, BODY_AT);
  writeUint53(record, lease.ttl, BODY_AT + 8);
  writeUint53(record, lease.remainingTtl, BODY_AT + 16);
  return seal(record);
}

export function decodeLease(record: Uint8Array): LeaseRecord {
  return {
    id: Buffer.from(record.buffer, record.byteOffset, record.byteLength).readBigInt64BE(BODY_AT),
    ttl: readUint53(record, BODY_AT + 8),
    remainingTtl: readUint53(record, BODY_AT + 16),
  };
}

/** The stored CRC32C, as an int32. */
export function stateChecksumOf(record: Uint8Array): number {
  return readUint32(record, CHECKSUM_AT) | 0;
}

/** Encodes a row of a small table: its name and its fields, as JSON. */
export function encodeRow(name: string, value: object): Buffer {
  const body = Buffer.from(JSON.stringify({ name, value }));
  const record = Buffer.allocUnsafe(BODY_AT + body.length);
  record.set(body, BODY_AT);
  return seal(record);
}

export function decodeRow(record: Uint8Array): { readonly name: string; readonly value: object } {
  return JSON.parse(Buffer.from(record.buffer, record.byteOffset + BODY_AT, record.length - BODY_AT).toString()) as {
    name: string;
    value: object;
  };
}

/** Null if the record is valid. `bytes` is the size of its kind, if that is fixed. */
export function stateFaultOf(record: Uint8Array, bytes?: number): 'unknown-version' | 'bad-record' | null {
  if (record.length === 0) return 'bad-record';
  if (record[0] !== FORMAT_VERSION) return 'unknown-version';
  if (record.length < BODY_AT || (bytes !== undefined && record.length !== bytes)) return 'bad-record';
  return crc32c(record, 0, BODY_AT) === readUint32(record, CHECKSUM_AT) ? null : 'bad-record';
}

function seal(record: Buffer): Buffer {
  record[0] = FORMAT_VERSION;
  record.writeUInt32BE(crc32c(record, 0, BODY_AT), CHECKSUM_AT);
  return record;
}
