/**
 * The keys of the records in the store. Entries come first, in index order. The records that every batch or snapshot
 * replaces come after them, so that a store with sorted tables does not write the old entries again with them.
 */

const ENTRY_PREFIX = 0x10;
export const ENTRY_KEY_BYTES = 8;

export const STATE_KEY = Uint8Array.of(0x20);
export const SNAPSHOT_KEY = Uint8Array.of(0x21);
export const INSTALL_KEY = Uint8Array.of(0x22);
export const IDENTITY_KEY = Uint8Array.of(0x23);
/** The keys of the witnesses, used only by a log without a directory. */
export const HIGH_WATER_KEYS = [Uint8Array.of(0x24), Uint8Array.of(0x25)] as const;
export const SECOND_IDENTITY_KEY = Uint8Array.of(0x26);

/** Above every entry's key. */
export const ENTRIES_END = Uint8Array.of(ENTRY_PREFIX + 1);

/** The prefix and the index in seven bytes, big-endian: enough for 2^53, and byte order is index order. */
export function writeEntryKey(into: Uint8Array, at: number, index: number): void {
  const high = Math.floor(index / 0x1_0000_0000);
  into[at] = ENTRY_PREFIX;
  into[at + 1] = high >>> 16;
  into[at + 2] = high >>> 8;
  into[at + 3] = high;
  into[at + 4] = index / 0x100_0000;
  into[at + 5] = index / 0x1_0000;
  into[at + 6] = index / 0x100;
  into[at + 7] = index;
}

export function entryKey(index: number): Uint8Array {
  const key = new Uint8Array(ENTRY_KEY_BYTES);
  writeEntryKey(key, 0, index);
  return key;
}

/** The index in an entry's key; null if the key is not one. */
export function indexOfKey(key: Uint8Array): number | null {
  return key.length === ENTRY_KEY_BYTES ? readEntryKey(key, 0) : null;
}

/** The index in the key at `at`; null if it is not that of an entry. */
export function readEntryKey(from: Uint8Array, at: number): number | null {
  if (from[at] !== ENTRY_PREFIX) return null;
  let index = 0;
  for (let byte = at + 1; byte < at + ENTRY_KEY_BYTES; byte++) index = index * 256 + (from[byte] as number);
  return index <= Number.MAX_SAFE_INTEGER ? index : null;
}
