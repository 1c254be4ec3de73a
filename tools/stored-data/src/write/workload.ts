/** The writes that go into the data of a server. Add to them whatever a release stores in a new way. */
import { randomBytes } from 'node:crypto';
import { type Client, compare, op } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import { readDeletions } from '../contents.js';
import { APP } from '../servers.js';

/** Over 30 years, so that no lease of a set ends. */
const LEASE_SECONDS = 1_000_000_000;
/** On both sides of the size from which a value goes into a value file. */
const VALUE_BYTES = [0, 1, 100, 300, 3000];

/** Puts, overwrites and deletes, also of what an earlier round has written. */
export async function writeKeys(client: Client, round: string): Promise<void> {
  for (const bytes of VALUE_BYTES) {
    await client.put(`sizes/${round}/${bytes}`, randomBytes(bytes));
    await client.put(`overwritten/${bytes}`, `${round} `.repeat(bytes));
  }
  await client.put(Buffer.concat([Buffer.of(0, 0xff), Buffer.from(`é/${round}`)]), Buffer.of(0, 0xff));
  await client.delete({ prefix: 'deleted/' });
  await client.txn({
    compare: [compare.version(`deleted/${round}/a`, '=', 0)],
    success: ['a', 'b', 'c'].map((name) => op.put(`deleted/${round}/${name}`, name)),
  });
  await client.txn({
    compare: [compare.version(`deleted/${round}/a`, '=', 0)],
    success: [op.put('never', '')],
    failure: [op.delete(`deleted/${round}/b`), op.put('app/round', round)],
  });
  const [kept, revoked] = [await client.lease.grant(LEASE_SECONDS), await client.lease.grant(LEASE_SECONDS)];
  await client.put(`leased/${round}/kept`, round, { lease: kept.id });
  await client.put(`leased/${round}/revoked`, round, { lease: revoked.id });
  await client.lease.revoke(revoked.id);
}

/** Deletes so many keys with one request that the cluster records an event. */
export async function deleteManyKeys(client: Client): Promise<void> {
  await client.txn({ success: Array.from({ length: 12 }, (_, number) => op.put(`many/${number}`, '')) });
  const { revision } = (await client.delete({ prefix: 'many/' })).header;
  await waitUntil(
    'the deletion has its event',
    async () => (await readDeletions(client)).at(-1)?.revision === revision,
  );
}

/** Compacts the history so far. Resolves with the compacted revision. */
export async function compact(client: Client): Promise<number> {
  const { revision } = (await client.put('compacted', 'up to here')).header;
  await client.compact(revision);
  return revision;
}

export async function addAppUser({ auth }: Client): Promise<void> {
  await auth.roleAdd('app');
  await auth.roleGrantPermission('app', 'readwrite', { prefix: 'app/' });
  await auth.userAdd(APP.user, { password: APP.password });
  await auth.userGrantRole(APP.user, 'app');
}

/** Adds a user without a password and a role, and takes a permission away again. */
export async function changeAccess({ auth }: Client, round: string): Promise<void> {
  await auth.roleAdd(round);
  await auth.roleGrantPermission(round, 'read', { prefix: `sizes/${round}/` });
  await auth.roleGrantPermission(round, 'write', 'revoked');
  await auth.roleRevokePermission(round, 'revoked');
  await auth.userAdd(round);
  await auth.userGrantRole(round, round);
}
