/**
 * The replicated state of users, roles and permissions, with etcd 3.4's rules. A change increments the auth revision,
 * not the revision of the keys, and makes no watch event. Checking passwords and tokens is up to the host.
 */
import { lowerBound } from '../collections/sorted-list.js';
import type { AuthReason } from '../contracts/outcome.js';
import { type NamedKind, RecordKind } from '../records/records-sum.js';
import { NamedTable } from '../tables/named-table.js';
import {
  type AuthRecord,
  findPermission,
  heapBytesOfRole,
  heapBytesOfUser,
  ITEM_BYTES,
  type Permission,
  PermissionType,
  permissionOf,
  type RoleRecord,
  storedPermission,
  type UserRecord,
} from './auth-record.js';
import { type ForeignAuth, roleRecord, userRecord } from './foreign-auth.js';
import { PermittedKeys } from './permitted-keys.js';

export type AuthOutcome = { readonly ok: true } | { readonly ok: false; readonly reason: AuthReason };

/** An authenticated user, and the auth revision at which it authenticated. */
export interface Caller {
  readonly user: string;
  readonly revision: number;
  /**
   * True: valid until the user or its password changes (a token, a certificate). False: valid until the next change of
   * any user or role (a JWT).
   */
  readonly lasting: boolean;
}

/** The name of the administrator and of its role. */
export const ROOT = 'root';
/** The name of the only row in the table of settings. */
export const SETTINGS = 'settings';
const FIRST_REVISION = 1;
const DONE: AuthOutcome = { ok: true };

/** Many users may have one large role beside others. So the cache has a limit: this, and twice the permissions of all roles. */
const SPARE_CACHED_PERMISSIONS = 20_000;

export type Access = 'read' | 'write';

export class AuthState {
  private readonly settings = new NamedTable<AuthRecord>(RecordKind.auth);
  private readonly users = new NamedTable<UserRecord>(RecordKind.user, { heapBytesOf: heapBytesOfUser });
  private readonly roles = new NamedTable<RoleRecord>(RecordKind.role, { heapBytesOf: heapBytesOfRole });
  /** A cache by the roles of a user, and the same by its name. */
  private byRoles = new Map<string, Record<Access, PermittedKeys>>();
  private byUser = new Map<string, Record<Access, PermittedKeys>>();
  private cachedPermissions = 0;
  readonly tables: readonly (readonly [NamedKind, NamedTable<object>])[] = [
    [RecordKind.auth, this.settings],
    [RecordKind.user, this.users],
    [RecordKind.role, this.roles],
  ];

  get enabled(): boolean {
    return this.settings.get(SETTINGS)?.enabled === true;
  }

  /** Incremented by every change of users, roles and permissions, and by disabling authentication, as in etcd. */
  get revision(): number {
    return this.settings.get(SETTINGS)?.revision ?? FIRST_REVISION;
  }

  enable(): AuthOutcome {
    if (this.enabled) return DONE;
    const user = this.users.get(ROOT);
    if (user === undefined) return refuse('root-user-missing');
    if (!user.roles.includes(ROOT)) return refuse('root-role-missing');
    this.settings.set(SETTINGS, { enabled: true, revision: this.revision, enabledSince: this.revision });
    return DONE;
  }

  disable(): AuthOutcome {
    if (!this.enabled) return DONE;
    this.settings.set(SETTINGS, { enabled: false, revision: this.revision + 1, enabledSince: 0 });
    return DONE;
  }

  /** Takes the users and roles of another store instead of its own. Every earlier authentication here is void. */
  replace({ authEnabled: enabled, authRevision, users, roles }: ForeignAuth): void {
    // If it can stay the other store's, the JSON Web Tokens of that store stay valid.
    const revision = Math.max(authRevision, this.revision + (this.users.size > 0 ? 1 : 0));
    for (const table of [this.users, this.roles]) for (const name of table.names()) table.delete(name);
    for (const user of users) this.users.set(user.name, userRecord(user, revision));
    for (const role of roles) this.roles.set(role.name, roleRecord(role));
    this.settings.set(SETTINGS, { enabled, revision, enabledSince: enabled ? revision : 0 });
    this.emptyCache();
  }

