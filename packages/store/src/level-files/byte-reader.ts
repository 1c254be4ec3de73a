/** Reads LevelDB's varints and strings in order. Reading beyond the end sets `overrun` instead of throwing. */

export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #at: number;
  #overrun = false;

  constructor(bytes: Uint8Array, from = 0, to = bytes.length) {
    this.#bytes = bytes;
    this.#at = from;
    this.#end = to;
  }

  get at(): number {
    return this.#at;
  }

  get done(): boolean {
    return this.#overrun || this.#at >= this.#end;
  }

  /** True if something was read beyond the end; its value is meaningless. */
  get overrun(): boolean {
    return this.#overrun;
  }

  /** Seven bits a byte, the lowest first. Values above 2^53 are inexact, but no file is that large. */
  varint(): number {
    let value = 0;
    for (let scale = 1; scale <= 2 ** 63; scale *= 128) {
      if (this.#at >= this.#end) break;
      const byte = this.#bytes[this.#at++] as number;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    this.#overrun = true;
    return 0;
  }

  skip(length: number): void {
    if (length > this.#end - this.#at) this.#overrun = true;
    else this.#at += length;
  }
}

export function readU32(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >>> 0
  );
}

/** LevelDB stores checksums rotated and shifted, so that a checksum over bytes that contain checksums stays useful. */
export function unmaskChecksum(masked: number): number {
  const rotated = (masked - 0xa282ead8) >>> 0;
  return ((rotated >>> 17) | (rotated << 15)) >>> 0;
}
