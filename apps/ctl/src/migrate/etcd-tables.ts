// What a watch does not give: etcd's leases, and its users and roles.
import type { EtcdState } from '@understudy/etcd-data';
import {
  AuthService,
  type LeaseGrantRequest,
  LeaseService,
  type MigrationProof,
  type RpcError,
  StatusCode,
} from '@understudy/protocol';
import { needsPasswordLine, withPortablePasswords } from '../snapshots/summary.js';
import type { EtcdMember } from './etcd-member.js';
import { takeSnapshot } from './etcd-snapshot.js';
import type { Reporter } from './reporter.js';

export type AuthVersion = Pick<MigrationProof, 'authEnabled' | 'authRevision'>;
export type EtcdUsers = AuthVersion & Pick<MigrationProof, 'users' | 'roles'>;

const CONCURRENT_CALLS = 64;
const { authStatus, userList, roleList } = AuthService.methods;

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

export function isSameVersion(a: AuthVersion, b: AuthVersion): boolean {
  return a.authEnabled === b.authEnabled && a.authRevision === b.authRevision;
}

/** Only a snapshot has the hashes of passwords. None is taken if `known` is still right, or if there are no users. */
export async function readUsers(member: EtcdMember, known: EtcdUsers | null, reporter: Reporter): Promise<EtcdUsers> {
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

function usersOf({ authEnabled, authRevision, users, roles }: EtcdState): EtcdUsers {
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
      keyPermission: permissions as EtcdUsers['roles'][number]['keyPermission'],
    })),
  };
}
