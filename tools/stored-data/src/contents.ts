/** Reads everything that a cluster has stored through its API, as plain data that can be saved and compared. */
import { createHash } from 'node:crypto';
import type { Client, KeyValue } from '@understudy/client';

const ALL_KEYS = { prefix: '' };

export type Keys = Awaited<ReturnType<typeof readKeys>>;
export type Contents = Awaited<ReturnType<typeof readContents>>;
export type Deletions = Awaited<ReturnType<typeof readDeletions>>;
export type Tables = Awaited<ReturnType<typeof readTables>>;

export async function readKeys(client: Client, revision?: number) {
  const { kvs } = await client.range(ALL_KEYS, { revision });
  return kvs.map(describeKey);
}

/** What a snapshot has. The history begins after `compactedRevision`. */
export async function readContents(client: Client, compactedRevision: number) {
  const { revision } = (await client.get('any')).header;
  return {
    revision,
    keys: await readKeys(client),
    oldestKeys: await readKeys(client, compactedRevision),
    history: await readHistory(client, compactedRevision + 1, revision),
    leases: await readLeases(client),
    ...(await readAccess(client)),
  };
}

export async function readPolicy(client: Client) {
  const { settings } = await client.ladder.policy();
  const given = settings.filter(({ isSet }) => isSet);
  return Object.fromEntries(given.map(({ name, value }) => [name, value]));
}

/** What the cluster knows of its machines. */
export async function readTables(client: Client) {
  const { members } = await client.cluster.memberList();
  const { standbys } = await client.ladder.standbyList();
  return {
    members: members.map(({ id, name, peerUrls, isLearner }) => ({ id, name, peerUrls, isLearner })),
    standbys: standbys.map(({ registration, name, peerUrls, standbyOnly, drained }) => ({
      registration,
      name,
      peerUrls,
      standbyOnly,
      drained,
    })),
  };
}

/** The events of large deletions. */
export async function readDeletions(client: Client) {
  const { events } = await client.ladder.picture();
  return events.flatMap(({ user, deletion }) =>
    deletion === undefined ? [] : [{ user, count: deletion.count, revision: deletion.revision }],
  );
}

async function readHistory(client: Client, startRevision: number, lastRevision: number) {
  const history = [];
  for await (const { events } of client.watch(ALL_KEYS, { startRevision }).updates()) {
    history.push(...events.map(({ type, kv }) => ({ type, ...describeKey(kv) })));
    if (events.some(({ kv }) => kv.modRevision >= lastRevision)) break;
  }
  return history;
}

async function readLeases(client: Client) {
  const ids = (await client.lease.leases()).leases.map(({ id }) => id).sort();
  return Promise.all(
    ids.map(async (id) => {
      const { grantedTtl, keys } = await client.lease.timeToLive(id, { keys: true });
      return { id: String(id), ttlSeconds: Number(grantedTtl), keys: keys.map(escaped).sort() };
    }),
  );
}

async function readAccess({ auth }: Client) {
  const users: Record<string, readonly string[]> = {};
  for (const name of (await auth.userList()).users) users[name] = (await auth.userGet(name)).roles;
  const roles: Record<string, readonly string[]> = {};
  for (const name of (await auth.roleList()).roles) {
    const { perm } = await auth.roleGet(name);
    roles[name] = perm.map(({ permType, key, rangeEnd }) => `${permType} ${escaped(key)} ${escaped(rangeEnd)}`);
  }
  return { isAuthEnabled: (await auth.status()).enabled, users, roles };
}

function describeKey({ key, value, createRevision, modRevision, version, lease }: KeyValue) {
  const valueHash = createHash('sha256').update(value).digest('hex').slice(0, 16);
  return { key: escaped(key), valueHash, createRevision, modRevision, version, lease: String(lease) };
}

/** Readable for ASCII, and lossless for any bytes. */
function escaped(bytes: Uint8Array): string {
  return encodeURI(Buffer.from(bytes).toString('latin1'));
}
