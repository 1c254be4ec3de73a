/** The HPACK encoders (RFC 7541), without Huffman code. Names must be lower case; names and values are Latin-1. */
import { WireWriter } from '@understudy/protocol';
import { FIELD_OVERHEAD_BYTES, STATIC_TABLE_LENGTH } from './hpack-decoder.js';
import { DEFAULT_TABLE_BYTES } from './http2-frames.js';
import type { HeaderMap } from './request-headers.js';

/** The first byte of an integer: its fixed bits, and the largest value of the others (sections 5.1 and 6). */
interface Prefix {
  readonly bits: number;
  readonly max: number;
}

const INDEXED: Prefix = { bits: 0x80, max: 0x7f };
const INSERTED_LITERAL: Prefix = { bits: 0x40, max: 0x3f };
const LITERAL: Prefix = { bits: 0, max: 0x0f };
const STRING_LENGTH: Prefix = { bits: 0, max: 0x7f };
const MAX_INTEGER_BYTES = 6;
const STATUS_200_INDEX = 8;
/** In place of an index: the name follows as a string. */
const NEW_NAME = 0;
const SLAB_BYTES = 4096;

const sharedWriter = new WireWriter(SLAB_BYTES);

/** Uses no dynamic table, so the block is valid on every connection: most that the server sends are encoded only once. */
export function encodeFields(fields: HeaderMap): Uint8Array {
  for (const name in fields) {
    const value = fields[name];
    if (name === ':status' && value === '200') writeInteger(sharedWriter, INDEXED, STATUS_200_INDEX);
    else if (value !== undefined) writeLiteral(sharedWriter, LITERAL, NEW_NAME, name, value);
  }
  return sharedWriter.take();
}

/**
 * Encodes the requests of one connection, which must be sent in the same order. The dynamic table gets every path and the
 * first value of every other name, until it is full. Nothing is evicted, and deadlines or trace ids cannot fill it.
 */
export class RequestEncoder {
  readonly #writer = new WireWriter(SLAB_BYTES);
  /** By name: the positions of its first entry and of each value. The oldest entry of the table is at 0. */
  readonly #entries = new Map<string, { readonly first: number; readonly values: Map<string, number> }>();
  #length = 0;
  #freeBytes = DEFAULT_TABLE_BYTES;

  add(name: string, value: string): void {
    const known = this.#entries.get(name);
    const position = known?.values.get(value);
    if (position !== undefined) {
      writeInteger(this.#writer, INDEXED, this.#indexOf(position));
      return;
    }
    const nameIndex = known === undefined ? NEW_NAME : this.#indexOf(known.first);
    const isInserted = (known === undefined || name === ':path') && this.#insert(name, value);
    writeLiteral(this.#writer, isInserted ? INSERTED_LITERAL : LITERAL, nameIndex, name, value);
  }

  /** The block of the fields that were added since the last call. */
  take(): Uint8Array {
    return this.#writer.take();
  }

  /** Later blocks do not use the dynamic table. */
  dropTable(): void {
    this.#entries.clear();
    this.#freeBytes = 0;
  }

  /** False if the field does not fit. */
  #insert(name: string, value: string): boolean {
    const bytes = name.length + value.length + FIELD_OVERHEAD_BYTES;
    if (bytes > this.#freeBytes) return false;
    const entry = this.#entries.get(name) ?? { first: this.#length, values: new Map<string, number>() };
    entry.values.set(value, this.#length);
    this.#entries.set(name, entry);
    this.#length += 1;
    this.#freeBytes -= bytes;
    return true;
  }

  #indexOf(position: number): number {
    return STATIC_TABLE_LENGTH + this.#length - position;
  }
}

function writeLiteral(writer: WireWriter, prefix: Prefix, nameIndex: number, name: string, value: string): void {
  writeInteger(writer, prefix, nameIndex);
  if (nameIndex === NEW_NAME) writeString(writer, name);
  writeString(writer, value);
}

function writeString(writer: WireWriter, text: string): void {
  writeInteger(writer, STRING_LENGTH, text.length);
  writer.reserve(text.length);
  for (let at = 0; at < text.length; at += 1) writer.byte(text.charCodeAt(at));
}

function writeInteger(writer: WireWriter, { bits, max }: Prefix, value: number): void {
  writer.reserve(MAX_INTEGER_BYTES);
  writer.byte(bits | Math.min(value, max));
  if (value >= max) writer.varint32(value - max);
}
