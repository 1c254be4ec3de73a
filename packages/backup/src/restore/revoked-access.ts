/** Lists the access that an earlier state allows and a later one does not. It never names a password hash. Pure. */
import { type Permission, PermissionType } from '@understudy/mvcc';
import type { AuthContent } from '../format/records.js';

const ACTIONS = [
  ['read', PermissionType.read],
  ['write', PermissionType.write],
] as const;

/** Each item completes "it would bring back". Empty if the later state has only added access. */
export function revokedAccess(earlier: AuthContent, later: AuthContent): string[] {
  const users = new Map(later.users.map((user) => [user.name, user]));
  const roles = new Map(later.roles.map(({ name, permissions }) => [name, permissions]));
  return [
    ...(later.authEnabled && !earlier.authEnabled ? ['access without authentication'] : []),
    ...earlier.users.flatMap((user) => revokedOfUser(user, users.get(user.name))),
    ...earlier.roles.flatMap(({ name, permissions }) =>
      permissions.flatMap((permission) => revokedOfRole(name, permission, roles.get(name) ?? [])),
    ),
  ];
}

type User = AuthContent['users'][number];

function revokedOfUser({ name, passwordHash, roles }: User, later: User | undefined): string[] {
  const user = `the user ${quoted(name)}`;
  if (later === undefined) return [user];
  return [
    ...(passwordHash !== '' && passwordHash !== later.passwordHash ? [`a former password of ${user}`] : []),
    ...roles.filter((role) => !later.roles.includes(role)).map((role) => `the role ${quoted(role)} of ${user}`),
  ];
}

function revokedOfRole(role: string, permission: Permission, later: readonly Permission[]): string[] {
  const isKept = (type: number): boolean => later.some((each) => allows(each, type) && contains(each, permission));
  const actions = ACTIONS.flatMap(([action, type]) => (allows(permission, type) && !isKept(type) ? action : []));
  if (actions.length === 0) return [];
  const keys = `${permission.rangeEnd.length === 0 ? 'the key' : 'keys from'} ${quoted(permission.key)}`;
  return [`the permission of the role ${quoted(role)} to ${actions.join(' and ')} ${keys}`];
}

function allows({ permType }: Permission, type: number): boolean {
  return permType === type || permType === PermissionType.readWrite;
}

function contains(outer: Permission, inner: Permission): boolean {
  if (Buffer.compare(outer.key, inner.key) > 0) return false;
  const [outerEnd, innerEnd] = [endOf(outer), endOf(inner)];
  return outerEnd === null || (innerEnd !== null && Buffer.compare(innerEnd, outerEnd) <= 0);
}

/** Exclusive; null if the range has no end. */
function endOf({ key, rangeEnd }: Permission): Uint8Array | null {
  if (rangeEnd.length === 0) return Buffer.concat([key, Uint8Array.of(0)]);
  return rangeEnd.length === 1 && rangeEnd[0] === 0 ? null : rangeEnd;
}

function quoted(text: string | Uint8Array): string {
  return JSON.stringify(Buffer.from(text).toString());
}
