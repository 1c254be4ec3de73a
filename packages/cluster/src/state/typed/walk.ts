/**
 * A depth-first walk over a user's data, in steps of bounded work. The data may change between two steps. Work is counted
 * and never timed, so members that take the same steps at the same entries see the same values.
 */

import { inspect, types } from 'node:util';

/** Reduces each value to a text. */
export interface Visitor {
  /** Gets a value before its parts. `parent[key]` is that value if the parent is an object or an array. */
  begin(value: unknown, parent: unknown, key: unknown): string;
  /** Returns the text of a value with that of one more part. */
  add?(text: string, key: unknown, part: string): string;
}

/** JavaScript lists an object's fields in one call, which cannot be interrupted. */
export const MAX_FIELDS = 200_000;
/** Fields may have been added in any order. The order in a large dictionary comes from commands. */
const MAX_SORTED_FIELDS = 1000;
/** Longer strings and bytes are visited in pieces. */
export const PIECE_LENGTH = 64 * 1024;
/** So many characters or bytes are as much work as one value. */
const LENGTH_PER_VALUE = 64;
/** Less work is repeated for each reference, which costs less than remembering every object. */
const MIN_REMEMBERED_WORK = 64;
const MAX_PATH_CHARACTERS = 300;
const MAP_KEY = Symbol('the key of an entry');

/** Objects with more than `MAX_FIELDS`. They are not listed again until `forgetOversized`. */
let oversized = new WeakSet<object>();

type Parts = Iterator<readonly [key: unknown, part: unknown]>;

interface Frame {
  readonly value: unknown;
  readonly parts: Parts;
  readonly workBefore: number;
  readonly sizeBefore: number;
  /** The key of the part that is being visited. */
  key: unknown;
  text: string;
}

export class Walk {
  /** The text of the root; null until the walk is complete. */
  result: string | null = null;
  /** The work so far, if every reference to a shared object had been followed. work <= size */
  size = 0;
  /** A checksum of where the walk has met an object again, and saved work; 0 if nowhere. */
  shortcuts = 0;
  /** The paths of the objects that have too many fields. */
  readonly skipped: string[] = [];
  readonly #visitor: Visitor;
  readonly #name: string;
  readonly #stack: Frame[] = [];
  /** The position of each object on the stack. */
  readonly #ancestors = new Map<unknown, number>();
  readonly #finished = new Map<unknown, { readonly text: string; readonly size: number }>();
  #work = 0;

  /** `name` begins each path. */
  constructor(root: unknown, name: string, visitor: Visitor) {
    this.#visitor = visitor;
    this.#name = name;
    this.#push(undefined, [[undefined, root] as const].values(), '');
  }

  /** The path of the value that is being visited, as an expression. */
  get path(): string {
    const steps = this.#stack.slice(1, MAX_PATH_CHARACTERS).map(({ value, key }) => pathStep(key, value));
    return `${this.#name}${steps.join('')}`.slice(0, MAX_PATH_CHARACTERS);
  }

  /** Visits about this many values. Returns whether the walk is complete. Throws what a getter in the data throws. */
  advance(values: number): boolean {
    for (const limit = this.#work + values; this.result === null && this.#work < limit;) {
      const frame = this.#stack.at(-1) as Frame;
      const next = frame.parts.next();
      if (next.done) this.#leave(frame);
      else {
        frame.key = next.value[0];
        this.#enter(next.value[1], frame);
      }
    }
    return this.result !== null;
  }

