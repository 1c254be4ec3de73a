/** A permission of a role, in words and in the form that the client takes. */
import { type Access, type KeyRange, prefixEnd } from '@understudy/client';
import { type Permission, PermissionType } from '@understudy/protocol';
import { escapeBytes } from '../keys/byte-escapes.js';
import { compareKeys } from '../keys/spans.js';

const ZERO = Uint8Array.of(0);

export function describeAccess({ permType }: Permission): string {
  return permType === PermissionType.READ ? 'read' : permType === PermissionType.WRITE ? 'write' : 'read, write';
}

export function describeKeys({ key, rangeEnd }: Permission): string {
  if (rangeEnd.length === 0) return `the key ${escapeBytes(key)}`;
  if (compareKeys(rangeEnd, ZERO) === 0)
    return compareKeys(key, ZERO) <= 0 ? 'all keys' : `keys from ${escapeBytes(key)} on`;
  if (compareKeys(rangeEnd, prefixEnd(key)) === 0) return `keys with the prefix ${escapeBytes(key)}`;
  return `keys from ${escapeBytes(key)} up to ${escapeBytes(rangeEnd)}`;
}

/** Exactly as they were granted, which is what revokes them. */
export function keysOf({ key, rangeEnd }: Permission): KeyRange {
  return rangeEnd.length === 0 ? { key } : { from: key, to: rangeEnd };
}

/** The permission from which a grant would take access away: as in etcd, a role has only one for each range. */
export function replacedBy(
  granted: readonly Permission[],
  access: Access,
  keys: { readonly key: Uint8Array } | { readonly prefix: Uint8Array },
): Permission | undefined {
  if (access === 'readwrite') return undefined;
  const kept = access === 'read' ? PermissionType.READ : PermissionType.WRITE;
  const [from, to] =
    'key' in keys
      ? [keys.key, Uint8Array.of()]
      : [keys.prefix.length === 0 ? ZERO : keys.prefix, prefixEnd(keys.prefix)];
  return granted.find(
    ({ permType, key, rangeEnd }) =>
      permType !== kept && compareKeys(key, from) === 0 && compareKeys(rangeEnd, to) === 0,
  );
}
