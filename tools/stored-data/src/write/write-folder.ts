/** Writes the archive `cluster-folder`: the folder of `ctl init`, and the data and backups of its only machine. */
import { type Release, releasedCtl, releasedServer, waitUntil } from '@understudy/testbed';
import { nameOf } from '../addresses.js';
import { readContents } from '../contents.js';
import { CLUSTER_FOLDER, clientOfFolder, type ExpectedOfFolder, startFromFolder } from '../servers.js';
import { BACKUP_URL, type Site } from '../site.js';
import { addAppUser, compact, writeKeys } from './workload.js';

export async function writeFolder(site: Site, release: Release): Promise<void> {
  const ctl = await releasedCtl(release);
  await site.run(ctl, ['init', CLUSTER_FOLDER, `--machines=${site.addresses.host(1)}`, `--backup-url=${BACKUP_URL}`]);
  await Promise.all([
    startFromFolder(site, await releasedServer(release), nameOf(1)),
    site.run(ctl, [`--cluster-dir=${CLUSTER_FOLDER}`, 'bootstrap']),
  ]);
  const client = clientOfFolder(site);
  await waitUntil('root can log in', async () => (await client.auth.status()).enabled);
  await addAppUser(client);
  const compactedRevision = await compact(client);
  await writeKeys(client, 'first');
  await site.run(ctl, [`--cluster-dir=${CLUSTER_FOLDER}`, 'backup', 'now']);
  const contents = await readContents(client, compactedRevision);
  await site.killAll();
  await site.writeExpected({ compactedRevision, contents } satisfies ExpectedOfFolder);
}
