/**
 * V8 writes and reads a structured clone recursively, and it writes deeper values than it reads. So a successful write does
 * not show that the bytes can be read.
 */

import { types } from 'node:util';

/** The levels of objects that an input may have. Every supported Node reads three times as many. */
export const MAX_DEPTH = 500;
/** Visiting an object with fewer parts again costs less than remembering it. */
const MIN_REMEMBERED_PARTS = 16;

/** Whether a clone of the value nests at most `levels` objects. As in a clone, an object counts where it is met first. */
export function hasDepthWithin(value: unknown, levels: number): boolean {
  return typeof value !== 'object' || value === null || fits(value, levels, new Set());
}

function fits(object: object, levels: number, seen: Set<object>): boolean {
  if (seen.has(object)) return true;
  if (levels === 0) return false;
  const parts = partsOf(object);
  if (parts.length >= MIN_REMEMBERED_PARTS) seen.add(object);
  for (const part of parts) {
    if (typeof part !== 'object' || part === null) continue;
    seen.add(object);
    if (!fits(part, levels - 1, seen)) return false;
  }
  return true;
}

/** In the order in which V8 writes them. */
function partsOf(object: object): unknown[] {
  if (Object.getPrototypeOf(object) === Object.prototype || Array.isArray(object)) return Object.values(object);
  if (ArrayBuffer.isView(object)) return [];
  if (types.isSet(object)) return [...object];
  if (types.isNativeError(object)) return [object.cause];
  if (!types.isMap(object)) return Object.values(object);
  const parts: unknown[] = [];
  object.forEach((value, key) => void parts.push(key, value));
  return parts;
}
