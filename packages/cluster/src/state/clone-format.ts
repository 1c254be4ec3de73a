/**
 * The one encoder of the structured clones that are stored or sent. V8 reads only its own format and earlier ones, so a
 * member must not write the format of a newer Node.
 */

import { serialize } from 'node:v8';

const FORMAT_AT = 1;
/** Every supported Node reads this format. */
const STORED_FORMAT = 15;
/** It differs from the stored format only in its number, for all values below 4 GB. */
const NEWEST_KNOWN_FORMAT = 16;

/** Throws if the value cannot be cloned. */
export function encodeClone(value: unknown): Buffer {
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
