/**
 * What the ordered store has in the place of a value that is in a value file. It has no checksum: if it is damaged, it
 * leads to other bytes or to none, and those fail the checks of the record.
 *
 *   0xff | file u48 | position u32 | length u32, big-endian
 */

export interface Place {
  readonly file: number;
  readonly at: number;
  readonly length: number;
}

/** Other records begin with the version of their format. */
const MARK = 0xff;
const POINTER_BYTES = 15;

export function encodePointer({ file, at, length }: Place): Uint8Array {
  const pointer = Buffer.allocUnsafe(POINTER_BYTES);
  pointer[0] = MARK;
  pointer.writeUIntBE(file, 1, 6);
  pointer.writeUInt32BE(at, 7);
  pointer.writeUInt32BE(length, 11);
  return pointer;
}

/** Null if the bytes are the value itself. */
export function decodePointer(stored: Uint8Array): Place | null {
  if (stored.length !== POINTER_BYTES || stored[0] !== MARK) return null;
  return { file: numberIn(stored, 1, 7), at: numberIn(stored, 7, 11), length: numberIn(stored, 11, POINTER_BYTES) };
}

function numberIn(bytes: Uint8Array, from: number, to: number): number {
  let number = 0;
  for (let at = from; at < to; at++) number = number * 256 + (bytes[at] as number);
  return number;
}
