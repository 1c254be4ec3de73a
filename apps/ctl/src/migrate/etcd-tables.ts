// What a watch does not give: etcd's leases, and its users and roles.
import type { EtcdState } from '@understudy/etcd-data';
import {
  AuthService,
  etcdErrorName,
  type LeaseGrantRequest,
  LeaseService,
  type MigratedUsers,
  type RpcError,
  StatusCode,
} from '@understudy/protocol';
import { needsPasswordLine, withPortablePasswords } from '../snapshots/summary.js';
import type { EtcdMember } from './etcd-member.js';
import { takeSnapshot } from './etcd-snapshot.js';
import type { Reporter } from './reporter.js';

export type AuthVersion = Pick<MigratedUsers, 'authEnabled' | 'authRevision'>;

const CONCURRENT_CALLS = 64;
const { authStatus, authenticate, userList, userGet, roleList, roleGet } = AuthService.methods;

/** With the seconds that were granted. etcd must be fenced, and the member must have applied the fence. */
export async function readLeases(member: EtcdMember): Promise<LeaseGrantRequest[]> {
  const { leaseLeases, leaseTimeToLive } = LeaseService.methods;
  const { leases } = await member.call(leaseLeases, {});
  const found: LeaseGrantRequest[] = [];
  const unread = leases.values();
  const read = async (): Promise<void> => {
    for (const { id } of unread) {
      const { grantedTtl } = await member.call(leaseTimeToLive, { id, keys: false });
      if (grantedTtl > 0) found.push({ id, ttl: grantedTtl });
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_CALLS }, read));
  return found;
}

/** Null for etcd 3.4, which does not tell. */
export async function authVersionOf(member: EtcdMember): Promise<AuthVersion | null> {
  try {
    const { enabled, authRevision } = await member.call(authStatus, {});
    return { authEnabled: enabled, authRevision: Math.max(1, authRevision) };
  } catch (error) {
    if ((error as RpcError).code !== StatusCode.UNIMPLEMENTED) throw error;
    return null;
  }
}

export async function isAuthEnabled(member: EtcdMember): Promise<boolean> {
  const version = await authVersionOf(member);
  if (version !== null) return version.authEnabled;
  // etcd 3.4 tells it only by how it refuses a login.
  try {
    await member.call(authenticate, { name: '', password: '' });
    return true;
  } catch (error) {
    const name = etcdErrorName((error as RpcError).text);
    if (name !== 'authNotEnabled' && name !== 'authFailed') throw error;
    return name === 'authFailed';
  }
}

/** Needs no snapshot, but leaves the passwords empty. `authRevision` is 0 if etcd does not tell it. */
export async function listUsers(member: EtcdMember): Promise<MigratedUsers> {
  const version = (await authVersionOf(member)) ?? { authEnabled: await isAuthEnabled(member), authRevision: 0 };
  const listed: MigratedUsers = { ...version, users: [], roles: [] };
  for (const name of (await member.call(userList, {})).users) {
    const { roles } = await member.call(userGet, { name });
    listed.users.push({ name: Buffer.from(name), password: new Uint8Array(0), roles, options: undefined });
  }
  for (const role of (await member.call(roleList, {})).roles) {
    listed.roles.push({ name: Buffer.from(role), keyPermission: (await member.call(roleGet, { role })).perm });
  }
  return listed;
}

export function isSameVersion(a: AuthVersion, b: AuthVersion): boolean {
  return a.authEnabled === b.authEnabled && a.authRevision === b.authRevision;
}

/** Only a snapshot has the hashes of passwords. None is taken if `known` is still right, or if there are no users. */
export async function readUsers(
  member: EtcdMember,
  known: MigratedUsers | null,
  reporter: Reporter,
): Promise<MigratedUsers> {
  const version = await authVersionOf(member);
  if (known !== null && version !== null && isSameVersion(known, version)) return known;
  const [{ users }, { roles }] = [await member.call(userList, {}), await member.call(roleList, {})];
  if (users.length + roles.length === 0)
    return { authEnabled: false, authRevision: 1, ...version, users: [], roles: [] };
  const snapshot = await takeSnapshot(member, reporter);
  await snapshot.close();
  const { state, needPassword } = withPortablePasswords(snapshot.state);
  for (const user of needPassword) reporter.say(needsPasswordLine(user));
  return usersOf(state);
}

function usersOf({ authEnabled, authRevision, users, roles }: EtcdState): MigratedUsers {
  return {
    authEnabled,
    authRevision,
    users: users.map(({ name, passwordHash, noPassword, roles: held }) => {
      return {
        name: Buffer.from(name),
        password: Buffer.from(passwordHash),
        roles: [...held],
        options: { noPassword },
      };
    }),
    roles: roles.map(({ name, permissions }) => ({
      name: Buffer.from(name),
      keyPermission: permissions as MigratedUsers['roles'][number]['keyPermission'],
    })),
  };
}
