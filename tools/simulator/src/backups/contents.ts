/** All that a restore must bring back, in one form for members and for snapshot files. It uses no code of the backups. */
import { type SnapshotChange, type SnapshotContent, unpackSnapshot } from '@understudy/mvcc';
import { RangeRequest } from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';

export interface Contents {
  readonly revision: number;
  readonly keys: string;
  /** The leases that have keys, with their TTLs. */
  readonly leases: string;
  readonly keylessLeases: string;
  /** Users, roles, and whether authentication is enabled. */
  readonly auth: string;
  readonly policy: string;
}

export type Part = keyof Contents;
export const PARTS: readonly Part[] = ['revision', 'keys', 'leases', 'keylessLeases', 'auth', 'policy'];

type Key = Omit<SnapshotChange, 'sub' | 'deleted'>;

const ALL_KEYS = RangeRequest.create({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });

export function contentsOfMember({ ladder, mvcc }: ReplicatedState): Contents {
  const { auth, revision } = mvcc;
  const range = mvcc.range(ALL_KEYS);
  if (!range.ok) throw new Error(`the keys of revision ${revision} cannot be read`);
  return contentsOf(range.kvs, ladder.policyVersion === 0 ? null : ladder.policyFields, {
    revision,
    leases: [...mvcc.sortedLeaseIds()].map((id) => ({
      id,
      ttl: mvcc.leaseWithoutKeys(id)?.grantedTtl ?? 0,
      remainingTtl: 0,
    })),
    authEnabled: auth.enabled,
    authRevision: auth.revision,
    users: auth.userNames().flatMap((name) => auth.user(name) ?? []),
    roles: auth.roleNames().map((name) => ({ name, permissions: auth.permissions(name) ?? [] })),
  });
}

export async function contentsOfSnapshot(chunks: AsyncIterable<Uint8Array>, policy: object | null): Promise<Contents> {
  const keys = new Map<string, Key>();
  const { content } = await unpackSnapshot(chunks, (changes) => {
    for (const change of changes) {
      if (change.deleted) keys.delete(text(change.key));
      else keys.set(text(change.key), change);
    }
  });
  return contentsOf([...keys.values()], policy, content);
}

export function differences(a: Contents, b: Contents, parts = PARTS): Part[] {
  return parts.filter((part) => a[part] !== b[part]);
}

function contentsOf(
  keys: readonly Key[],
  policy: object | null,
  rest: Omit<SnapshotContent, 'compactRevision'>,
): Contents {
  const used = new Set(keys.map(({ lease }) => lease));
  const leases = (hasKeys: boolean): string =>
    listed(
      rest.leases.filter(({ id }) => used.has(id) === hasKeys),
      ({ id, ttl }) => [id, ttl],
    );
  const users = listed(rest.users, ({ name, noPassword, passwordHash, roles }) => [
    name,
    noPassword,
    passwordHash,
    roles,
  ]);
  const roles = listed(rest.roles, ({ name, permissions }) => [
    name,
    listed(permissions, ({ key, permType, rangeEnd }) => [permType, text(key), text(rangeEnd)]),
  ]);
  return {
    revision: rest.revision,
    keys: listed(keys, (kv) => [text(kv.key), text(kv.value), kv.createRevision, kv.modRevision, kv.version, kv.lease]),
    leases: leases(true),
    keylessLeases: leases(false),
    auth: `${rest.authEnabled ? 'enabled' : 'disabled'} at ${rest.authRevision}, users ${users}, roles ${roles}`,
    policy: listed(Object.entries(policy ?? {}), (entry) => entry),
  };
}

function listed<T>(items: readonly T[], fieldsOf: (item: T) => unknown[]): string {
  const lines = items.map((item) => fieldsOf(item).join(':'));
  return `[${lines.sort().join(' ')}]`;
}

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
