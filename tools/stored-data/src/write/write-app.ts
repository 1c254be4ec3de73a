/**
 * The program that writes the archives of apps, with a release's package. All machines run in this process, which kills
 * itself after its last write. Its arguments are the kind, the commit, the URL of the package, and the folder.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as ClusterPackage from '@understudy/cluster';
import type * as EmbeddedPackage from '@understudy/embedded';
import { waitUntil } from '@understudy/testbed';
import { STANDBY, VOTERS } from '../addresses.js';
import {
  defineNotes,
  type ExpectedOfEmbedded,
  type ExpectedOfReplicas,
  joinOptions,
  PlainNotes,
  REPLICA_BACKUP_FILE,
  replicaOptions,
  TYPED_VERSION,
  typedNote,
} from '../apps.js';
import { Archive, EXPECTED_FILE, type Kind } from '../archives.js';
import { readKeys } from '../contents.js';
import { lastWordsOf } from '../unapplied.js';

const [kind, commit, packageUrl, folder] = process.argv.slice(2) as [Kind, string, string, string];
const place = { folder, addresses: new Archive(commit, kind).addresses };

const SAVED_NOTES = Array.from({ length: 30 }, (_, number) => `note ${number}`);
const LAST_NOTE = VOTERS.map(lastWordsOf).join(' ');
/** So that the log is compacted before the last start. */
const SHORT_LOG = { snapshotEntries: 10 };

type Replica = Pick<ClusterPackage.RunningReplica, 'ready' | 'stop' | 'backup'> & {
  read(query: () => null): Promise<null>;
  status(): ClusterPackage.DetailedStatus;
};

async function startAll<One extends Replica>(machines: readonly number[], start: (machine: number) => Promise<One>) {
  const replicas: One[] = await Promise.all(machines.map(start));
  await Promise.all(replicas.map((replica) => replica.ready()));
  return replicas as [One, ...One[]];
}

/** A clean stop saves the state. */
async function backUpAndStop(replicas: readonly [Replica, ...Replica[]]): Promise<void> {
  await replicas[0].backup(join(folder, REPLICA_BACKUP_FILE));
  await Promise.all(replicas.map((replica) => replica.stop()));
}

/** Resolves when every voter has the last note. */
async function expectedOf(voters: readonly [Replica, ...Replica[]]): Promise<ExpectedOfReplicas> {
  await Promise.all(voters.map((voter) => voter.read(() => null)));
  const { clusterVersion } = voters[0].status();
  return { notes: [...SAVED_NOTES, LAST_NOTE], notesInBackup: SAVED_NOTES.length, clusterVersion };
}

async function writePlainReplicas({ startReplica }: typeof ClusterPackage): Promise<ExpectedOfReplicas> {
  const start = (machines: readonly number[], options = {}) =>
    startAll(machines, (machine) =>
      startReplica({ ...replicaOptions(place, machine), state: () => new PlainNotes(), ...options }),
    );
  const first = await start([...VOTERS, STANDBY], SHORT_LOG);
  for (const note of SAVED_NOTES) await first[0].propose(Buffer.from(note));
  await backUpAndStop(first);
  const voters = await start(VOTERS);
  await voters[0].propose(Buffer.from(LAST_NOTE));
  return expectedOf(voters);
}

async function writeTypedReplicas(cluster: typeof ClusterPackage): Promise<ExpectedOfReplicas> {
  const state = defineNotes(cluster);
  const start = (options = {}) =>
    startAll(VOTERS, (machine) =>
      cluster.startReplica({ ...replicaOptions(place, machine), state, version: TYPED_VERSION, ...options }),
    );
  const first = await start(SHORT_LOG);
  await waitUntil('the version is in force', () => first[0].status().version === TYPED_VERSION);
  for (const note of SAVED_NOTES) await first[0].propose('add', typedNote(note), { id: note });
  await first[0].propose('endTrial');
  await backUpAndStop(first);
  const voters = await start();
  await voters[0].propose('refuse').catch(() => undefined);
  await voters[0].propose('add', typedNote(LAST_NOTE), { id: LAST_NOTE });
  return expectedOf(voters);
}

async function writeEmbedded(embedded: typeof EmbeddedPackage): Promise<ExpectedOfEmbedded> {
  const start = async () => {
    const copies = await Promise.all(VOTERS.map((machine) => embedded.join(joinOptions(place, machine))));
    await Promise.all(copies.map((copy) => copy.whenReady()));
    return copies as [EmbeddedPackage.Cluster, ...EmbeddedPackage.Cluster[]];
  };
  const first = await start();
  const settings = { theme: 'dark', banner: 'long enough for a value file. '.repeat(20) };
  await (await first[0].value('settings', {})).set(settings);
  const lockToken = await first[0].lock('account', ({ token }) => token);
  for (const note of SAVED_NOTES) await first[0].client.put(`notes/${note.at(-1)}`, note);
  await first[0].client.delete('notes/0');
  await Promise.all(first.map((copy) => copy.leave()));

  const copies = await start();
  const pids = await Promise.all(copies.map(async (copy) => (await copy.status()).pid));
  const { revision } = (await copies[0].client.put('notes/last', LAST_NOTE)).header;
  const [keys = []] = await Promise.all(copies.map(({ client }) => readKeys(client, revision)));
  for (const pid of pids) process.kill(pid as number, 'SIGKILL');
  return { revision, keys, settings, lockToken };
}

const WRITERS = { 'plain-replicas': writePlainReplicas, 'typed-replicas': writeTypedReplicas, embedded: writeEmbedded };

const expected = await WRITERS[kind as keyof typeof WRITERS](await import(packageUrl));
writeFileSync(join(folder, EXPECTED_FILE), JSON.stringify(expected));
process.kill(process.pid, 'SIGKILL');
