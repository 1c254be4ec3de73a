/** Compares running servers with what their release has stored. */
import type { Client } from '@understudy/client';
import { SERVER_BIN, waitUntil } from '@understudy/testbed';
import { expect } from 'vitest';
import { nameOf } from '../../src/addresses.js';
import type { Archive } from '../../src/archives.js';
import { readContents, readDeletions, readPolicy, readTables } from '../../src/contents.js';
import { APP, clientOf, type ExpectedOfServer, ROOT, type StoredState, startMembers } from '../../src/servers.js';
import type { Site } from '../../src/site.js';
import { openSite } from './open-site.js';

export const NO_DELAY = '--cluster-version-delay=0';

/** n3 gets the release's whole log from n2, so it shows that old entries have their old results. */
export async function expectToOpenWithoutN1(archive: Archive): Promise<void> {
  const site = await openSite(archive);
  const expected = await site.readExpected<ExpectedOfServer>();
  await startMembers(site, SERVER_BIN, [2, 3], () => [NO_DELAY]);
  const client = clientOf(site, 3, ROOT);
  await makeLeader(site, 2, 3);
  for (const machine of [2, 3]) await expectState(site, machine, expected.members);
  expect(await readTables(client)).toEqual(expected.tables);
  expect(await readDeletions(client)).toEqual(expected.deletions ?? []);
  await expectWrites(clientOf(site, 3, APP), expected.members.contents.revision);
  expect(await clusterVersion(client)).toBe(expected.clusterVersion);
}

export async function expectState(site: Site, machine: number, state: StoredState): Promise<void> {
  const { compactedRevision } = await site.readExpected<ExpectedOfServer>();
  const client = clientOf(site, machine, ROOT);
  expect(await readContents(client, compactedRevision)).toEqual(state.contents);
  // The leader may have added the number of voters.
  expect(await readPolicy(client)).toMatchObject(state.policy);
  await expect(client.get('any', { revision: compactedRevision - 1 })).rejects.toMatchObject({ code: 'OUT_OF_RANGE' });
}

/** The app's stored password and permissions hold, and the revisions continue. */
export async function expectWrites(app: Client, revision: number): Promise<void> {
  expect((await app.put('app/new', 'written')).header.revision).toBe(revision + 1);
  await expect(app.put('outside', '')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
}

export async function clusterVersion(client: Client): Promise<number> {
  return (await client.ladder.picture()).state.clusterVersion;
}

/** Only a leader shows its registry of standbys. */
async function makeLeader(site: Site, from: number, to: number): Promise<void> {
  const client = clientOf(site, from, ROOT);
  await waitUntil(`${nameOf(to)} leads`, async () => {
    const { header, leader } = await client.maintenance.status(site.addresses.clientUrl(to));
    if (leader === header?.memberId) return true;
    await client.maintenance.moveLeader(header?.memberId ?? 0);
    return false;
  });
}
