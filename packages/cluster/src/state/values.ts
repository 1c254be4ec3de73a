/** Copies, checks and digests of the values in a user's state. */

import { createHash } from 'node:crypto';
import { types } from 'node:util';

/** A longer description of a part is replaced by its hash, which bounds the memory. */
const MAX_TEXT_CHARACTERS = 256;
/** This limit also ends a cycle. */
const MAX_JSON_DEPTH = 8;

/** A deep copy. Unlike `structuredClone`, it keeps buffers, prototypes and the fields of errors, and it is cheap. */
export function copyValue<Value>(value: Value, copies?: Map<object, object>): Value {
  if (typeof value !== 'object' || value === null) return value;
  return (copies?.get(value) ?? copyObject(value, copies ?? new Map())) as Value;
}

function copyObject(value: object, copies: Map<object, object>): object {
  if (value instanceof Uint8Array) return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
  const isPlain = Object.getPrototypeOf(value) === Object.prototype;
  if (!isPlain && isOpaque(value)) return structuredClone(value);
  const copy: object = isPlain ? { ...value } : shallowCopy(value);
  copies.set(value, copy);
  if (value instanceof Map)
    for (const [key, item] of value) (copy as typeof value).set(copyValue(key, copies), copyValue(item, copies));
  else if (value instanceof Set) for (const item of value) (copy as typeof value).add(copyValue(item, copies));
  const fields = copy as Record<string, unknown>;
  for (const key of Object.keys(fields)) fields[key] = copyValue(fields[key], copies);
  return copy;
}

/** A map or a set is empty. */
function shallowCopy(value: object): object {
  if (Array.isArray(value)) return value.slice();
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  const fields = value instanceof Error ? Object.assign(structuredClone(value), value) : { ...value };
  return Object.setPrototypeOf(fields, Object.getPrototypeOf(value));
}

/** Its content is not in its fields. */
function isOpaque(value: object): boolean {
  return (
    types.isDate(value) ||
    types.isRegExp(value) ||
    ArrayBuffer.isView(value) ||
    types.isAnyArrayBuffer(value) ||
    types.isBoxedPrimitive(value)
  );
}

/** Whether JSON restores the value exactly. It costs a fraction of a structured clone. */
export function fitsJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value !== 'object' || depth === MAX_JSON_DEPTH) return false;
  const parts = Object.values(value);
  const isPlain = Array.isArray(value)
    ? parts.length === value.length
    : Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && parts.every((part) => fitsJson(part, depth + 1));
}

/** Equal for equal values, in whatever order objects, maps and sets were filled. Throws if the value contains itself. */
export function canonicalText(value: unknown, parents = new Set<object>()): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? `${value}n` : String(value);
  if (parents.has(value)) throw new TypeError('the state contains a cycle; refer to other records by their ids');
  parents.add(value);
  const text = describeObject(value, (part) => canonicalText(part, parents));
  parents.delete(value);
  return text.length > MAX_TEXT_CHARACTERS ? `#${hashOf(text)}` : text;
}

function describeObject(value: object, describe: (part: unknown) => string): string {
  const pairs = (entries: Iterable<[unknown, unknown]>): string =>
    Array.from(entries, ([key, item]) => `${describe(key)}:${describe(item)}`)
      .sort()
      .join();
  if (Array.isArray(value)) return `[${value.map(describe).join()}]`;
  if (value instanceof Map) return `Map{${pairs(value)}}`;
  if (value instanceof Set) return `Set{${Array.from(value, describe).sort().join()}}`;
  if (value instanceof Date) return `Date(${value.getTime()})`;
  if (value instanceof ArrayBuffer) return `Bytes(${hashOf(new Uint8Array(value))})`;
  if (ArrayBuffer.isView(value))
    return `Bytes(${hashOf(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))})`;
  if (value instanceof RegExp) return `RegExp(${describe(String(value))})`;
  // The other fields of an error do not survive a save.
  if (value instanceof Error) return `Error(${describe(value.message)})`;
  return `{${pairs(Object.entries(value))}}`;
}

export function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('base64');
}
