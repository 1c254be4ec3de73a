/** Copies and hashes of the values in a user's state. */

import { createHash } from 'node:crypto';
import { types } from 'node:util';

/** This limit also ends a cycle. */
const MAX_JSON_DEPTH = 8;
/** While a typed command runs, the global function calls `copyValue`. */
const clone = structuredClone;

/**
 * A deep copy of any depth. Unlike `structuredClone`, it keeps buffers, prototypes and the fields of errors, and it is cheap.
 * A built-in object that it cannot copy, such as a promise, stays the same. `sourceOf` names the object to copy for another.
 */
export function copyValue<Value>(value: Value, sourceOf?: (object: object) => object): Value {
  if (typeof value !== 'object' || value === null) return value;
  const copies = new Map<object, object>();
  const copyOf = (part: unknown): unknown => {
    if (typeof part !== 'object' || part === null) return part;
    const source = sourceOf?.(part) ?? part;
    let copy = copies.get(source);
    if (copy === undefined) {
      copy = shallowCopy(source);
      copies.set(source, copy);
    }
    return copy;
  };
  const root = copyOf(value);
  // The loop also visits the copies that it adds.
  for (const [source, copy] of copies) if (copy !== source) copyParts(source, copy, copyOf);
  return root as Value;
}

/** A map or a set is empty. */
function shallowCopy(value: object): object {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return { ...value };
  if (Array.isArray(value)) return value.slice();
  if (ArrayBuffer.isView(value)) return copyView(value);
  if (types.isMap(value)) return new Map();
  if (types.isSet(value)) return new Set();
  if (isOpaque(value)) return clone(value);
  if (types.isNativeError(value)) return Object.setPrototypeOf(Object.assign(clone(value), value), prototype);
  return Symbol.toStringTag in value ? value : Object.setPrototypeOf({ ...value }, prototype);
}

function copyParts(source: object, copy: object, copyOf: (part: unknown) => unknown): void {
  if (Object.getPrototypeOf(copy) !== Object.prototype && !Array.isArray(copy)) {
    if (ArrayBuffer.isView(copy) || isOpaque(copy)) return;
    if (types.isMap(copy))
      for (const [key, item] of source as Map<unknown, unknown>) copy.set(copyOf(key), copyOf(item));
    if (types.isSet(copy)) for (const item of source as Set<unknown>) copy.add(copyOf(item));
  }
  // The copy of an array lacks its named properties so far, such as the groups of a match.
  const fields = (Array.isArray(copy) ? source : copy) as Record<string, unknown>;
  for (const key of Object.keys(fields)) (copy as typeof fields)[key] = copyOf(fields[key]);
}

/** Sets an own field, even one with the name `__proto__`. Returns false if the object is frozen. */
export function setField(object: object, key: PropertyKey, value: unknown): boolean {
  if (key !== '__proto__') return Reflect.set(object, key, value);
  return Reflect.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
}

/** The copy has a buffer of its own size, so it keeps nothing else alive. */
export function copyView(view: ArrayBufferView): ArrayBufferView {
  const { buffer, byteOffset, byteLength } = view;
  if (Buffer.isBuffer(view)) return Buffer.from(buffer.slice(byteOffset, byteOffset + byteLength));
  return types.isTypedArray(view) ? view.slice() : new DataView(buffer.slice(byteOffset, byteOffset + byteLength));
}

/** Its content is not in its fields. */
function isOpaque(value: object): boolean {
  return types.isDate(value) || types.isRegExp(value) || types.isAnyArrayBuffer(value) || types.isBoxedPrimitive(value);
}

/** Whether JSON restores the value exactly. It costs a fraction of a structured clone. */
export function fitsJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value !== 'object' || depth === MAX_JSON_DEPTH) return false;
  const parts = Object.values(value);
  const isPlain = Array.isArray(value)
    ? parts.length === value.length
    : Object.getPrototypeOf(value) === Object.prototype && Object.getOwnPropertySymbols(value).length === 0;
  return isPlain && parts.every((part) => fitsJson(part, depth + 1));
}

export function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('base64');
}
