/**
 * Shortens a long input to some 200 bytes with the same CRC32C, by XOR alone. The checksum is a remainder, so adding a
 * multiple of its polynomial does not change it, and x^209 + x^144 + x^54 + x^39 + x^14 + 1 is one. So is its eighth
 * power, whose terms are whole bytes apart: a byte becomes 0 if it is added to five later ones instead.
 *
 * WebAssembly does that for 16 bytes at a time, which JavaScript cannot. Its source is crc32c-shortener.wat.
 */
import { WASM_BASE64 } from './gen/crc32c-wasm.js';

const DEGREE = 209;
const STEP = 16;

/** The memory has zeros, then the input with space for zeros behind it, then the result. */
const INPUT_AT = 256;
export const MAX_INPUT_BYTES = 32 * 1024;
const RESULT_AT = INPUT_AT + MAX_INPUT_BYTES + 256;

type AddEarlier = (from: number, target: number, end: number) => void;

export class Shortener {
  /** Has the result of `shorten`, from `resultAt` on. */
  readonly memory: Uint8Array;
  readonly resultAt = RESULT_AT;
  readonly #view: DataView;
  readonly #addEarlier: AddEarlier;

  /** Null if the process has no WebAssembly, or not the address space for it. */
  static create(): Shortener | null {
    try {
      const { Instance, Module } = (globalThis as unknown as { WebAssembly: WebAssemblyApi }).WebAssembly;
      const { memory, addEarlier } = new Instance(new Module(Buffer.from(WASM_BASE64, 'base64'))).exports;
      return new Shortener(memory.buffer, addEarlier);
    } catch {
      return null;
    }
  }

  private constructor(memory: ArrayBuffer, addEarlier: AddEarlier) {
    this.memory = new Uint8Array(memory);
    this.#view = new DataView(memory);
    this.#addEarlier = addEarlier;
  }

  /**
   * Returns the length of the result, which takes the checksum's register from 0 to where `input` takes it from
   * `register`. The input has from 256 to `MAX_INPUT_BYTES` bytes.
   */
  shorten(register: number, input: Uint8Array): number {
    const { memory } = this;
    const resultBytes = DEGREE + ((input.length - DEGREE) % STEP);
    const restAt = INPUT_AT + input.length - resultBytes;
    memory.set(input, INPUT_AT);
    this.#view.setInt32(INPUT_AT, this.#view.getInt32(INPUT_AT, true) ^ register, true);
    this.#addEarlier(INPUT_AT - DEGREE, INPUT_AT, restAt);
    // The last bytes get what the others add to them, and add nothing to each other.
    memory.copyWithin(RESULT_AT, restAt, restAt + resultBytes);
    memory.fill(0, restAt, restAt + resultBytes);
    this.#addEarlier(restAt - DEGREE, RESULT_AT, RESULT_AT + resultBytes);
    return resultBytes;
  }
}

/** The part of the WebAssembly API that is used here; Node's types lack it. */
interface WebAssemblyApi {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { exports: { memory: { buffer: ArrayBuffer }; addEarlier: AddEarlier } };
}
