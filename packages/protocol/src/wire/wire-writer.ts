// A growing buffer for protobuf fields and frames. `reserve` makes room, the following writes do not check it, and
// `take` returns the written bytes. Their memory is never written again, so a socket may keep it.
import { clampInt64, clampUint64, highHalf, highHalfOfLast, lowHalf, lowHalfOfBigint } from './int64.js';
import { utf8Length, writeUtf8 } from './utf8.js';
import { EMPTY_BYTES } from './wire-reader.js';

const SLAB_BYTES = 16 * 1024;
/** Between its two limits, a new slab has room for this many writes like the present one. */
const WRITES_PER_SLAB = 8;

export class WireWriter {
  // start <= pos <= buf.length; bytes below start were taken and belong to others
  private buf: Uint8Array;
  private start = 0;
  private pos = 0;
  private readonly slabBytes: number;
  private readonly leastSlabBytes: number;

  /**
   * @param slabBytes bytes allocated at once; the result of `take` keeps its whole slab in memory
   * @param leastSlabBytes if it is less, slabs stay this small while little is written between two takes
   */
  constructor(slabBytes: number = SLAB_BYTES, leastSlabBytes: number = slabBytes) {
    this.slabBytes = slabBytes;
    this.leastSlabBytes = leastSlabBytes;
    this.buf = allocate(leastSlabBytes);
  }

  /** Bytes written since the last `take`. */
  get length(): number {
    return this.pos - this.start;
  }

  /** Makes room for `count` more bytes. Every write below needs its room reserved. */
  reserve(count: number): void {
    if (this.pos + count > this.buf.length) this.grow(count);
  }

  private grow(count: number): void {
    const written = this.pos - this.start;
    const needed = written + count;
    const slabBytes = Math.max(this.leastSlabBytes, Math.min(this.slabBytes, WRITES_PER_SLAB * needed));
    // Doubling what is already written keeps copying linear; a fresh message larger than a slab gets exactly its size.
    const next = allocate(Math.max(slabBytes, written === 0 ? needed : needed * 2));
    next.set(this.buf.subarray(this.start, this.pos));
    this.buf = next;
    this.start = 0;
    this.pos = written;
  }

  /** Returns the bytes since the last `take`; they belong to the caller. */
  take(): Uint8Array {
    const taken = this.peek();
    this.start = this.pos;
    return taken;
  }

  /** Returns a view of the bytes since the last `take`. After `discard` or `truncate`, new writes overwrite it. */
  peek(): Uint8Array {
    const buf = this.buf;
    return new Uint8Array(buf.buffer, buf.byteOffset + this.start, this.pos - this.start);
  }

  /** Discards the bytes since the last `take`. */
  discard(): void {
    this.pos = this.start;
  }

  /** Gives up a slab that is longer than `maxBytes`, unless it has bytes that were not taken. */
  shrink(maxBytes: number): void {
    if (this.buf.length <= Math.max(maxBytes, this.leastSlabBytes) || this.pos > this.start) return;
    this.buf = EMPTY_BYTES;
    this.start = 0;
    this.pos = 0;
  }

  /** Keeps only the first `length` bytes since the last `take`. */
  truncate(length: number): void {
    this.pos = this.start + length;
  }

  byte(value: number): void {
    this.buf[this.pos++] = value;
  }

  uint32le(value: number): void {
    this.setUint32le(this.pos, value);
    this.pos += 4;
  }

  /** Overwrites four bytes, `at` counted from the last `take`. */
  patchUint32le(at: number, value: number): void {
    this.setUint32le(this.start + at, value);
  }

  private setUint32le(at: number, value: number): void {
    const buf = this.buf;
    buf[at] = value;
    buf[at + 1] = value >>> 8;
    buf[at + 2] = value >>> 16;
    buf[at + 3] = value >>> 24;
  }

  /** An unsigned 32-bit integer, also a tag or a length. */
  varint32(value: number): void {
    const buf = this.buf;
    let rest = value;
    while (rest > 0x7f) {
      buf[this.pos++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    buf[this.pos++] = rest;
  }

  private varint64(low: number, high: number): void {
    const buf = this.buf;
    let lo = low;
    let hi = high;
    while (hi > 0) {
      buf[this.pos++] = (lo & 0x7f) | 0x80;
      lo = ((lo >>> 7) | (hi << 25)) >>> 0;
      hi >>>= 7;
    }
    this.varint32(lo);
  }

  int64(value: number): void {
    const whole = clampInt64(value);
    this.varint64(lowHalf(whole), highHalf(whole));
  }

  uint64(value: number): void {
    // An id of etcd may be a bigint: see `ids.ts`.
    this.wide64(typeof value === 'bigint' ? value : clampUint64(value));
  }

  bigint64(value: bigint): void {
    const low = lowHalfOfBigint(value);
    this.varint64(low, highHalfOfLast());
  }

  wide64(value: number | bigint): void {
    if (typeof value === 'bigint') this.bigint64(value);
    else this.int64(value);
  }

  uint32(value: number): void {
    this.varint32(value >>> 0);
  }

  int32(value: number): void {
    const whole = value | 0;
    if (whole < 0) this.varint64(whole >>> 0, 0xffff_ffff);
    else this.varint32(whole);
  }

  bool(value: boolean): void {
    this.buf[this.pos++] = value ? 1 : 0;
  }

  /** A length and the bytes. */
  bytes(value: Uint8Array): void {
    this.varint32(value.length);
    this.raw(value);
  }

  /** The bytes alone. */
  raw(value: Uint8Array): void {
    this.buf.set(value, this.pos);
    this.pos += value.length;
  }

  /** A length and the text as UTF-8; a lone surrogate becomes U+FFFD. */
  string(value: string): void {
    this.varint32(utf8Length(value));
    this.pos += writeUtf8(value, this.buf.subarray(this.pos));
  }
}

// The memory is about to be written and need not be zeroed; browsers always zero it.
function allocate(bytes: number): Uint8Array {
  return typeof Buffer === 'undefined' ? new Uint8Array(bytes) : Buffer.allocUnsafeSlow(bytes);
}

// Encoding is synchronous and takes its bytes before it returns, so all messages can share one buffer.
const shared = new WireWriter();

/** A writer with room for one message of `size` bytes; only for generated code, which takes before anything else runs. */
export function beginMessage(size: number): WireWriter {
  // A large message gets an allocation of its own: otherwise a slab would be left half empty, and the large message
  // kept in memory by small ones.
  const writer = size > SLAB_BYTES / 4 ? new WireWriter(size) : shared;
  writer.discard();
  writer.reserve(size);
  return writer;
}
