/**
 * A frame: one batch of writes, as it is in a segment. After the header comes a directory with an item for each write,
 * then the values. Header and directory have a checksum, and so have the values, so that a frame that was written in
 * part is recognised. Pure: only the format.
 *
 * The checksum of the values matters for the last frame only, the one that a crash may have interrupted. All records
 * have checksums of their own, so those of the others are not checked when a log is opened.
 */
import { crc32c } from '@understudy/store';
import { joinCrc32c } from '@understudy/store/internal';
import type { LogWrite } from '../contracts/log-store.js';
import { NOT_A_NUMBER, readNumber, readU32, writeNumber, writeU32 } from '../records/fields.js';
import { ENTRY_KEY_BYTES, writeEntryKey } from '../records/keys.js';

/** The length of the mark that all frames of a log begin with. */
export const MARK_BYTES = 8;

const HEADER_BYTES = 32;
const ITEM_BYTES = ENTRY_KEY_BYTES + 4;

/** In the place of a value's length: the record is deleted. */
const DELETED = 0xffff_ffff;
/** In the place of a value's length: entries are deleted, from this one up to that of the next item, which stays. */
const CLEARED = 0xffff_fffe;

/** Deletes the entries of [from, to). */
export interface EntriesClear {
  readonly type: 'clear';
  readonly from: number;
  readonly to: number;
}

export type FrameWrite = LogWrite | EntriesClear;

/** The positions of a frame's parts, in the bytes that it was read from. */
export interface Frame {
  readonly sequence: number;
  readonly items: number;
  readonly directoryAt: number;
  readonly valuesAt: number;
  readonly end: number;
  readonly valuesCrc: number;
}

/** A frame that is ready to be written. */
export interface EncodedFrame {
  readonly frame: Frame;
  /** The bytes of the frame, in order. */
  readonly parts: readonly Uint8Array[];
}

/** Receives the writes of a frame, in order. */
export interface FrameTarget {
  /** `key` is the item's, of eight bytes at `keyAt`; the value is at `valueAt`. */
  put(bytes: Uint8Array, keyAt: number, valueAt: number, length: number): void;
  delete(bytes: Uint8Array, keyAt: number): void;
  clear(bytes: Uint8Array, fromAt: number, toAt: number): void;
}

export function frameBytes(writes: readonly FrameWrite[]): number {
  let bytes = HEADER_BYTES;
  for (const write of writes) bytes += (write.type === 'clear' ? 2 * ITEM_BYTES : ITEM_BYTES) + valueBytes(write);
  return bytes;
}

/**
 * `into` has at least `frameBytes(writes)`; the frame is at its beginning. It has a gap for the data of each split put,
 * which becomes a part of its own.
 */
export function writeFrame(
  into: Uint8Array,
  mark: Uint8Array,
  sequence: number,
  writes: readonly FrameWrite[],
): EncodedFrame {
  const valuesAt = writeDirectory(into, writes);
  const items = (valuesAt - HEADER_BYTES) / ITEM_BYTES;
  const parts: Uint8Array[] = [];
  let partAt = 0;
  let end = valuesAt;
  let valuesCrc = 0;
  for (const write of writes) {
    if (write.type === 'put') {
      into.set(write.value, end);
      end += write.value.length;
    } else if (write.type === 'split') {
      const { header, data, dataCrc } = write;
      into.set(header, end);
      end += header.length;
      parts.push(into.subarray(partAt, end), data);
      valuesCrc = joinCrc32c(crc32c(into, valuesCrc, Math.max(partAt, valuesAt), end), dataCrc, data.length);
      end += data.length;
      partAt = end;
    }
  }
  parts.push(into.subarray(partAt, end));
  valuesCrc = crc32c(into, valuesCrc, Math.max(partAt, valuesAt), end);
  into.set(mark);
  writeNumber(into, 8, sequence);
  writeU32(into, 16, items);
  writeU32(into, 20, end - valuesAt);
  writeU32(into, 24, valuesCrc);
  writeU32(into, 28, headerCrc(into, 0, valuesAt));
  return { frame: { sequence, items, directoryAt: HEADER_BYTES, valuesAt, end, valuesCrc }, parts };
}

/** Returns the position after the directory. */
function writeDirectory(into: Uint8Array, writes: readonly FrameWrite[]): number {
  let at = HEADER_BYTES;
  for (const write of writes) {
    if (write.type === 'clear') {
      writeEntryKey(into, at, write.from);
      writeU32(into, at + ENTRY_KEY_BYTES, CLEARED);
      at += ITEM_BYTES;
      writeEntryKey(into, at, write.to);
    } else {
      into.fill(0, at, at + ENTRY_KEY_BYTES);
      into.set(write.key, at);
    }
    writeU32(into, at + ENTRY_KEY_BYTES, write.type === 'del' ? DELETED : valueBytes(write));
    at += ITEM_BYTES;
  }
  return at;
}

function valueBytes(write: FrameWrite): number {
  if (write.type === 'put') return write.value.length;
  return write.type === 'split' ? write.header.length + write.data.length : 0;
}

/** The frame at `at`, or null if there is none with an intact header and directory. */
export function readFrame(bytes: Uint8Array, at: number, mark: Uint8Array): Frame | null {
  const directoryAt = at + HEADER_BYTES;
  if (directoryAt > bytes.length) return null;
  for (let i = 0; i < MARK_BYTES; i++) if (bytes[at + i] !== mark[i]) return null;
  const items = readU32(bytes, at + 16);
  const valuesAt = directoryAt + items * ITEM_BYTES;
  const end = valuesAt + readU32(bytes, at + 20);
  if (valuesAt > bytes.length || headerCrc(bytes, at, valuesAt) !== readU32(bytes, at + 28)) return null;
  const sequence = readNumber(bytes, at + 8);
  if (sequence === NOT_A_NUMBER) return null;
  return { sequence, items, directoryAt, valuesAt, end, valuesCrc: readU32(bytes, at + 24) };
}

/** False if the frame was written in part, or changed. */
export function hasWholeValues(bytes: Uint8Array, { valuesAt, end, valuesCrc }: Frame): boolean {
  return end <= bytes.length && crc32c(bytes, 0, valuesAt, end) === valuesCrc;
}

export function applyFrame(bytes: Uint8Array, { directoryAt, valuesAt }: Frame, target: FrameTarget): void {
  let valueAt = valuesAt;
  for (let at = directoryAt; at < valuesAt; at += ITEM_BYTES) {
    const length = readU32(bytes, at + ENTRY_KEY_BYTES);
    if (length === DELETED) target.delete(bytes, at);
    else if (length === CLEARED) {
      target.clear(bytes, at, at + ITEM_BYTES);
      at += ITEM_BYTES;
    } else {
      target.put(bytes, at, valueAt, length);
      valueAt += length;
    }
  }
}

/** The checksum of everything before the values, except the checksum itself. */
function headerCrc(bytes: Uint8Array, at: number, valuesAt: number): number {
  return crc32c(bytes, crc32c(bytes, 0, at, at + 28), at + HEADER_BYTES, valuesAt);
}
