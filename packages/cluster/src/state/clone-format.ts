/**
 * The one encoder of the structured clones that are stored or sent. V8 reads only its own format and earlier ones, so a
 * member must not write the format of a newer Node.
 */

import { deserialize, serialize } from 'node:v8';
import { hasDepthWithin, MAX_DEPTH } from './clone-depth.js';

const FORMAT_AT = 1;
/** Every supported Node reads this format. */
const STORED_FORMAT = 15;
/** It differs from the stored format only in its number, for all values below 4 GB. */
const NEWEST_KNOWN_FORMAT = 16;

/** The library puts a user's value into at most so many objects of its own. */
const WRAPPER_LEVELS = 4;

export class TooDeepError extends RangeError {
  constructor() {
    super(`the value has more than ${MAX_DEPTH} levels of objects`);
  }
}

/** Throws if the value cannot be cloned, and TooDeepError if another Node might not read the clone. */
export function encodeClone(value: unknown): Buffer {
  if (!hasDepthWithin(value, MAX_DEPTH + WRAPPER_LEVELS)) throw new TooDeepError();
  return write(value);
}

/** For the formats of 0.2.0, which has stored deeper values. Throws unless this Node reads the clone of such a value. */
export function encodeDeepClone(value: unknown): Buffer {
  const bytes = write(value);
  if (!hasDepthWithin(value, MAX_DEPTH + WRAPPER_LEVELS)) deserialize(bytes);
  return bytes;
}

function write(value: unknown): Buffer {
  const bytes = serialize(value);
  if (bytes[FORMAT_AT] === NEWEST_KNOWN_FORMAT) bytes[FORMAT_AT] = STORED_FORMAT;
  return bytes;
}

/** Null if every supported Node reads what `encodeClone` writes. */
export function whyClonesAreNotPortable(): string | null {
  const format = encodeClone(undefined)[FORMAT_AT];
  if (format === STORED_FORMAT) return null;
  return `Node ${process.version} writes values in format ${format}, which this release of @understudy/cluster does not know. A member on an older Node may fail at them, so upgrade the package or use an older Node`;
}
