/**
 * The record of a version of a key, or of its deletion. It is encoded once, when the change is applied; the same bytes
 * are read from memory and flushed. FORMAT.md has the layout.
 */
import { crc32c } from '@understudy/store';
import type { KeyValue } from '../contracts/key-value.js';
import { readUint32, readUint53, writeUint32, writeUint53 } from './record-key.js';

const FORMAT_VERSION = 1;
const TOMBSTONE_FLAG = 1;
const CHECKSUM_AT = 1;
const BODY_AT = 5;
const FLAGS_AT = 5;
const MAIN_AT = 6;
const SUB_AT = 14;
const CREATE_AT = 18;
const VERSION_AT = 26;
const LEASE_AT = 34;
const KEY_LENGTH_AT = 42;
const KEY_AT = 46;
const NO_BYTES = new Uint8Array(0);
const { latin1Slice } = Buffer.prototype as { latin1Slice(this: Uint8Array, from: number, to: number): string };

export function putSize(key: Uint8Array, value: Uint8Array): number {
  return KEY_AT + key.length + value.length;
}

/** A key that need not be made into bytes of its own. */
export interface KeySource {
  readonly keyLength: number;
  copyKey(target: Uint8Array, at: number): void;
}

export function tombstoneSize({ keyLength }: KeySource): number {
  return KEY_AT + keyLength;
}

/** The size of `count` tombstones whose keys have `keyBytes` together. */
export function sizeOfTombstones(count: number, keyBytes: number): number {
  return count * KEY_AT + keyBytes;
}

/** Writes `putSize` bytes to `target` from `at` on. Returns the checksum, as an int32. */
export function encodePut(
  target: Buffer,
  at: number,
  main: number,
  sub: number,
  createRevision: number,
  version: number,
  lease: bigint,
  key: Uint8Array,
  value: Uint8Array,
): number {
  target[at + FLAGS_AT] = 0;
  writeUint53(target, main, at + MAIN_AT);
  writeUint32(target, sub, at + SUB_AT);
  writeUint53(target, createRevision, at + CREATE_AT);
  writeUint53(target, version, at + VERSION_AT);
  if (lease === 0n) writeUint53(target, 0, at + LEASE_AT);
  else target.writeBigInt64BE(lease, at + LEASE_AT);
  writeUint32(target, key.length, at + KEY_LENGTH_AT);
  target.set(key, at + KEY_AT);
  target.set(value, at + KEY_AT + key.length);
  return seal(target, at, putSize(key, value));
}

/** Writes `tombstoneSize` bytes to `target` from `at` on. Returns the checksum, as an int32. */
export function encodeTombstone(target: Buffer, at: number, main: number, sub: number, key: KeySource): number {
  // By a loop: a call of `fill` costs as much as the rest.
  for (let i = CREATE_AT; i < KEY_LENGTH_AT; i++) target[at + i] = 0;
  target[at + FLAGS_AT] = TOMBSTONE_FLAG;
  writeUint53(target, main, at + MAIN_AT);
  writeUint32(target, sub, at + SUB_AT);
  writeUint32(target, key.keyLength, at + KEY_LENGTH_AT);
  key.copyKey(target, at + KEY_AT);
  return seal(target, at, tombstoneSize(key));
}

function seal(target: Buffer, at: number, size: number): number {
  const checksum = crc32c(target, 0, at + BODY_AT, at + size);
  target[at] = FORMAT_VERSION;
  writeUint32(target, checksum, at + CHECKSUM_AT);
  return checksum | 0;
}

/** Null if the record is valid. */
export function faultOf(record: Uint8Array): 'unknown-version' | 'bad-record' | null {
  if (record.length === 0) return 'bad-record';
  if (record[0] !== FORMAT_VERSION) return 'unknown-version';
  if (record.length < KEY_AT || KEY_AT + keyLengthOf(record) > record.length) return 'bad-record';
  return crc32c(record, 0, BODY_AT) === readUint32(record, CHECKSUM_AT) ? null : 'bad-record';
}

/** The stored CRC32C, as an int32 like in the index. */
export function checksumOf(record: Uint8Array): number {
  return readUint32(record, CHECKSUM_AT) | 0;
}

export function isTombstone(record: Uint8Array): boolean {
  return ((record[FLAGS_AT] as number) & TOMBSTONE_FLAG) !== 0;
}

export function mainOf(record: Uint8Array): number {
  return readUint53(record, MAIN_AT);
}

export function subOf(record: Uint8Array): number {
  return readUint32(record, SUB_AT);
}

export function createRevisionOf(record: Uint8Array): number {
  return readUint53(record, CREATE_AT);
}

export function versionOf(record: Uint8Array): number {
  return readUint53(record, VERSION_AT);
}

export function leaseOf(record: Uint8Array): bigint {
  if (readUint53(record, LEASE_AT) === 0) return 0n;
  return Buffer.from(record.buffer, record.byteOffset, record.byteLength).readBigInt64BE(LEASE_AT);
}

export function keyBytesOf(record: Uint8Array): Uint8Array {
  return record.subarray(KEY_AT, KEY_AT + keyLengthOf(record));
}

/** As in `keyOf`. Node's method takes any bytes, so this needs no `Buffer` and no view of the key. */
export function keyOfRecord(record: Uint8Array): string {
  return latin1Slice.call(record, KEY_AT, KEY_AT + keyLengthOf(record));
}

/** The key of the record at `at`, as in `keyOf`. */
export function keyIn(records: Buffer, at: number): string {
  return records.toString('latin1', at + KEY_AT, at + KEY_AT + readUint32(records, at + KEY_LENGTH_AT));
}

export function valueBytesOf(record: Uint8Array): Uint8Array {
  return record.subarray(KEY_AT + keyLengthOf(record));
}

/** The length of the value of a put whose record has `size` bytes. */
export function valueLengthOf(size: number, keyLength: number): number {
  return size - KEY_AT - keyLength;
}

export function keyValueOf(record: Uint8Array, keysOnly: boolean): KeyValue {
  return {
    key: keyBytesOf(record),
    createRevision: createRevisionOf(record),
    modRevision: mainOf(record),
    version: versionOf(record),
    value: keysOnly ? NO_BYTES : valueBytesOf(record),
    lease: leaseOf(record),
  };
}

function keyLengthOf(record: Uint8Array): number {
  return readUint32(record, KEY_LENGTH_AT);
}