  #enter(value: unknown, parent: Frame): void {
    this.#count(1);
    const isObject = typeof value === 'object' && value !== null;
    const known = isObject ? this.#textOfRepeated(value) : undefined;
    const parts = known === undefined ? this.#partsOf(value) : null;
    if (isObject && parts === null && oversized.has(value)) {
      this.skipped.push(this.path);
      this.#add(parent, '');
      return;
    }
    const text = known ?? this.#visitor.begin(value, parent.value, parent.key);
    if (parts === null) this.#add(parent, text);
    else this.#push(value, parts, text);
  }

  #push(value: unknown, parts: Parts, text: string): void {
    if (typeof value === 'object') this.#ancestors.set(value, this.#stack.length);
    this.#stack.push({ value, parts, workBefore: this.#work, sizeBefore: this.size, key: undefined, text });
  }

  #leave({ value, text, workBefore, sizeBefore }: Frame): void {
    this.#stack.pop();
    if (this.#ancestors.delete(value) && this.#work - workBefore >= MIN_REMEMBERED_WORK)
      this.#finished.set(value, { text, size: this.size - sizeBefore });
    const parent = this.#stack.at(-1);
    if (parent === undefined) this.result = text;
    else this.#add(parent, text);
  }

  #add(frame: Frame, part: string): void {
    frame.text = this.#visitor.add?.(frame.text, frame.key, part) ?? '';
  }

  #textOfRepeated(value: object): string | undefined {
    const depth = this.#ancestors.get(value);
    if (depth !== undefined) return `^${this.#stack.length - depth}`;
    const finished = this.#finished.get(value);
    if (finished === undefined) return undefined;
    this.size += finished.size;
    this.shortcuts = ((this.shortcuts * 31 + this.#work) % 2 ** 40) + 1;
    return finished.text;
  }

  #partsOf(value: unknown): Parts | null {
    if (typeof value === 'string') return this.#piecesOf(value);
    if (typeof value !== 'object' || value === null) return null;
    if (Object.getPrototypeOf(value) !== Object.prototype) {
      if (Array.isArray(value) && !isSparse(value)) return itemsOf(value, value.length);
      if (types.isMap(value)) return entriesOf(value);
      if (types.isSet(value)) return itemsOf(value, value.size);
      const bytes = bytesOf(value);
      if (bytes !== null) return this.#piecesOf(bytes);
      // A save keeps no fields of these.
      if (isScalar(value)) return null;
    }
    if (oversized.has(value)) return null;
    const names = Object.keys(value);
    if (names.length > MAX_FIELDS) {
      oversized.add(value);
      return null;
    }
    if (names.length > MAX_SORTED_FIELDS) this.#count(names.length);
    else names.sort();
    return fieldsOf(value, names);
  }

  #piecesOf(content: string | Uint8Array): Parts | null {
    if (content.length > PIECE_LENGTH) return piecesOf(content);
    this.#count(Math.floor(content.length / LENGTH_PER_VALUE));
    return null;
  }

  #count(work: number): void {
    this.#work += work;
    this.size += work;
  }
}

/** Lets later walks visit the objects that have shrunk. Each object that is still too large is listed once more. */
export function forgetOversized(): void {
  oversized = new WeakSet();
}

/** A built-in object that stands for one value. */
export function isScalar(value: object): boolean {
  return types.isDate(value) || types.isRegExp(value) || types.isNativeError(value) || types.isBoxedPrimitive(value);
}

export function bytesOf(value: object): Uint8Array | null {
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  return types.isAnyArrayBuffer(value) ? new Uint8Array(value) : null;
}

export function pathStep(key: unknown, parent?: unknown): string {
  if (key === MAP_KEY) return '.keys()';
  const literal = inspect(key, { depth: -1, maxStringLength: 40, breakLength: Number.POSITIVE_INFINITY });
  if (types.isMap(parent)) return `.get(${literal})`;
  return typeof key === 'string' && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${literal}]`;
}

/** An array that is indexed by ids may have a length of billions. */
function isSparse(list: readonly unknown[]): boolean {
  return list.length > MAX_FIELDS && !(list.length >>> 1 in list);
}

/** `count` ends the walk of a collection that keeps growing. */
function* itemsOf(items: Iterable<unknown>, count: number): Parts {
  let at = 0;
  for (const item of items) {
    if (at === count) return;
    yield [at++, item];
  }
}

function* entriesOf(map: ReadonlyMap<unknown, unknown>): Parts {
  let left = map.size;
  for (const entry of map) {
    if (left-- === 0) return;
    yield [MAP_KEY, entry[0]];
    yield entry;
  }
}

function* fieldsOf(value: object, names: readonly string[]): Parts {
  for (const key of names) yield [key, (value as Record<string, unknown>)[key]];
}

function* piecesOf(content: string | Uint8Array): Parts {
  for (let at = 0; at < content.length; at += PIECE_LENGTH) yield [at, content.slice(at, at + PIECE_LENGTH)];
}
