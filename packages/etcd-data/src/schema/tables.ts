/** The entries of the buckets `lease`, `authUsers` and `authRoles`. */
import { isUtf8 } from 'node:buffer';
import { type PermissionType, Role as RoleMessage, User as UserMessage } from '@understudy/protocol';
import { MAX_KEY_BYTES } from '../bolt/bolt-format.js';
import type { Entry } from '../bolt/bolt-page.js';
import { damaged, EtcdDataError } from '../etcd-data-error.js';
import type { Lease, Role, User } from '../etcd-state.js';
import { isWithin } from './history.js';
import { decodeAs, encodeAs, encodeIntegers, Fields } from './protobuf-fields.js';

const LeaseField = { id: 1, ttl: 2, remainingTtl: 3 } as const;
/** etcd grants no more seconds. */
const MAX_TTL = 9_000_000_000;

export function decodeLease({ key, value }: Entry): Lease {
  const name = `lease ${key.toString('hex', 0, 16)}`;
  const fields = new Fields(value, name);
  const lease = {
    id: fields.integer(LeaseField.id),
    ttl: Number(fields.integer(LeaseField.ttl)),
    remainingTtl: Number(fields.integer(LeaseField.remainingTtl)),
  };
  if (!key.equals(encodeUint64(lease.id))) throw damaged(`${name} has another id inside`);
  if (!isPossible(lease)) throw damaged(`${name} has ${lease.remainingTtl} of ${lease.ttl} seconds`);
  return lease;
}

export function encodeLease(lease: Lease): Entry {
  const { id, ttl, remainingTtl } = lease;
  if (!isPossible(lease)) throw new EtcdDataError('invalid', `lease ${id} of ${ttl} seconds is out of range`);
  return { key: encodeUint64(id), value: encodeIntegers([id, BigInt(ttl), BigInt(remainingTtl)]) };
}

function isPossible({ id, ttl, remainingTtl }: Lease): boolean {
  return id !== 0n && id === BigInt.asIntN(64, id) && isWithin(ttl, 0, MAX_TTL) && isWithin(remainingTtl, 0, MAX_TTL);
}

export function decodeUser({ key, value }: Entry): User {
  const { name, password, options, roles } = decodeAs(UserMessage, value, () => `user ${quoted(key)}`);
  return {
    name: decodeName('user', key, name),
    passwordHash: Buffer.from(password).toString('latin1'),
    noPassword: options?.noPassword === true,
    roles,
  };
}

export function encodeUser({ name, passwordHash, noPassword, roles }: User): Entry {
  const key = encodeName('user', name);
  const password = Buffer.from(passwordHash, 'latin1');
  // etcd searches the roles of a user, and the permissions of a role, by bisection.
  const sorted = roles.toSorted((a, b) => Buffer.from(a).compare(Buffer.from(b)));
  return { key, value: encodeAs(UserMessage, { name: key, password, roles: sorted, options: { noPassword } }) };
}

export function decodeRole({ key, value }: Entry): Role {
  const { name, keyPermission } = decodeAs(RoleMessage, value, () => `role ${quoted(key)}`);
  return { name: decodeName('role', key, name), permissions: keyPermission };
}

export function encodeRole({ name, permissions }: Role): Entry {
  const key = encodeName('role', name);
  const keyPermission = permissions
    .map((permission) => ({ ...permission, permType: permission.permType as PermissionType }))
    .sort((a, b) => Buffer.compare(a.key, b.key));
  return { key, value: encodeAs(RoleMessage, { name: key, keyPermission }) };
}

function decodeName(kind: string, key: Buffer, inside: Uint8Array): string {
  if (key.length === 0 || !key.equals(inside)) throw damaged(`${kind} ${quoted(key)} has another name inside`);
  if (!isUtf8(key)) throw new EtcdDataError('unsupported', `the name of ${kind} ${quoted(key)} is not UTF-8`);
  return key.toString();
}

function encodeName(kind: string, name: string): Buffer {
  const key = Buffer.from(name);
  if (isWithin(key.length, 1, MAX_KEY_BYTES)) return key;
  const text = `the name of ${kind} ${quoted(key)} has ${key.length} bytes; etcd stores 1 to ${MAX_KEY_BYTES}`;
  throw new EtcdDataError('unsupported', text);
}

export function encodeUint64(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt.asUintN(64, value));
  return bytes;
}

/** The beginning of a name, for errors. */
export function quoted(name: Buffer): string {
  return JSON.stringify(name.toString('utf8', 0, 100));
}
