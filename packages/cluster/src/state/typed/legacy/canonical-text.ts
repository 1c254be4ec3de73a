/** The text by which a save records the initial value of a field. It is part of the stored format. */

import { types } from 'node:util';
import { invalidArgument } from '../../../runtime/errors.js';
import { hashOf } from '../../values.js';
import { bytesOf, Walk } from '../walk.js';

/** A longer description of a part is replaced by its hash. */
const MAX_TEXT_CHARACTERS = 256;
/** A larger value counts as changed, since its text would take too long. */
const MAX_COMPARED_VALUES = 50_000;

export function hasText(value: unknown, text: string | undefined): boolean {
  const walk = new Walk(value, '', { begin: () => '' });
  try {
    const isSmall = walk.advance(MAX_COMPARED_VALUES) && walk.size < MAX_COMPARED_VALUES && walk.skipped.length === 0;
    return isSmall && canonicalText(value) === text;
  } catch {
    // No initial value has a cycle.
    return false;
  }
}

/** False if a part may have been replaced by its hash. */
export function isComplete(text: string): boolean {
  return !text.includes('#');
}

export function hasKey(text: string, key: string): boolean {
  return text.includes(`${canonicalText(key)}:`);
}

/** Equal for equal values, in whatever order objects, maps and sets were filled. Throws if the value contains itself. */
export function canonicalText(value: unknown, parents = new Set<object>()): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? `${value}n` : String(value);
  if (parents.has(value)) throw invalidArgument('initial', 'contains a cycle; refer to other records by their ids');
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
  if (types.isMap(value)) return `Map{${pairs(value)}}`;
  if (types.isSet(value)) return `Set{${Array.from(value, describe).sort().join()}}`;
  if (types.isDate(value)) return `Date(${value.getTime()})`;
  const bytes = bytesOf(value);
  if (bytes !== null) return `Bytes(${hashOf(bytes)})`;
  if (types.isRegExp(value)) return `RegExp(${describe(String(value))})`;
  // The other fields of an error do not survive a save.
  if (types.isNativeError(value)) return `Error(${describe(value.message)})`;
  return `{${pairs(Object.entries(value))}}`;
}
