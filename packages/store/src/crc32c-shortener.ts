/**
 * Shortens a long input to some 200 bytes with the same CRC32C, by XOR alone. The checksum is a remainder, so adding a
 * multiple of its polynomial does not change it, and x^209 + x^144 + x^54 + x^39 + x^14 + 1 is one. So is its eighth
 * power, whose terms are whole bytes apart: a byte becomes 0 if it is added to five later ones instead.
 *
 * WebAssembly does that for 16 bytes at a time, which JavaScript cannot. Its one function is assembled below.
 */

/** The distances in bytes from the highest term to the others. */
const DISTANCES = [65, 155, 170, 195, 209];
const DEGREE = 209;
const STEP = 16;

/** The memory has zeros, then the input with room for zeros behind it, then the result. */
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
      const { m, f } = new Instance(new Module(assemble())).exports;
      return new Shortener(m.buffer, f);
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

/** What is used of it; Node's types lack it. */
interface WebAssemblyApi {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { exports: { m: { buffer: ArrayBuffer }; f: AddEarlier } };
}

/**
 * A module that exports a page of memory as `m`, and this function as `f`, which works on 16 bytes:
 *
 *     do {
 *       for (const distance of DISTANCES) m[target] ^= m[from + DEGREE - distance];
 *       from += STEP;
 *       target += STEP;
 *     } while (target < end);
 */
function assemble(): Uint8Array {
  const [from, target, end] = [0, 1, 2];
  const get = (local: number): number[] => [0x20, local];
  const advance = (local: number): number[] => [...get(local), 0x41, STEP, 0x6a, 0x21, local];
  const load = (local: number, offset = 0): number[] => [
    ...get(local),
    0xfd,
    0x00,
    0,
    0x80 | (offset & 0x7f),
    offset >> 7,
  ];
  const xor = [0xfd, 0x51];
  const store = [0xfd, 0x0b, 0, 0];
  const repeatIfBelow = [0x49, 0x0d, 0];
  const loop = (...body: number[][]): number[] => [0x03, 0x40, ...body.flat(), 0x0b];
  const code = loop(
    get(target),
    load(target),
    DISTANCES.flatMap((distance) => [...load(from, DEGREE - distance), ...xor]),
    store,
    advance(from),
    advance(target),
    [...get(target), ...get(end), ...repeatIfBelow],
  );
  // Every length is below 128, and so is one byte.
  const sized = (bytes: number[]): number[] => [bytes.length, ...bytes];
  const section = (id: number, ...items: number[][]): number[] => [id, ...sized([items.length, ...items.flat()])];
  const int32 = 0x7f;
  return Uint8Array.from([
    ...[0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0], // magic number, version
    ...section(1, [0x60, ...sized([int32, int32, int32]), ...sized([])]), // types
    ...section(3, [0]), // functions
    ...section(5, [1, 1, 1]), // memories: at least and at most one page
    ...section(7, [...sized([0x6d]), 2, 0], [...sized([0x66]), 0, 0]), // exports
    ...section(10, sized([0, ...code, 0x0b])), // code, without locals
  ]);
}