  user(name: string): UserRecord | undefined {
    return this.users.get(name);
  }

  userNames(): string[] {
    return this.users.names();
  }

  roleNames(): string[] {
    return this.roles.names();
  }

  /** Undefined if there is no such role. */
  permissions(role: string): Permission[] | undefined {
    return this.roles.get(role)?.permissions.map(permissionOf);
  }

  /** `passwordHash` is stored as it is. Only the host interprets it. */
  addUser(name: string, passwordHash: string, noPassword: boolean): AuthOutcome {
    if (name === '') return refuse('user-empty');
    if (this.users.get(name) !== undefined) return refuse('user-exists');
    this.commit();
    this.users.set(name, { name, passwordHash, noPassword, roles: [], since: this.revision });
    return DONE;
  }

  deleteUser(name: string): AuthOutcome {
    if (this.enabled && name === ROOT) return refuse('auth-management');
    if (this.users.get(name) === undefined) return refuse('user-not-found');
    this.users.delete(name);
    return this.commit();
  }

  /** A user that was created without a password stays without one. */
  changePassword(name: string, passwordHash: string): AuthOutcome {
    const user = this.users.get(name);
    if (user === undefined) return refuse('user-not-found');
    this.commit();
    this.users.set(name, { ...user, passwordHash: user.noPassword ? '' : passwordHash, since: this.revision });
    return DONE;
  }

  /** Gives a password to a user that was created without one. */
  givePassword(name: string, passwordHash: string): AuthOutcome {
    const user = this.users.get(name);
    if (user === undefined) return refuse('user-not-found');
    if (!user.noPassword) return refuse('auth-management');
    this.commit();
    this.users.set(name, { ...user, passwordHash, noPassword: false, since: this.revision });
    return DONE;
  }

  grantRole(name: string, role: string): AuthOutcome {
    const user = this.users.get(name);
    if (user === undefined) return refuse('user-not-found');
    if (role !== ROOT && this.roles.get(role) === undefined) return refuse('role-not-found');
    if (holds(user, role)) return DONE;
    this.users.set(name, { ...user, roles: user.roles.toSpliced(placeOf(user, role), 0, role) });
    return this.commit();
  }

  revokeRole(name: string, role: string): AuthOutcome {
    if (this.enabled && name === ROOT && role === ROOT) return refuse('auth-management');
    const user = this.users.get(name);
    if (user === undefined) return refuse('user-not-found');
    if (!user.roles.includes(role)) return refuse('role-not-granted');
    this.users.set(name, { ...user, roles: user.roles.filter((held) => held !== role) });
    return this.commit();
  }

  addRole(name: string): AuthOutcome {
    if (name === '') return refuse('role-empty');
    if (this.roles.get(name) !== undefined) return refuse('role-exists');
    this.roles.set(name, { name, permissions: [] });
    return this.commit();
  }

  /** Also revokes it from all users that have it. */
  deleteRole(name: string): AuthOutcome {
    if (this.enabled && name === ROOT) return refuse('auth-management');
    if (this.roles.get(name) === undefined) return refuse('role-not-found');
    this.roles.delete(name);
    for (const user of this.users.values()) {
      if (!holds(user, name)) continue;
      this.users.set(user.name, { ...user, roles: user.roles.filter((held) => held !== name) });
    }
    return this.commit();
  }

  /** A role has one permission for each pair of key and range end: granting it again replaces the type. */
  grantPermission(name: string, permission: Permission | undefined): AuthOutcome {
    if (permission === undefined) return refuse('permission-not-given');
    const role = this.roles.get(name);
    if (role === undefined) return refuse('role-not-found');
    const granted = storedPermission(permission);
    const { at, isHeld } = findPermission(role, granted);
    this.roles.set(name, { name, permissions: role.permissions.toSpliced(at, isHeld ? 1 : 0, granted) });
    return this.commit();
  }

