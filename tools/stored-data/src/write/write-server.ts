/**
 * Writes the archive `server`: three killed members, a standby, a snapshot file and a chain of backups. The members differ:
 * n1 has a compacted log, n2 has the whole log, and n3 was killed at the beginning. So without n1, the code that opens them
 * must apply every entry that the release has written.
 */
import { randomBytes } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import type { Client } from '@understudy/client';
import { type Release, releasedCtl, releasedServer, waitUntil } from '@understudy/testbed';
import { STANDBY, VOTERS } from '../addresses.js';
import { readContents, readDeletions, readPolicy, readTables } from '../contents.js';
import {
  BACKUP_FLAGS,
  BACKUP_KEY_FILE,
  clientOf,
  type ExpectedOfServer,
  initialCluster,
  loginFlags,
  ROOT,
  SNAPSHOT_FILE,
  type StoredState,
  startMachine,
  startMembers,
  startStandby,
} from '../servers.js';
import type { Site } from '../site.js';
import { lastWordsOf } from '../unapplied.js';
import { addAppUser, changeAccess, compact, deleteManyKeys, writeKeys } from './workload.js';

const SHORT_LOG = ['--snapshot-count=20', '--snapshot-catchup-entries=5'];

export async function writeServer(site: Site, release: Release): Promise<void> {
  const server = await releasedServer(release);
  const ctlScript = await releasedCtl(release);
  const ctl = (...args: string[]) => site.run(ctlScript, [...loginFlags(site), ...args]);
  await writeFile(site.path(BACKUP_KEY_FILE), `${randomBytes(32).toString('hex')}\n`);
  const flags = [initialCluster(site, VOTERS), '--strict-reconfig-check=false', ...BACKUP_FLAGS];

  const members = await startMembers(site, server, VOTERS, (machine) =>
    machine === 1 ? [...flags, ...SHORT_LOG] : flags,
  );
  const open = clientOf(site, 1);
  const third = clientOf(site, 3);
  await awaitVersion(open, release.version);
  await third.auth.roleAdd(lastWordsOf(3));
  await members[2]?.end('SIGKILL');
  await waitUntil('n1 and n2 have a leader', () => open.get('any'));

  await addAndRemoveLearner(site, server, open);
  await writeKeys(open, 'first');
  await writeKeys(open, 'second');
  const compactedRevision = await compact(open);
  await addAppUser(open);
  await open.auth.userAdd(ROOT.user, { password: ROOT.password });
  await open.auth.userGrantRole(ROOT.user, 'root');
  await open.ladder.setPolicy({ failoverAfter: '90s' });
  await startStandby(site, server, open);
  await open.auth.enable();

  const client = clientOf(site, 1, ROOT);
  const readState = async (): Promise<StoredState> => ({
    contents: await readContents(client, compactedRevision),
    policy: await readPolicy(client),
  });
  const writeRound = async (round: string, removeDelay: string): Promise<void> => {
    await changeAccess(client, round);
    await client.ladder.setPolicy({ removeDelay });
    await writeKeys(client, round);
    await deleteManyKeys(client);
  };
  await writeRound('in-the-snapshot', '1h');
  await ctl('snapshot', 'save', SNAPSHOT_FILE);
  const snapshot = await readContents(client, compactedRevision);
  await ctl('backup', 'now');
  await writeRound('in-the-changes', '2h');
  await ctl('backup', 'now', '--changes-only');
  const backups = await readState();

  // A clean stop saves the state. Without the backup flags, the chain ends here.
  await Promise.all(members.map((member) => member.stop()));
  await raiseSpaceAlarm(site, server, client);
  await startMembers(site, server, [1, 2], () => []);
  const tables = await waitUntil('the leader answers', () => readTables(client));
  await writeRound('in-the-logs', '3h');
  await client.put(lastWordsOf(1), lastWordsOf(2));
  const last = await readState();
  const deletions = await readDeletions(client);
  await site.killAll();
  const expected = { compactedRevision, members: last, tables, deletions, snapshot, backups };
  await site.writeExpected({ clusterVersion: release.version, ...expected } satisfies ExpectedOfServer);
}

/** The leader clears the alarm at the next start, which has the default quota. A member is healthy only after that. */
async function raiseSpaceAlarm(site: Site, server: string, client: Client): Promise<void> {
  const members = [1, 2].map((machine) => startMachine(site, server, machine, ['--quota-backend-bytes=1000']));
  await waitUntil('a member has raised the alarm', async () => {
    await client.put('too large', Buffer.alloc(10_000)).catch(() => undefined);
    return (await client.maintenance.alarms()).alarms.length > 0;
  });
  await Promise.all(members.map((member) => member.stop()));
}

async function awaitVersion(client: Client, version: number): Promise<void> {
  const isReached = async () => (await client.ladder.picture()).state.clusterVersion === version;
  await waitUntil(`the cluster has version ${version}`, isReached);
}

/** It has the address that the standby gets later, so the history of that address matters when the standby registers. */
async function addAndRemoveLearner(site: Site, server: string, client: Client): Promise<void> {
  const name = 'former-learner';
  const peerUrl = site.addresses.peerUrl(STANDBY);
  await client.cluster.memberAdd({ peerUrls: [peerUrl], isLearner: true });
  const flags = [
    `--name=${name}`,
    `--data-dir=${name}`,
    `${initialCluster(site, VOTERS)},${name}=${peerUrl}`,
    '--initial-cluster-state=existing',
  ];
  const learner = startMachine(site, server, STANDBY, flags);
  const { id } = await waitUntil(
    'the learner has published its name',
    async () => (await client.cluster.memberList()).members.find((member) => member.name === name) ?? null,
  );
  await learner.end('SIGKILL');
  await client.cluster.memberRemove(id);
  await rm(site.path(name), { recursive: true });
}
