/**
 * The hash that links each entry record to the previous one. It has 64 bits and is not cryptographic: it must detect a
 * disk that returns an old block or loses one, not an attacker, and a match by chance is too rare to matter. It covers
 * an entry's header and the CRC32C of its data instead of the data: the record's own check ties the data to its CRC, so
 * a link costs about 30 ns whatever the entry's size.
 */

/** Two unsigned 32-bit halves. */
export interface Chain {
  readonly hi: number;
  readonly lo: number;
}

/** The chain before the first entry of a new log. */
export const CHAIN_START: Chain = Object.freeze({ hi: 0, lo: 0 });

export function sameChain(a: Chain, b: Chain): boolean {
  return a.hi === b.hi && a.lo === b.lo;
}

/** The chain of a log that begins after a snapshot of `index` and `term`. */
export function chainAfterSnapshot(index: number, term: number): Chain {
  const chain = new RollingChain(CHAIN_START);
  chain.extend(0, 0, index, term, 0);
  return chain.value();
}

/**
 * The chain that `extend` turns into `after` with the same arguments. Each step is one to one, so a log can begin after
 * an entry whose own record is lost. The factors are the inverses, modulo 2^32, of those in `extend`.
 */
export function rewindChain(after: Chain, ...link: Parameters<RollingChain['extend']>): Chain {
  const [type, length, index, term, dataCrc] = link;
  const halves = (value: number): number[] => [value % 0x1_0000_0000, Math.floor(value / 0x1_0000_0000)];
  let hi = undoAvalanche(after.hi) - after.lo;
  let lo = undoAvalanche(after.lo) - hi;
  for (const word of [type, length, ...halves(index), ...halves(term), dataCrc].reverse()) {
    hi = (Math.imul((hi >>> 15) | (hi << 17), 0x7ed1b41d) ^ lo) - word;
    lo = Math.imul((lo >>> 13) | (lo << 19), 0xa5cb9243) ^ word;
  }
  return { hi: hi >>> 0, lo: lo >>> 0 };
}

export class RollingChain {
  // Signed 32-bit numbers during the calculation.
  #hi: number;
  #lo: number;

  constructor(from: Chain) {
    this.#hi = from.hi | 0;
    this.#lo = from.lo | 0;
  }

  get hi(): number {
    return this.#hi >>> 0;
  }

  get lo(): number {
    return this.#lo >>> 0;
  }

  value(): Chain {
    return { hi: this.hi, lo: this.lo };
  }

  /** Continues from a link that was read: the records after it can be checked even if that link is wrong. */
  moveTo(hi: number, lo: number): void {
    this.#hi = hi | 0;
    this.#lo = lo | 0;
  }

  extend(type: number, length: number, index: number, term: number, dataCrc: number): void {
    this.#mix(type);
    this.#mix(length);
    this.#mix(index % 0x1_0000_0000);
    this.#mix(Math.floor(index / 0x1_0000_0000));
    this.#mix(term % 0x1_0000_0000);
    this.#mix(Math.floor(term / 0x1_0000_0000));
    this.#mix(dataCrc);
    this.#finish();
  }

  /** For a given word, each half is mapped one to one, so no step loses information. */
  #mix(word: number): void {
    const lo = Math.imul(this.#lo ^ word, 0x85ebca6b);
    this.#lo = (lo << 13) | (lo >>> 19);
    const hi = Math.imul((this.#hi + word) ^ this.#lo, 0xc2b2ae35);
    this.#hi = (hi << 15) | (hi >>> 17);
  }

  /** Mixes every bit of the link into both halves. */
  #finish(): void {
    this.#lo = (this.#lo + this.#hi) | 0;
    this.#lo = avalanche(this.#lo);
    this.#hi = (this.#hi + this.#lo) | 0;
    this.#hi = avalanche(this.#hi);
  }
}

function avalanche(word: number): number {
  let mixed = word ^ (word >>> 16);
  mixed = Math.imul(mixed, 0x7feb352d);
  mixed ^= mixed >>> 15;
  mixed = Math.imul(mixed, 0x846ca68b);
  return mixed ^ (mixed >>> 16);
}

function undoAvalanche(mixed: number): number {
  let word = Math.imul(mixed ^ (mixed >>> 16), 0x43021123);
  word = Math.imul(word ^ (word >>> 15) ^ (word >>> 30), 0x1d69e2a5);
  return word ^ (word >>> 16);
}
