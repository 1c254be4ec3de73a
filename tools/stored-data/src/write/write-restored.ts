/**
 * Writes the archive `restored`: three members that were restored from one snapshot file. n1 and n2 have agreed on the
 * raised revision, and were killed. n3 has never started, so its state still waits for that revision.
 */
import { rm } from 'node:fs/promises';
import { type Release, releasedCtl, releasedServer, waitUntil } from '@understudy/testbed';
import { nameOf, VOTERS } from '../addresses.js';
import { readContents } from '../contents.js';
import { clientOf, type ExpectedOfRestored, initialCluster, SNAPSHOT_FILE, startMembers } from '../servers.js';
import type { Site } from '../site.js';
import { writeKeys } from './workload.js';

/** The machine that saves the file. */
const SOURCE = 5;

export async function writeRestored(site: Site, release: Release): Promise<void> {
  const server = await releasedServer(release);
  const ctl = await releasedCtl(release);
  await startMembers(site, server, [SOURCE], () => [initialCluster(site, [SOURCE])]);
  await writeKeys(clientOf(site, SOURCE), 'in-the-snapshot');
  await site.run(ctl, [`--endpoints=${site.addresses.clientUrl(SOURCE)}`, 'snapshot', 'save', SNAPSHOT_FILE]);
  await site.killAll();
  await rm(site.path(nameOf(SOURCE)), { recursive: true });

  for (const machine of VOTERS) {
    await site.run(ctl, [
      ...['snapshot', 'restore', SNAPSHOT_FILE, initialCluster(site, VOTERS)],
      `--name=${nameOf(machine)}`,
      `--data-dir=${nameOf(machine)}`,
      `--initial-advertise-peer-urls=${site.addresses.peerUrl(machine)}`,
    ]);
  }
  await startMembers(site, server, [1, 2], () => []);
  const client = clientOf(site, 2);
  const { header } = await waitUntil('the revision is raised', () => client.put('restored', ''));
  await writeKeys(client, 'in-the-logs');
  const compactedRevision = header.revision - 1;
  const contents = await readContents(client, compactedRevision);
  await site.killAll();
  await site.writeExpected({ compactedRevision, contents } satisfies ExpectedOfRestored);
}
