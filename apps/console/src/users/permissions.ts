/** A permission of a role, in words and in the form that the client takes. */
import { type KeyRange, prefixEnd } from '@understudy/client';
import { type Permission, PermissionType } from '@understudy/protocol';
import { compareKeys } from '../keys/spans.js';
import { spell } from '../keys/spelling.js';

const ZERO = Uint8Array.of(0);

export function describeAccess({ permType }: Permission): string {
  return permType === PermissionType.READ ? 'read' : permType === PermissionType.WRITE ? 'write' : 'read, write';
}

export function describeKeys({ key, rangeEnd }: Permission): string {
  if (rangeEnd.length === 0) return `the key ${spell(key)}`;
  if (compareKeys(rangeEnd, ZERO) === 0) return compareKeys(key, ZERO) <= 0 ? 'all keys' : `keys from ${spell(key)} on`;
  if (compareKeys(rangeEnd, prefixEnd(key)) === 0) return `keys with the prefix ${spell(key)}`;
  return `keys from ${spell(key)} up to ${spell(rangeEnd)}`;
}

/** Exactly as they were granted, which is what revokes them. */
export function keysOf({ key, rangeEnd }: Permission): KeyRange {
  return rangeEnd.length === 0 ? { key } : { from: key, to: rangeEnd };
}
