// The fence of etcd 3.4 and 3.5 lets any user change users and roles. So they are read before it and pinned in the
// target; later changes are named, and never imported.
import { createHash } from 'node:crypto';
import type { MigratedUsers, MigrationProof } from '@understudy/protocol';
import type { EtcdMember } from './etcd-member.js';
import { authVersionOf, isSameVersion, listUsers, readUsers } from './etcd-tables.js';
import type { Reporter } from './reporter.js';
import type { Source } from './source.js';

const WATCH_MS = 1000;
export const UNVERIFIED_USERS =
  'etcd checked no permissions while it was fenced, and its users could not be compared with those from before; review its users and roles';

export class PinnedUsers {
  /** The fields of a proof that import these users. */
  readonly proofFields: MigratedUsers & Pick<MigrationProof, 'usesPinnedUsers'>;
  /** With digests in place of password hashes. */
  readonly #before: MigratedUsers;
  readonly #reporter: Reporter;
  #watchAtMs = 0;

  /** The target hands out no password hashes, so a proof can only refer to users that came from it. */
  constructor(users: MigratedUsers, readFrom: 'etcd' | 'target', reporter: Reporter) {
    this.proofFields = { ...users, usesPinnedUsers: readFrom === 'target' };
    this.#before = readFrom === 'target' ? users : withDigests(users);
    this.#reporter = reporter;
  }

  /** Warns of every change, and returns whether there is one. It may take a snapshot. */
  compare(member: EtcdMember): Promise<boolean> {
    return this.#warn(member, async () => withDigests(await readUsers(member, null, this.#reporter)));
  }

  /** Compares after the fence is lifted. Never rejects. */
  async areUnchangedIn(source: Source): Promise<boolean> {
    let isUnchanged = false;
    const failure = await source.tryOnce(async (member) => {
      isUnchanged = !(await this.compare(member));
    });
    if (failure !== null) this.#reporter.warn(UNVERIFIED_USERS);
    return isUnchanged;
  }

  /** Warns of the changes that show without a snapshot. It works in the background, and may be called at any rate. */
  watch(member: EtcdMember): void {
    if (performance.now() < this.#watchAtMs) return;
    this.#watchAtMs = Number.POSITIVE_INFINITY;
    const rearm = (): void => {
      this.#watchAtMs = performance.now() + WATCH_MS;
    };
    // It fails when etcd stops.
    this.#warn(member, () => listUsers(member)).then(rearm, rearm);
  }

  async #warn(member: EtcdMember, read: () => Promise<MigratedUsers>): Promise<boolean> {
    const version = await authVersionOf(member);
    if (version !== null && isSameVersion(version, this.#before)) return false;
    const changes = userChanges(this.#before, await read());
    if (changes.length === 0) return false;
    this.#reporter.warn(
      `etcd's users have changed since it was fenced, when it checked no permissions: ${changes.join('; ')}. This cutover imports none of that. If etcd stays in use, undo there what you did not intend`,
    );
    return true;
  }
}

/** An empty password in `now` is unknown. */
export function userChanges(before: MigratedUsers, now: MigratedUsers): string[] {
  const changes = [
    ...(before.authEnabled === now.authEnabled
      ? []
      : [`authentication was ${now.authEnabled ? 'enabled' : 'disabled'}`]),
    ...differences('user', before.users, now.users, (old, { roles, password }) => [
      ...roles.filter((role) => !old.roles.includes(role)).map((role) => `was granted the role ${role}`),
      ...old.roles.filter((role) => !roles.includes(role)).map((role) => `lost the role ${role}`),
      ...(password.length > 0 && Buffer.compare(password, old.password) !== 0 ? ['has a new password'] : []),
    ]),
    ...differences('role', before.roles, now.roles, (old, role) =>
      permissionsOf(old) === permissionsOf(role) ? [] : ['has other permissions'],
    ),
  ];
  const isUnexplained = changes.length === 0 && now.authRevision > before.authRevision;
  return isUnexplained ? ['a password was changed, or a change was undone'] : changes;
}

function differences<T extends { readonly name: Uint8Array }>(
  kind: string,
  before: readonly T[],
  now: readonly T[],
  compare: (old: T, current: T) => string[],
): string[] {
  const byName = (list: readonly T[]) => new Map(list.map((each) => [Buffer.from(each.name).toString(), each]));
  const [olds, currents] = [byName(before), byName(now)];
  return [...new Set([...olds.keys(), ...currents.keys()])].flatMap((name) => {
    const [old, current] = [olds.get(name), currents.get(name)];
    const found = old && current ? compare(old, current) : [old ? 'was deleted' : 'was added'];
    return found.map((change) => `${kind} ${name} ${change}`);
  });
}

/** Leaves out what has no effect: permissions with an empty key, and those of root, which etcd's API makes up. */
function permissionsOf({ name, keyPermission }: MigratedUsers['roles'][number]): string {
  if (Buffer.from(name).toString() === 'root') return '';
  return keyPermission
    .filter(({ key }) => key.length > 0)
    .map(({ permType, key, rangeEnd }) => `${permType} ${key.join()} ${rangeEnd.join()}`)
    .sort()
    .join(';');
}

function withDigests(all: MigratedUsers): MigratedUsers {
  const users = all.users.map((user) => ({ ...user, password: createHash('sha256').update(user.password).digest() }));
  return { ...all, users };
}
