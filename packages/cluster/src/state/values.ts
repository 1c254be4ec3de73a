/** Copies and hashes of the values in a user's state. */

import { createHash } from 'node:crypto';
import { types } from 'node:util';

/** This limit also ends a cycle. */
const MAX_JSON_DEPTH = 8;

/** A deep copy. Unlike `structuredClone`, it keeps buffers, prototypes and the fields of errors, and it is cheap. */
export function copyValue<Value>(value: Value, copies?: Map<object, object>): Value {
  if (typeof value !== 'object' || value === null) return value;
  return (copies?.get(value) ?? copyObject(value, copies ?? new Map())) as Value;
}

function copyObject(value: object, copies: Map<object, object>): object {
  if (ArrayBuffer.isView(value)) return copyView(value);
  const isPlain = Object.getPrototypeOf(value) === Object.prototype;
  if (!isPlain && isOpaque(value)) return structuredClone(value);
  const copy: object = isPlain ? { ...value } : shallowCopy(value);
  copies.set(value, copy);
  if (!isPlain && types.isMap(value))
    for (const [key, item] of value)
      (copy as Map<unknown, unknown>).set(copyValue(key, copies), copyValue(item, copies));
  else if (!isPlain && types.isSet(value))
    for (const item of value) (copy as Set<unknown>).add(copyValue(item, copies));
  const fields = copy as Record<string, unknown>;
  for (const key of Object.keys(fields)) fields[key] = copyValue(fields[key], copies);
  return copy;
}

/** The copy has a buffer of its own size, so it keeps nothing else alive. */
export function copyView(view: ArrayBufferView): ArrayBufferView {
  const { buffer, byteOffset, byteLength } = view;
  if (Buffer.isBuffer(view)) return Buffer.from(buffer.slice(byteOffset, byteOffset + byteLength));
  return types.isTypedArray(view) ? view.slice() : new DataView(buffer.slice(byteOffset, byteOffset + byteLength));
}

/** A map or a set is empty. */
function shallowCopy(value: object): object {
  if (Array.isArray(value)) return value.slice();
  if (types.isMap(value)) return new Map();
  if (types.isSet(value)) return new Set();
  const fields = types.isNativeError(value) ? Object.assign(structuredClone(value), value) : { ...value };
  return Object.setPrototypeOf(fields, Object.getPrototypeOf(value));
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
