/**
 * CRC32C in WebAssembly, whose source is crc32c.wat. Its lookups in the tables need no checks of bounds.
 *
 * A long input is first shortened to some 200 bytes with the same checksum, by XOR alone and 16 bytes at a time. The
 * checksum is a remainder, so adding a multiple of its polynomial does not change it, and x^209 + x^144 + x^54 + x^39 +
 * x^14 + 1 is one. So is its eighth power, whose terms are whole bytes apart: a byte becomes 0 if it is added to five later
 * ones instead.
 */
import { WASM_BASE64 } from './gen/crc32c-wasm.js';

const DEGREE = 209;
const STEP = 16;
const MIN_SHORTENED_BYTES = 512;
/** Copying so many bytes around the input costs less than a view of it. */
const MAX_EXTRA_BYTES = 64;

/** The memory has the tables, zeros, the input with space for zeros behind it, and the shortened input. */
const INPUT_AT = 8 * 1024 + 256;
export const MAX_INPUT_BYTES = 32 * 1024;
const RESULT_AT = INPUT_AT + MAX_INPUT_BYTES + 256;

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly addEarlier: (from: number, target: number, end: number) => void;
  readonly move: (from: number, target: number, length: number) => void;
  readonly overBytes: (register: number, from: number, to: number) => number;
}

export class WasmCrc32c {
  readonly #memory: Uint8Array;
  readonly #view: DataView;
  readonly #addEarlier: Exports['addEarlier'];
  readonly #move: Exports['move'];
  readonly #overBytes: Exports['overBytes'];

  /** Null if the process has no WebAssembly, or not the address space for it. */
  static create(tables: Int32Array): WasmCrc32c | null {
    try {
      const { Instance, Module } = (globalThis as unknown as { WebAssembly: WebAssemblyApi }).WebAssembly;
      return new WasmCrc32c(new Instance(new Module(Buffer.from(WASM_BASE64, 'base64'))).exports, tables);
    } catch {
      return null;
    }
  }

  private constructor({ memory, addEarlier, move, overBytes }: Exports, tables: Int32Array) {
    this.#memory = new Uint8Array(memory.buffer);
    this.#view = new DataView(memory.buffer);
    this.#addEarlier = addEarlier;
    this.#move = move;
    this.#overBytes = overBytes;
    for (let at = 0; at < tables.length; at++) this.#view.setInt32(4 * at, tables[at] as number, true);
  }

  /** Returns the checksum's register after `bytes[from..to)`, which are at most `MAX_INPUT_BYTES`. */
  update(register: number, bytes: Uint8Array, from: number, to: number): number {
    const memory = this.#memory;
    const length = to - from;
    if (bytes.length - length > MAX_EXTRA_BYTES) {
      memory.set(new Uint8Array(bytes.buffer, bytes.byteOffset + from, length), INPUT_AT);
    } else {
      memory.set(bytes, INPUT_AT - from);
      for (let at = INPUT_AT - from; at < INPUT_AT; at++) memory[at] = 0;
    }
    if (length < MIN_SHORTENED_BYTES) return this.#overBytes(register, INPUT_AT, INPUT_AT + length);
    return this.#overBytes(0, RESULT_AT, RESULT_AT + this.#shorten(register, length));
  }

  /** Returns the length of the result, which takes the register from 0 to where the input takes it from `register`. */
  #shorten(register: number, length: number): number {
    const resultBytes = DEGREE + ((length - DEGREE) % STEP);
    const restAt = INPUT_AT + length - resultBytes;
    this.#view.setInt32(INPUT_AT, this.#view.getInt32(INPUT_AT, true) ^ register, true);
    this.#addEarlier(INPUT_AT - DEGREE, INPUT_AT, restAt);
    // The last bytes get what the others add to them, and add nothing to each other.
    this.#move(restAt, RESULT_AT, resultBytes);
    this.#addEarlier(restAt - DEGREE, RESULT_AT, RESULT_AT + resultBytes);
    return resultBytes;
  }
}

/** The part of the WebAssembly API that is used here; Node's types lack it. */
interface WebAssemblyApi {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { exports: Exports };
}
