/**
 * What the ordered store has in the place of a value that is in a value file. It has no checksum: if it is damaged, it
 * leads to other bytes or to none, and those fail the checks of the record.
 *
 *   0xff | file u48 | position u32 | length u32, big-endian
 */
import type { StoreRecord } from '@understudy/store';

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
  const file = ((stored[1] as number) * 256 + (stored[2] as number)) * 2 ** 32 + uint32At(stored, 3);
  return { file, at: uint32At(stored, 7), length: uint32At(stored, 11) };
}

/** Null if the record has its value itself. Only the records whose keys begin with `prefix` may be pointers. */
export function placeOf({ key, value }: StoreRecord, prefix: number): Place | null {
  return key[0] === prefix ? decodePointer(value) : null;
}

function uint32At(bytes: Uint8Array, at: number): number {
  return (
    (((bytes[at] as number) << 24) |
      ((bytes[at + 1] as number) << 16) |
      ((bytes[at + 2] as number) << 8) |
      (bytes[at + 3] as number)) >>>
    0
  );
}
