/** The users and roles that the caller may see: all of them for an administrator, else the caller's own. */
import type { Client } from '@understudy/client';
import type { Permission } from '@understudy/protocol';

export interface User {
  readonly name: string;
  readonly roles: readonly string[];
}

export interface Role {
  readonly name: string;
  readonly permissions: readonly Permission[];
}

export interface Accounts {
  readonly isEnabled: boolean;
  readonly isAll: boolean;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
}

export async function readAccounts({ auth }: Client, signal: AbortSignal): Promise<Accounts> {
  const own = await auth.whoAmI({ signal });
  const userNames = own.admin ? (await auth.userList({ signal })).users : [own.user];
  const roleNames = own.admin ? (await auth.roleList({ signal })).roles : own.roles;
  const [users, roles] = await Promise.all([
    Promise.all(userNames.map(async (name) => ({ name, roles: (await auth.userGet(name, { signal })).roles }))),
    Promise.all(roleNames.map(async (name) => ({ name, permissions: (await auth.roleGet(name, { signal })).perm }))),
  ]);
  return { isEnabled: own.authEnabled, isAll: own.admin, users, roles };
}
