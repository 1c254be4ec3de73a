/** Users and roles of another store, and the records that they become here. */
import {
  findPermission,
  type Permission,
  PermissionType,
  type RoleRecord,
  storedPermission,
  type UserRecord,
} from './auth-record.js';

export interface ForeignAuth {
  readonly authEnabled: boolean;
  readonly authRevision: number;
  readonly users: readonly Omit<UserRecord, 'since'>[];
  readonly roles: readonly { readonly name: string; readonly permissions: readonly Permission[] }[];
}

export function userRecord(
  { name, passwordHash, noPassword, roles }: ForeignAuth['users'][number],
  since: number,
): UserRecord {
  return { name, passwordHash, noPassword, roles: [...new Set(roles)].sort(), since };
}

/**
 * A role has one permission for each range of keys; several for the same range are joined. One with an empty key is left
 * out: it permits nothing in etcd, but here it would begin at the lowest key.
 */
export function roleRecord({ name, permissions: given }: ForeignAuth['roles'][number]): RoleRecord {
  const permissions: RoleRecord['permissions'][number][] = [];
  for (const permission of given.filter(({ key }) => key.length > 0).map(storedPermission)) {
    const { at, isHeld } = findPermission({ name, permissions }, permission);
    const held = isHeld ? permissions[at] : undefined;
    if (held === undefined) permissions.splice(at, 0, permission);
    else permissions[at] = { ...held, type: joinTypes(held.type, permission.type) };
  }
  return { name, permissions };
}

/** An unknown type permits nothing. */
function joinTypes(a: number, b: number): number {
  const isKnown = (type: number): boolean => Object.values<number>(PermissionType).includes(type);
  if (a === b || !isKnown(b)) return a;
  return isKnown(a) ? PermissionType.readWrite : b;
}
