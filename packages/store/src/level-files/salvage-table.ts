/** Reads the writes of a LevelDB table that may be damaged or truncated. No content makes it throw. */
import { crc32c } from '../crc32c.js';
import { readU32, unmaskChecksum } from './byte-reader.js';
import { verifyOrCorrect } from './correct-bit.js';
import type { SalvagedWrite } from './salvaged-write.js';
import { type BlockHandle, entriesOf, readFooter, readHandles, TRAILER_BYTES } from './table.js';

const SNAPPY = 1;

/** The data blocks in order. Without a usable index, they end before the first damaged one. */
export function dataBlocksOf(table: Uint8Array): Iterable<BlockHandle> {
  const { index } = readFooter(table);
  return (verifyBlock(table, index) ? readHandles(entriesOf(table, index)) : null) ?? blocksByChecksum(table);
}

/** The writes of a data block, as far as they parse. */
export function writesOfBlock(table: Uint8Array, handle: BlockHandle): SalvagedWrite[] {
  const isIntact = verifyBlock(table, handle);
  const entries = entriesOf(table, handle);
  const writes: SalvagedWrite[] = [];
  while (entries.next()) {
    const key = entries.key().toString('latin1');
    if (key === '') break;
    const { buffer, byteOffset, length } = entries.value();
    const value = entries.isDeletion ? null : Buffer.from(buffer, byteOffset, length);
    writes.push({ key, value, sequence: entries.sequence, isIntact });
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
