/** The stored form of users, roles and permissions: plain data, with bytes as base64. Passwords are stored as hashes. */
import { lowerBound } from '../collections/sorted-list.js';

export const PermissionType = { read: 0, write: 1, readWrite: 2 } as const;

export interface Permission {
  /** etcd's number. An unknown type permits nothing. */
  readonly permType: number;
  readonly key: Uint8Array;
  /** As in a range request. */
  readonly rangeEnd: Uint8Array;
}

export interface UserRecord {
  readonly name: string;
  /** Made by the host; empty for a user without a password. */
  readonly passwordHash: string;
  /** The user can authenticate only by a client certificate. */
  readonly noPassword: boolean;
  /** Ascending. */
  readonly roles: readonly string[];
  /** The auth revision at which the user was added or its password changed. Earlier authentications are void. */
  readonly since: number;
}

interface StoredPermission {
  readonly type: number;
  readonly key: string;
  readonly end: string;
}

export interface RoleRecord {
  readonly name: string;
  /** Ascending by key and end. */
  readonly permissions: readonly StoredPermission[];
}

export interface AuthRecord {
  readonly enabled: boolean;
  readonly revision: number;
  /** The auth revision at which authentication was last enabled. */
  readonly enabledSince: number;
}

export function storedPermission({ permType, key, rangeEnd }: Permission): StoredPermission {
  return {
    type: permType,
    key: Buffer.from(key).toString('base64'),
    end: Buffer.from(rangeEnd).toString('base64'),
  };
}

export function permissionOf({ type, key, end }: StoredPermission): Permission {
  return { permType: type, key: Buffer.from(key, 'base64'), rangeEnd: Buffer.from(end, 'base64') };
}

/** The position at which a role has the permission for the same keys, or would have it. */
export function findPermission({ permissions }: RoleRecord, wanted: StoredPermission): { at: number; isHeld: boolean } {
  const at = lowerBound(permissions, (held) => comparePermissions(held, wanted) < 0);
  return { at, isHeld: permissions[at]?.key === wanted.key && permissions[at]?.end === wanted.end };
}

function comparePermissions(a: StoredPermission, b: StoredPermission): number {
  return (
    Buffer.compare(Buffer.from(a.key, 'base64'), Buffer.from(b.key, 'base64')) ||
    Buffer.compare(Buffer.from(a.end, 'base64'), Buffer.from(b.end, 'base64'))
  );
}

/** Measured: the objects of a user or a role, and of a permission or a role that is granted. */
const ROW_BYTES = 320;
export const ITEM_BYTES = 112;
/** A character takes two bytes in memory, and as JSON up to six. So no record is twice as large as its estimate. */
const BYTES_PER_CHARACTER = 4;

export function heapBytesOfUser({ name, passwordHash, roles }: UserRecord): number {
  let characters = name.length;
  for (const role of roles) characters += role.length;
  return ROW_BYTES + passwordHash.length + roles.length * ITEM_BYTES + characters * BYTES_PER_CHARACTER;
}

export function heapBytesOfRole({ name, permissions }: RoleRecord): number {
  let bytes = ROW_BYTES + name.length * BYTES_PER_CHARACTER;
  for (const { key, end } of permissions) bytes += ITEM_BYTES + key.length + end.length;
  return bytes;
}