  revokePermission(name: string, key: Uint8Array, rangeEnd: Uint8Array): AuthOutcome {
    const role = this.roles.get(name);
    if (role === undefined) return refuse('role-not-found');
    const { at, isHeld } = findPermission(role, storedPermission({ permType: PermissionType.read, key, rangeEnd }));
    if (!isHeld) return refuse('permission-not-granted');
    this.roles.set(name, { name, permissions: role.permissions.toSpliced(at, 1) });
    return this.commit();
  }

  /** Whether an authentication at `revision` is still valid: user and password are the same. */
  stillProven(name: string, revision: number): boolean {
    const { enabled, enabledSince } = this.settings.get(SETTINGS) ?? { enabled: false, enabledSince: 0 };
    const user = this.users.get(name);
    return enabled && user !== undefined && revision >= enabledSince && revision >= user.since;
  }

  /** Why the authentication is not valid; null if it is, or is not needed. `caller` is null if it did not authenticate. */
  refuseCaller(caller: Caller | null): AuthReason | null {
    if (!this.enabled) return null;
    if (caller === null) return 'user-empty';
    const { user, revision, lasting } = caller;
    const proven = revision >= this.revision || (lasting && this.stillProven(user, revision));
    if (!proven) return 'auth-old-revision';
    return this.users.get(user) === undefined ? 'permission-denied' : null;
  }

  /** Whether the user has the role root. */
  isRoot(name: string): boolean {
    return this.hasRole(name, ROOT);
  }

  hasRole(name: string, role: string): boolean {
    const user = this.users.get(name);
    return user !== undefined && holds(user, role);
  }

  mayRead(name: string, key: Uint8Array, rangeEnd: Uint8Array): boolean {
    return this.isRoot(name) || this.permitted(name).read.hasRange(key, rangeEnd);
  }

  mayWrite(name: string, key: Uint8Array, rangeEnd: Uint8Array): boolean {
    return this.isRoot(name) || this.permitted(name).write.hasRange(key, rangeEnd);
  }

  /** What the roles of a user permit, apart from the role root. For `Mvcc`. */
  permitted(name: string): Record<Access, PermittedKeys> {
    let permitted = this.byUser.get(name);
    if (permitted !== undefined) return permitted;
    const roles = this.users.get(name)?.roles ?? [];
    const key = JSON.stringify(roles);
    permitted = this.byRoles.get(key) ?? this.permittedBy(roles);
    this.byRoles.set(key, permitted);
    this.byUser.set(name, permitted);
    return permitted;
  }

  private permittedBy(roles: readonly string[]): Record<Access, PermittedKeys> {
    const all = roles.flatMap((role) => this.permissions(role) ?? []);
    if (this.cachedPermissions > SPARE_CACHED_PERMISSIONS + (2 * this.roles.heapBytes) / ITEM_BYTES) this.emptyCache();
    this.cachedPermissions += all.length;
    const of = (type: number): PermittedKeys =>
      new PermittedKeys(all.filter(({ permType }) => permType === type || permType === PermissionType.readWrite));
    return { read: of(PermissionType.read), write: of(PermissionType.write) };
  }

  private commit(): AuthOutcome {
    const { enabled, enabledSince } = this.settings.get(SETTINGS) ?? { enabled: false, enabledSince: 0 };
    this.settings.set(SETTINGS, { enabled, revision: this.revision + 1, enabledSince });
    this.emptyCache();
    return DONE;
  }

  private emptyCache(): void {
    this.byRoles = new Map();
    this.byUser = new Map();
    this.cachedPermissions = 0;
  }
}

function holds(user: UserRecord, role: string): boolean {
  return user.roles[placeOf(user, role)] === role;
}

function placeOf({ roles }: UserRecord, role: string): number {
  return lowerBound(roles, (held) => held < role);
}

function refuse(reason: AuthReason): AuthOutcome {
  return { ok: false, reason };
}
