/**
 * CRC32C (Castagnoli, reflected polynomial 0x82F63B78) by table. Long inputs go to WebAssembly, which is several times
 * as fast. A native addon takes 12 MB of memory, and the cost of its call makes it slower up to a kilobyte.
 */
import { MAX_INPUT_BYTES, WasmCrc32c } from './wasm-crc32c.js';

const POLYNOMIAL = 0x82f63b78;
const TABLES = buildTables();
/** From this length on, the copy into WebAssembly's memory is worth its cost. */
const LONG_BYTES = 128;

/** Element k is what 2^k more bytes multiply a checksum by. The highest bit stands for x^0, so the first one is x^8. */
const SHIFTS = new Int32Array(32).fill(1 << 23);
for (let k = 1; k < SHIFTS.length; k++) SHIFTS[k] = multiply(SHIFTS[k - 1] as number, SHIFTS[k - 1] as number);

/** Undefined until the first long input. */
let wasm: WasmCrc32c | null | undefined;

/** Table k at offset 256 * k: the checksum of a byte followed by k zero bytes. */
function buildTables(): Int32Array {
  const tables = new Int32Array(8 * 256);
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
  const isLong = to - from >= LONG_BYTES && from >= 0 && to <= bytes.length;
  return ~(isLong ? overLong(~seed, bytes, from, to) : overBytes(~seed, bytes, from, to)) >>> 0;
}

/** The checksum of two inputs in a row, computed from their own checksums and the length of the second. */
export function joinCrc32c(first: number, second: number, secondBytes: number): number {
  let shifted = first | 0;
  for (let k = 0, rest = secondBytes; rest !== 0; k++, rest >>>= 1) {
    if ((rest & 1) !== 0) shifted = multiply(shifted, SHIFTS[k] as number);
  }
  return (shifted ^ second) >>> 0;
}

/** The product of two polynomials, modulo that of the checksum. */
function multiply(a: number, b: number): number {
  let product = 0;
  for (let bits = a, term = b; bits !== 0; bits <<= 1) {
    product ^= term & (bits >> 31);
    term = (term >>> 1) ^ (POLYNOMIAL & -(term & 1));
  }
  return product;
}

function overLong(before: number, bytes: Uint8Array, from: number, to: number): number {
  if (wasm === undefined) wasm = WasmCrc32c.create(TABLES);
  if (wasm === null) return overBytes(before, bytes, from, to);
  let crc = before;
  for (let at = from; at < to; at += MAX_INPUT_BYTES)
    crc = wasm.update(crc, bytes, at, Math.min(to, at + MAX_INPUT_BYTES));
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
  // The casts are sound: every index is below `to`, and the tables have 2,048 entries.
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
