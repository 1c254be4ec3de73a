/**
 * Keys as strings with one latin-1 character for each byte. Such strings take one byte a character and compare in byte
 * order, which keeps the index small and fast.
 */

/** The end of an unbounded range. It is above every key, since no byte maps to this character. */
export const END_OF_KEYS = '\u0100';

export function keyOf(bytes: Uint8Array): string {
  const buffer = bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return buffer.toString('latin1');
}

export function bytesOf(key: string): Uint8Array {
  return Buffer.from(key, 'latin1');
}

/** The exclusive end of a range whose `rangeEnd` is not empty. */
export function endOf(rangeEnd: Uint8Array): string {
  return rangeEnd.length === 1 && rangeEnd[0] === 0 ? END_OF_KEYS : keyOf(rangeEnd);
}
