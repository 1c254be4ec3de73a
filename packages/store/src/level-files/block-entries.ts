/**
 * Reads the entries of one block of a LevelDB table, in order. An entry stores only the part of its key that differs from
 * the key before it. This file checks no checksum, and no content makes it throw.
 */
import { ByteReader, readU32 } from './byte-reader.js';
import { WriteType } from './salvaged-write.js';

/** In data blocks and the index, a stored key ends with one byte for the type of the write and seven for its sequence number. */
const TAG_BYTES = 8;
const RESTART_BYTES = 4;

/** The accessors describe the current entry, and are valid after `next` has returned true. */
export class BlockEntries {
  readonly #block: Uint8Array;
  // The getters of these two are too slow to call for each entry.
  readonly #buffer: ArrayBufferLike;
  readonly #byteOffset: number;
  readonly #reader: ByteReader;
  // The stored key is the first `#storedBytes` of `#stored`.
  #stored = new Uint8Array(32);
  #storedBytes = 0;
  #valueAt = 0;
  #isBroken: boolean;

  /** `block` is not compressed, and has no trailer. */
  constructor(block: Uint8Array) {
    // The block ends with the offsets of the entries that have a whole key, and their count.
    const end = block.length - RESTART_BYTES * (1 + readU32(block, block.length - RESTART_BYTES));
    this.#block = block;
    this.#buffer = block.buffer;
    this.#byteOffset = block.byteOffset;
    this.#isBroken = end < 0;
    this.#reader = new ByteReader(block, 0, Math.max(0, end));
  }

  /** True if `next` has stopped at bytes that do not parse. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  get isDeletion(): boolean {
    return this.#stored[this.#storedBytes - TAG_BYTES] === WriteType.Deletion;
  }

  /** LevelDB's sequence number, which increases with each write. Only the low 48 bits are read, since no store needs more. */
  get sequence(): number {
    const at = this.#storedBytes - TAG_BYTES + 1;
    return readU32(this.#stored, at) + (readU32(this.#stored, at + 4) & 0xffff) * 2 ** 32;
  }

  /** Moves to the next entry. False at the end, or if the block is broken. */
  next(): boolean {
    const reader = this.#reader;
    if (this.#isBroken || reader.done) return false;
    const shared = reader.varint();
    const unshared = reader.varint();
    const valueBytes = reader.varint();
    const keyAt = reader.at;
    reader.skip(unshared + valueBytes);
    this.#isBroken = reader.overrun || shared > this.#storedBytes || shared + unshared < TAG_BYTES;
    if (this.#isBroken) return false;
    this.#storedBytes = shared + unshared;
    if (this.#storedBytes > this.#stored.length) this.#grow();
    const block = this.#block;
    const stored = this.#stored;
    for (let i = 0; i < unshared; i++) stored[shared + i] = block[keyAt + i] as number;
    this.#valueAt = keyAt + unshared;
    return true;
  }

  /** A copy of the key, without its tag. */
  key(): Buffer {
    const stored = this.#stored;
    const length = this.#storedBytes - TAG_BYTES;
    const key = Buffer.allocUnsafe(length);
    for (let i = 0; i < length; i++) key[i] = stored[i] as number;
    return key;
  }

  /** A view of the block. */
  value(): Uint8Array {
    return new Uint8Array(this.#buffer, this.#byteOffset + this.#valueAt, this.#reader.at - this.#valueAt);
  }

  #grow(): void {
    const larger = new Uint8Array(2 * this.#storedBytes);
    larger.set(this.#stored);
    this.#stored = larger;
  }
}
