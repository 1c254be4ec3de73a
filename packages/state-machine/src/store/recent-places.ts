/**
 * Where recently written values are, which spares their reads a lookup in LevelDB. It is a table of fixed size without
 * keys, so a place is only a hint: the caller must verify that the record there belongs to the key.
 */
import { crc32c } from '@understudy/store';
import type { Place } from './pointer.js';

const SLOTS = 64 * 1024;
/** A slot has the hash of the key, and the file, position and length of the value. A length of 0 marks it as empty. */
const FIELDS = 4;

export class RecentPlaces {
  #table: Uint32Array | null = null;

  get(key: Uint8Array): Place | null {
    const table = this.#table;
    const hash = crc32c(key);
    const slot = slotOf(hash);
    if (table === null || table[slot] !== hash || table[slot + 3] === 0) return null;
    return { file: table[slot + 1] as number, at: table[slot + 2] as number, length: table[slot + 3] as number };
  }

  set(key: Uint8Array, { file, at, length }: Place): void {
    const hash = crc32c(key);
    this.#table ??= new Uint32Array(SLOTS * FIELDS);
    this.#table.set([hash, file, at, length], slotOf(hash));
  }

  delete(key: Uint8Array): void {
    const hash = crc32c(key);
    if (this.#table?.[slotOf(hash)] === hash) this.#table[slotOf(hash) + 3] = 0;
  }
}

function slotOf(hash: number): number {
  return (hash & (SLOTS - 1)) * FIELDS;
}
