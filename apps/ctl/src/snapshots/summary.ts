// What a conversion from or to etcd says about the data.
import type { EtcdState, User } from '@understudy/etcd-data';
import { visible } from '../output/visible-text.js';

/** The hashes that both sides verify. At a cost above 20, a login would take minutes. */
const BCRYPT_HASH = /^\$2[aby]\$(0[4-9]|1\d|20)\$[./A-Za-z0-9]{53}$/;

export function hasBcryptHash({ passwordHash }: User): boolean {
  return BCRYPT_HASH.test(passwordHash);
}

/** The same state without the hashes that the other side cannot verify, and the users who had one. */
export function withPortablePasswords(state: EtcdState): { state: EtcdState; needPassword: User[] } {
  const users = state.users.map((user) => (hasBcryptHash(user) ? user : { ...user, passwordHash: '' }));
  return { state: { ...state, users }, needPassword: users.filter((user) => !user.noPassword && !hasBcryptHash(user)) };
}

export function describeState(state: EtcdState, changes: number): string {
  const { compactRevision, leases, users, roles, authEnabled } = state;
  const history = compactRevision < 0 ? 'never compacted' : `compacted at ${compactRevision}`;
  const tables = [counted(leases.length, 'lease'), counted(users.length, 'user'), counted(roles.length, 'role')];
  return `${counted(changes, 'change')} of keys (${history}), ${tables.join(', ')}; authentication is ${authEnabled ? 'on' : 'off'}`;
}

export function needsPasswordLine({ name }: User): string {
  return `Needs a new password: ${visible(name)}`;
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
