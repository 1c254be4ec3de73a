/** Where the immutable version records lie among the keys of a state database. All other records are small and mutable. */
import { MVCC_PREFIX } from './state-database.js';

export const FIRST_KEY = Uint8Array.of(0);
export const META_KEY = Uint8Array.of(MVCC_PREFIX, 0x01);
export const VERSIONS_START = Uint8Array.of(MVCC_PREFIX, 0x03);
export const VERSIONS_END = Uint8Array.of(MVCC_PREFIX, 0x04);

export function isVersionKey(key: Uint8Array): boolean {
  return key[0] === MVCC_PREFIX && key[1] === VERSIONS_START[1];
}

export function keyAfter(key: Uint8Array): Uint8Array {
  return Buffer.concat([key, FIRST_KEY]);
}

/** A string for maps, which sorts like the key. */
export function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
