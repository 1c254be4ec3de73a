/**
 * The keys of records in the store: the host's prefix byte, a byte for the kind, and the record's identity, big-endian.
 * So a scan returns the meta record, then leases, then versions in the order of their revisions, then the small tables.
 */
import type { StoreRange } from '@understudy/store';
import { type NamedKind, RecordKind } from './records-sum.js';

const REVISION_KEY_BYTES = 2 + 8 + 4;
const LEASE_KEY_BYTES = 2 + 8;

export function metaKey(prefix: number): Uint8Array {
  return Uint8Array.of(prefix, RecordKind.meta);
}

export function leaseKey(prefix: number, id: bigint): Uint8Array {
  const key = Buffer.allocUnsafe(LEASE_KEY_BYTES);
  key[0] = prefix;
  key[1] = RecordKind.lease;
  key.writeBigUInt64BE(BigInt.asUintN(64, id), 2);
  return key;
}

/** The key of a row of a small table. The name is in UTF-8. */
export function namedKey(prefix: number, kind: NamedKind, name: string): Uint8Array {
  return Buffer.concat([Uint8Array.of(prefix, kind), Buffer.from(name)]);
}

/** The key of the version made by change number `sub` of revision `main`. */
export function revisionKey(prefix: number, main: number, sub: number): Uint8Array {
  const key = Buffer.allocUnsafe(REVISION_KEY_BYTES);
  key[0] = prefix;
  key[1] = RecordKind.revision;
  writeUint53(key, main, 2);
  writeUint32(key, sub, 10);
  return key;
}

/** All versions of the revisions from `first` to `last`, inclusive. */
export function revisionRange(prefix: number, first: number, last: number): StoreRange {
  return { gte: revisionKey(prefix, first, 0), lt: revisionKey(prefix, last + 1, 0) };
}

/** All keys with the prefix. */
export function stateRange(prefix: number): StoreRange {
  const gte = Uint8Array.of(prefix);
  return prefix === 0xff ? { gte } : { gte, lt: Uint8Array.of(prefix + 1) };
}

/** Null if the key has no known kind. */
export function kindOfKey(key: Uint8Array): RecordKind | null {
  const kind = key[1];
  if (kind === RecordKind.meta && key.length === 2) return kind;
  if (kind === RecordKind.lease && key.length === LEASE_KEY_BYTES) return kind;
  if (kind === RecordKind.revision && key.length === REVISION_KEY_BYTES) return kind;
  return isNamedKind(kind) && key.length > 2 ? kind : null;
}

export function isNamedKind(kind: number | null | undefined): kind is NamedKind {
  return kind === RecordKind.auth || kind === RecordKind.user || kind === RecordKind.role || kind === RecordKind.alarm;
}

export function writeUint53(target: Buffer, value: number, at: number): void {
  writeUint32(target, Math.floor(value / 0x100000000), at);
  writeUint32(target, value >>> 0, at + 4);
}

/** Without the checks of `writeUInt32BE`, which cost more than the write. */
export function writeUint32(target: Uint8Array, value: number, at: number): void {
  target[at] = value >>> 24;
  target[at + 1] = value >>> 16;
  target[at + 2] = value >>> 8;
  target[at + 3] = value;
}

export function readUint53(source: Uint8Array, at: number): number {
  return readUint32(source, at) * 0x100000000 + readUint32(source, at + 4);
}

export function readUint32(source: Uint8Array, at: number): number {
  // The casts are sound: callers have checked the length.
  return (
    (((source[at] as number) << 24) |
      ((source[at + 1] as number) << 16) |
      ((source[at + 2] as number) << 8) |
      (source[at + 3] as number)) >>>
    0
  );
}
