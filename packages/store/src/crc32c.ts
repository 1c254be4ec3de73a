/**
 * CRC32C (Castagnoli, reflected polynomial 0x82F63B78) by table. Short inputs are read by bytes, long ones as words,
 * which is 1.6 times as fast but needs a view. A native addon is slower up to a kilobyte, by the cost of its call, twice
 * as fast above, and takes 12 MB of memory.
 */

const POLYNOMIAL = 0x82f63b78;
const TABLES = buildTables();
/** From this length on, the view is worth its cost. The tables fit only the words of a little-endian machine. */
const LONG_BYTES = new Uint8Array(Uint16Array.of(1).buffer)[0] === 1 ? 512 : Number.POSITIVE_INFINITY;

/** Table k at offset 256 * k: the checksum of a byte followed by k zero bytes. */
function buildTables(): Int32Array {
  const tables = new Int32Array(16 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    tables[byte] = crc;
  }
  for (let at = 256; at < tables.length; at++) {
    const previous = tables[at - 256] as number;
    tables[at] = (previous >>> 8) ^ (tables[previous & 0xff] as number);
  }
  return tables;
}

/**
 * The checksum of `bytes[from..to)` as an unsigned 32-bit number. `seed` is the checksum of what comes before:
 * `crc32c(b, crc32c(a))` is the checksum of a followed by b.
 */
export function crc32c(bytes: Uint8Array, seed = 0, from = 0, to = bytes.length): number {
  if (to - from < LONG_BYTES || to > bytes.length) return ~overBytes(~seed, bytes, from, to) >>> 0;
  const aligned = from + (-(bytes.byteOffset + from) & 3);
  const words = new Int32Array(bytes.buffer, bytes.byteOffset + aligned, ((to - aligned) >>> 4) << 2);
  const crc = overWords(overBytes(~seed, bytes, from, aligned), words);
  return ~overBytes(crc, bytes, aligned + words.byteLength, to) >>> 0;
}

/** Four words a step. */
function overWords(before: number, words: Int32Array): number {
  let crc = before;
  for (let at = 0; at < words.length; at += 4) {
    crc =
      ofWord(words[at + 3] as number, 0) ^
      ofWord(words[at + 2] as number, 1024) ^
      ofWord(words[at + 1] as number, 2048) ^
      ofWord((words[at] as number) ^ crc, 3072);
  }
  return crc;
}

/** `table` is the offset of the table for the word's last byte. */
function ofWord(word: number, table: number): number {
  return (
    (TABLES[table + 768 + (word & 0xff)] as number) ^
    (TABLES[table + 512 + ((word >>> 8) & 0xff)] as number) ^
    (TABLES[table + 256 + ((word >>> 16) & 0xff)] as number) ^
    (TABLES[table + (word >>> 24)] as number)
  );
}

/** Eight bytes a step. */
function overBytes(before: number, bytes: Uint8Array, from: number, to: number): number {
  let crc = before;
  let at = from;
  // The casts are sound: every index is below `to`, and the tables have 4,096 entries.
  for (const end = to - 7; at < end; at += 8) {
    crc ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    crc =
      ofWord(crc, 1024) ^
      (TABLES[768 + (bytes[at + 4] as number)] as number) ^
      (TABLES[512 + (bytes[at + 5] as number)] as number) ^
      (TABLES[256 + (bytes[at + 6] as number)] as number) ^
      (TABLES[bytes[at + 7] as number] as number);
  }
  for (; at < to; at++) crc = (crc >>> 8) ^ (TABLES[(crc ^ (bytes[at] as number)) & 0xff] as number);
  return crc;
}
