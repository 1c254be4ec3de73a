/**
 * The ids of the latest commands, with their results, so that a retry is applied once. Dissertation, section 6.3. Which
 * ids are kept decides what is applied, so it depends on their number alone: the size of a result may vary with Node.
 */

import { deserialize } from 'node:v8';
import { encodeClone } from './clone-format.js';
import { fitsJson } from './values.js';

/** Part of the format: all members must forget an id at the same entry. */
export const MAX_IDS = 50_000;
export const MAX_RESULT_CHARACTERS = 8 * 1024 * 1024;
/** A structured clone begins with the byte 0xff, and no JSON with this character. */
const CLONE_START = '/';

/** The result is JSON or a structured clone in base64; null if it is not kept. `name` is that of a typed command. */
type Row = [id: string, index: number, result: string | null, name?: string];

export interface SavedIds {
  readonly forgottenIndex: number;
  /** The oldest first. */
  readonly rows: readonly Row[];
}

export class AppliedIds {
  /** The last command whose id was dropped; every later one is known. */
  forgottenIndex: number;
  readonly #byId = new Map<string, Row>();
  /** Row number n is at n % MAX_IDS. */
  readonly #ring: Row[] = [];
  /** count - MAX_IDS <= firstWithResult <= count */
  #count = 0;
  #firstWithResult = 0;
  #characters = 0;

  constructor(saved?: SavedIds) {
    this.forgottenIndex = saved?.forgottenIndex ?? 0;
    for (const row of saved?.rows ?? []) this.#append(row);
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  has(id: string): boolean {
    return this.#byId.has(id);
  }

  nameOf(id: string): string | undefined {
    return this.#byId.get(id)?.[3];
  }

  /** Returns a new copy; null if the result is not kept. */
  resultOf(id: string): { readonly value: unknown } | null {
    const result = this.#byId.get(id)?.[2] ?? null;
    if (result === null) return null;
    if (!result.startsWith(CLONE_START)) return { value: JSON.parse(result) };
    try {
      return { value: deserialize(Buffer.from(result, 'base64')) };
    } catch {
      // 0.2.0 has kept results that are too deep to be read.
      return null;
    }
  }

  add(id: string, index: number, result: unknown, name?: string): void {
    const text = encodeResult(result);
    this.#append(name === undefined ? [id, index, text] : [id, index, text, name]);
  }

  copy(): AppliedIds {
    const { forgottenIndex, rows } = this.save();
    return new AppliedIds({ forgottenIndex, rows: rows.map((row) => [...row]) });
  }

  save(): SavedIds {
    const oldest = this.#count % MAX_IDS;
    return { forgottenIndex: this.forgottenIndex, rows: this.#ring.slice(oldest).concat(this.#ring.slice(0, oldest)) };
  }

  #append(row: Row): void {
    const oldest = this.#ring[this.#count % MAX_IDS];
    if (oldest !== undefined) {
      if (this.#firstWithResult === this.#count - MAX_IDS) this.#dropResult();
      this.#byId.delete(oldest[0]);
      this.forgottenIndex = oldest[1];
    }
    this.#ring[this.#count % MAX_IDS] = row;
    this.#byId.set(row[0], row);
    this.#count += 1;
    this.#characters += row[2]?.length ?? 0;
    while (this.#characters > MAX_RESULT_CHARACTERS) this.#dropResult();
  }

  #dropResult(): void {
    const row = this.#ring[this.#firstWithResult % MAX_IDS] as Row;
    this.#firstWithResult += 1;
    this.#characters -= row[2]?.length ?? 0;
    row[2] = null;
  }
}

const UNDEFINED = encodeClone(undefined).toString('base64');

function encodeResult(result: unknown): Row[2] {
  if (result === undefined) return UNDEFINED;
  try {
    const text = fitsJson(result) ? JSON.stringify(result) : encodeClone(result).toString('base64');
    // One result must not displace all others.
    return text.length <= MAX_RESULT_CHARACTERS / 2 ? text : null;
  } catch {
    return null;
  }
}
