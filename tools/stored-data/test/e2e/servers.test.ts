/** This code opens what the servers of every release have stored. */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import { SERVER_BIN, type ServerProcess } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { CLIENT_PORT, lacksAddresses, nameOf, PEER_PORT, VOTERS } from '../../src/addresses.js';
import { archivesOf } from '../../src/archives.js';
import { readContents, readTables } from '../../src/contents.js';
import {
  APP,
  BACKUP_FLAGS,
  CLUSTER_FOLDER,
  clientOf,
  clientOfFolder,
  type ExpectedOfFolder,
  type ExpectedOfRestored,
  type ExpectedOfServer,
  FOLDER_PORTS,
  loginFlags,
  ROOT,
  SNAPSHOT_FILE,
  startFromFolder,
  startMembers,
  startStandby,
} from '../../src/servers.js';
import type { Site } from '../../src/site.js';
import { votersWithUnappliedEntries } from '../../src/unapplied.js';
import { openSite } from './open-site.js';
import { clusterVersion, expectState, expectToOpenWithoutN1, expectWrites, NO_DELAY } from './server-checks.js';

const CTL_BIN = fileURLToPath(new URL('../../../../apps/ctl/bin/understudyctl.js', import.meta.url));
const BACKUPS_SINCE_VERSION = 4;
/** The machine that gets a restored directory. */
const RESTORED = 5;

function restoreFlags(peerUrl: string, machine: number): string[] {
  const name = nameOf(machine);
  return [
    `--name=${name}`,
    `--initial-cluster=${name}=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    '--bump-revision=0',
  ];
}

async function restore(site: Site, command: readonly string[]): Promise<void> {
  const flags = restoreFlags(site.addresses.peerUrl(RESTORED), RESTORED);
  await site.run(CTL_BIN, [...command, ...flags, `--data-dir=${nameOf(RESTORED)}`]);
  await startMembers(site, SERVER_BIN, [RESTORED], () => []);
}

/** The new backups fit the stored ones, and begin no other timeline. */
async function expectBackupsToContinue(site: Site, members: readonly ServerProcess[]): Promise<void> {
  await site.run(CTL_BIN, [...loginFlags(site), 'backup', 'now', '--changes-only']);
  await site.run(CTL_BIN, ['backup', 'verify', ...BACKUP_FLAGS]);
  const logs = members.map(({ output }) => output).join('\n');
  expect(readdirSync(site.path('backups', 'timelines')), logs).toHaveLength(1);
}

describe.skipIf(await lacksAddresses(CLIENT_PORT, PEER_PORT))('the servers', () => {
  it.for(archivesOf('server'))('of $commit open with all members, and raise the cluster version', async (archive) => {
    const site = await openSite(archive);
    const expected = await site.readExpected<ExpectedOfServer>();
    expect(votersWithUnappliedEntries(site.folder)).toEqual(VOTERS);
    const hasBackups = expected.clusterVersion >= BACKUPS_SINCE_VERSION;
    const members = await startMembers(site, SERVER_BIN, VOTERS, () => [NO_DELAY, ...(hasBackups ? BACKUP_FLAGS : [])]);
    const client = clientOf(site, 1, ROOT);
    for (const machine of VOTERS) await expectState(site, machine, expected.members);
    await startStandby(site, SERVER_BIN, client);
    expect(await readTables(client)).toEqual(expected.tables);
    await expectWrites(clientOf(site, 1, APP), expected.members.contents.revision);

    await expect.poll(() => clusterVersion(client)).toBe(NEWEST_CLUSTER_VERSION);
    for (const machine of VOTERS) {
      const identity = site.path(nameOf(machine), 'member', 'wal', 'identity');
      await expect.poll(() => readdirSync(identity)).toEqual([`format-${NEWEST_CLUSTER_VERSION}`]);
    }
    await expectWrites(clientOf(site, 3, APP), expected.members.contents.revision + 1);
    expect((await client.maintenance.alarms()).alarms).toEqual([]);
    if (hasBackups) await expectBackupsToContinue(site, members);
  });

  it.for(archivesOf('server'))('of $commit open with one member missing, and keep the cluster version', (archive) =>
    expectToOpenWithoutN1(archive),
  );

  it.for(archivesOf('server'))('of $commit have saved a snapshot that restores', async (archive) => {
    const site = await openSite(archive);
    const { snapshot } = await site.readExpected<ExpectedOfServer>();
    await restore(site, ['snapshot', 'restore', SNAPSHOT_FILE]);
    await expectState(site, RESTORED, { contents: snapshot, policy: {} });
    await expectWrites(clientOf(site, RESTORED, APP), snapshot.revision);
  });

  it.for(archivesOf('server', 'c1fa51d8'))('of $commit have made backups that restore', async (archive) => {
    const site = await openSite(archive);
    const { backups } = await site.readExpected<ExpectedOfServer>();
    await restore(site, ['backup', 'restore', ...BACKUP_FLAGS]);
    await expectState(site, RESTORED, backups);
    await expectWrites(clientOf(site, RESTORED, APP), backups.contents.revision);
  });

  it.for(archivesOf('restored', 'e06a4fd6'))(
    'of $commit keep the revision that a restore has raised',
    async (archive) => {
      const site = await openSite(archive);
      const { compactedRevision, contents } = await site.readExpected<ExpectedOfRestored>();
      await startMembers(site, SERVER_BIN, [2, 3], () => []);
      for (const machine of [2, 3])
        expect(await readContents(clientOf(site, machine), compactedRevision)).toEqual(contents);
      expect((await clientOf(site, 3).put('new', '')).header.revision).toBe(contents.revision + 1);
    },
  );
});

describe.skipIf(await lacksAddresses(...Object.values(FOLDER_PORTS)))('a cluster folder', () => {
  it.for(archivesOf('cluster-folder', 'de063485'))(
    'of $commit opens its data, and restores its backups',
    async (archive) => {
      const site = await openSite(archive);
      const { compactedRevision, contents } = await site.readExpected<ExpectedOfFolder>();
      const flags = restoreFlags(`https://${site.addresses.host(1)}:${FOLDER_PORTS.peer}`, 1);
      await site.run(CTL_BIN, [
        `--cluster-dir=${CLUSTER_FOLDER}`,
        'backup',
        'restore',
        ...flags,
        '--data-dir=restored',
      ]);
      for (const dataDir of [nameOf(1), 'restored']) {
        const member = await startFromFolder(site, SERVER_BIN, dataDir);
        const client = clientOfFolder(site);
        expect(await readContents(client, compactedRevision)).toEqual(contents);
        await expectWrites(clientOfFolder(site, APP), contents.revision);
        await member.stop();
      }
    },
  );
});
