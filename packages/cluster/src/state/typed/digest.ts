/** The digest of a typed state. It covers what a save keeps, so a restart does not change it. */

import { types } from 'node:util';
import { hashOf } from '../values.js';
import { bytesOf, isScalar, PIECE_LENGTH, type Visitor, Walk } from './walk.js';

/** Members compare only digests of the same method. Any change of the texts here, or of the steps of a `Walk`, needs a new one. */
const METHOD = 2;
const VALUES_PER_PART = 20_000;
/** A longer text is replaced by its hash. */
const MAX_TEXT_CHARACTERS = 2048;

const DESCRIBE: Visitor = {
  begin: describe,
  add(text, key, part) {
    const joined = typeof key === 'string' ? `${text}${key.length}:${key}(${part})` : `${text}(${part})`;
    return joined.length > MAX_TEXT_CHARACTERS ? `#${hashOf(joined)}` : joined;
  },
};

export function wholeDigest(data: object): string {
  const walk = new Walk(data, 'state', DESCRIBE);
  walk.advance(Number.POSITIVE_INFINITY);
  return walk.result as string;
}

/** A digest that is computed in parts, between which commands are applied. */
export class PartialDigest {
  readonly #walk: Walk;
  readonly #scope: string;

  /** `scope` names the fields that `data` covers. */
  constructor(data: object, scope: string) {
    this.#walk = new Walk(data, 'state', DESCRIBE);
    this.#scope = scope;
  }

  /** The paths of the objects that have too many fields to be covered. */
  get skipped(): readonly string[] {
    return this.#walk.skipped;
  }

  /** Returns the hash after the last part, and null before. */
  addPart(): string | null {
    return this.#walk.advance(VALUES_PER_PART) ? hashOf(this.#walk.result as string) : null;
  }

  /** Equal states have equal hashes if this is equal too. `hasChanged` says whether a command ran between the parts. */
  basis(hasChanged: boolean): string {
    const { shortcuts, size, skipped } = this.#walk;
    // A constant of the app's code is one object in a running member, but not after a restart. Then the parts end at other
    // values, and see other commands.
    const sharing = shortcuts === 0 || size < VALUES_PER_PART ? 'none' : hasChanged ? shortcuts : 'any';
    return hashOf(JSON.stringify([METHOD, this.#scope, skipped, sharing]));
  }
}

function describe(value: unknown): string {
  if (typeof value === 'string') return value.length > PIECE_LENGTH ? '"' : `${value.length}"${value}`;
  if (typeof value === 'function') return 'function';
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? `${value}n` : String(value);
  if (Object.getPrototypeOf(value) === Object.prototype) return '{';
  if (Array.isArray(value)) return '[';
  if (types.isMap(value)) return 'Map';
  if (types.isSet(value)) return 'Set';
  const bytes = bytesOf(value);
  if (bytes !== null) return bytes.length > PIECE_LENGTH ? 'Bytes' : `Bytes${Buffer.from(bytes).toString('base64')}`;
  if (types.isNativeError(value)) return `Error${describe(value.message)}`;
  return isScalar(value) ? `Scalar${describe(String(value.valueOf()))}` : '{';
}
