/**
 * The layout of a LevelDB table, and the checksums of its blocks. LevelDB has an option to check them, which `level` does
 * not set: it would parse a damaged block, return wrong data, or end the process by an assertion.
 */
import { crc32c } from '../crc32c.js';
import { BlockEntries } from './block-entries.js';
import { ByteReader, readU32, unmaskChecksum } from './byte-reader.js';
import { decompressSnappy } from './snappy.js';

export const FOOTER_BYTES = 48;
const MAGIC_LOW = 0x8b80fb57;
const MAGIC_HIGH = 0xdb477524;
/** After each block: one byte of compression, four of checksum. */
export const TRAILER_BYTES = 5;
const UNCOMPRESSED = 0;
const NO_BYTES = new Uint8Array(0);

export interface BlockHandle {
  readonly offset: number;
  readonly size: number;
}

/** Describes a fault of the table; null if there is none. */
export function findTableFault(table: Uint8Array): string | null {
  if (table.length < FOOTER_BYTES) return `${table.length} bytes are too few`;
  if (readU32(table, table.length - 8) !== MAGIC_LOW || readU32(table, table.length - 4) !== MAGIC_HIGH) {
    return 'the footer is not that of a table';
  }
  const { metaindex, index, isBroken } = readFooter(table);
  if (isBroken) return 'the footer is broken';
  // The metaindex refers to the filter block, which a lookup relies on as much as on the data.
  for (const directory of [metaindex, index]) {
    const fault = findFaultUnder(table, directory);
    if (fault !== null) return fault;
  }
  return null;
}

/** Checks a block of handles and the blocks that they refer to. */
function findFaultUnder(table: Uint8Array, directory: BlockHandle): string | null {
  const fault = findBlockFault(table, directory);
  if (fault !== null) return fault;
  const handles = readHandles(entriesOf(table, directory));
  if (handles === null) return `the block of handles at ${directory.offset} does not parse`;
  for (const handle of handles) {
    const inner = findBlockFault(table, handle);
    if (inner !== null) return inner;
  }
  return null;
}

/** `bytes` end where the table ends. The footer has no checksum, but a wrong handle leads to a block that fails its own. */
export function readFooter(bytes: Uint8Array): { metaindex: BlockHandle; index: BlockHandle; isBroken: boolean } {
  const footer = new ByteReader(bytes, Math.max(0, bytes.length - FOOTER_BYTES), bytes.length - 8);
  return { metaindex: readHandle(footer), index: readHandle(footer), isBroken: footer.overrun };
}

/** Describes a fault of a block; null if there is none. `bytes` are the part of the table from `start` on. */
export function findBlockFault(bytes: Uint8Array, { offset, size }: BlockHandle, start = 0): string | null {
  const end = offset - start + size;
  if (end + TRAILER_BYTES > bytes.length) return `a block of ${size} bytes at ${offset} is beyond the end`;
  if (crc32c(bytes, 0, offset - start, end + 1) === unmaskChecksum(readU32(bytes, end + 1))) return null;
  return `the block of ${size} bytes at ${offset} fails its checksum`;
}

/** `bytes` are the part of the table from `start` on. A block that does not decompress counts as broken. */
export function entriesOf(bytes: Uint8Array, { offset, size }: BlockHandle, start = 0): BlockEntries {
  const end = offset - start + size;
  const raw = bytes.subarray(offset - start, end);
  return new BlockEntries(bytes[end] === UNCOMPRESSED ? raw : (decompressSnappy(raw) ?? NO_BYTES));
}

/** Reads the handles in the values of a block; null if it does not parse. */
export function readHandles(entries: BlockEntries): BlockHandle[] | null {
  const handles: BlockHandle[] = [];
  while (entries.next()) {
    const value = new ByteReader(entries.value());
    handles.push(readHandle(value));
    if (value.overrun) return null;
  }
  return entries.isBroken ? null : handles;
}

function readHandle(reader: ByteReader): BlockHandle {
  return { offset: reader.varint(), size: reader.varint() };
}
