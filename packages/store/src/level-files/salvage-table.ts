/** Reads the writes of a LevelDB table that may be damaged or truncated. No content makes it throw. */
import { crc32c } from '../crc32c.js';
import { ByteReader, readU32, unmaskChecksum } from './byte-reader.js';
import { verifyOrCorrect } from './correct-bit.js';
import { type SalvagedWrite, WriteType } from './salvaged-write.js';
import { decompressSnappy } from './snappy.js';
import { type BlockHandle, FOOTER_BYTES, readHandle, readHandles, TRAILER_BYTES, UNCOMPRESSED } from './table.js';

const SNAPPY = 1;
/** A stored key ends with one byte for the type of the write and seven for its sequence number. */
const TAG_BYTES = 8;

/** The data blocks in order. Without a usable index, they end before the first damaged one. */
export function dataBlocksOf(table: Uint8Array): Iterable<BlockHandle> {
  const footer = new ByteReader(table, Math.max(0, table.length - FOOTER_BYTES));
  // The handle of the metaindex comes first.
  readHandle(footer);
  const index = readHandle(footer);
  return (verifyBlock(table, index) ? readHandles(table, index) : null) ?? blocksByChecksum(table);
}

/** The writes of a data block, as far as they parse. */
export function writesOfBlock(table: Uint8Array, handle: BlockHandle): SalvagedWrite[] {
  const isIntact = verifyBlock(table, handle);
  const raw = table.subarray(handle.offset, handle.offset + handle.size);
  const content = table[handle.offset + handle.size] === UNCOMPRESSED ? raw : decompressSnappy(raw);
  if (content === null) return [];
  const block = Buffer.from(content.buffer, content.byteOffset, content.length);
  const reader = new ByteReader(block, 0, block.length - 4 - 4 * readU32(block, block.length - 4));
  const writes: SalvagedWrite[] = [];
  for (let stored = Buffer.alloc(0); !reader.done;) {
    const [shared, unshared, valueBytes] = [reader.varint(), reader.varint(), reader.varint()];
    const valueAt = reader.at + unshared;
    const tagAt = shared + unshared - TAG_BYTES;
    reader.skip(unshared + valueBytes);
    if (reader.overrun || shared > stored.length || tagAt < 1) break;
    stored = Buffer.concat([stored.subarray(0, shared), block.subarray(valueAt - unshared, valueAt)]);
    const value = stored[tagAt] === WriteType.Deletion ? null : block.subarray(valueAt, reader.at);
    const sequence = stored.readUIntLE(tagAt + 1, 6);
    writes.push({ key: stored.toString('latin1', 0, tagAt), value, sequence, isIntact });
  }
  return writes;
}

function verifyBlock(table: Uint8Array, { offset, size }: BlockHandle): boolean {
  const end = offset + size;
  if (end + TRAILER_BYTES > table.length) return false;
  return verifyOrCorrect(table.subarray(offset, end + 1), unmaskChecksum(readU32(table, end + 1)));
}

/** A block ends where the checksum of its bytes follows. */
function* blocksByChecksum(table: Uint8Array): Generator<BlockHandle> {
  let [offset, summedTo, checksum] = [0, 0, 0];
  for (let end = 0; end + TRAILER_BYTES <= table.length; end++) {
    if (end < offset || (table[end] as number) > SNAPPY) continue;
    checksum = crc32c(table, checksum, summedTo, end + 1);
    summedTo = end + 1;
    if (checksum !== unmaskChecksum(readU32(table, end + 1))) continue;
    const handle = { offset, size: end - offset };
    // The filter block follows the data, and does not parse as entries.
    if (writesOfBlock(table, handle).length === 0) return;
    yield handle;
    offset = end + TRAILER_BYTES;
    [summedTo, checksum] = [offset, 0];
  }
}
