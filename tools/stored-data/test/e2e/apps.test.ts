/** This code opens what apps have stored with `cluster` and `embedded` of every release. */
import { type DetailedStatus, defineState, type ReplicaOptions, startReplica } from '@understudy/cluster';
import { NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import { join } from '@understudy/embedded';
import { waitUntil } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { lacksAddresses, PEER_PORT, STANDBY, VOTERS } from '../../src/addresses.js';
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
} from '../../src/apps.js';
import { archivesOf } from '../../src/archives.js';
import { readKeys } from '../../src/contents.js';
import type { Site } from '../../src/site.js';
import { votersWithUnappliedEntries } from '../../src/unapplied.js';
import { openSite } from './open-site.js';

const WITHOUT_N1 = [2, 3];
/** The machine that gets a restored state. */
const RESTORED = 5;
const NO_DELAY = { clusterVersionDelayMs: 0 };

type Options = Partial<Omit<ReplicaOptions, 'state'>>;

async function startPlain(site: Site, machine: number, options: Options = {}) {
  const state = () => new PlainNotes();
  const replica = await site.use(startReplica({ ...replicaOptions(site, machine), state, ...options }));
  await replica.ready();
  return replica;
}

async function startTyped(site: Site, machine: number, options: Options = {}, laterFields = {}) {
  const typed = { state: defineNotes({ defineState }, laterFields), version: TYPED_VERSION };
  const replica = await site.use(startReplica({ ...replicaOptions(site, machine), ...typed, ...options }));
  await replica.ready();
  return replica;
}

async function expectNewestVersion(voters: readonly { status(): DetailedStatus }[]): Promise<void> {
  for (const voter of voters) await expect.poll(() => voter.status().clusterVersion).toBe(NEWEST_CLUSTER_VERSION);
}

function restoreOptions(site: Site): Options {
  return { peers: [site.addresses.peerUrl(RESTORED)], restoreFrom: site.path(REPLICA_BACKUP_FILE) };
}

/** The stored command that throws has kept its change only before version 6. */
function keptRefusals({ clusterVersion }: ExpectedOfReplicas): number {
  return clusterVersion === undefined ? 1 : 0;
}

function typedState(notes: readonly string[], refusals: number, laterFields = {}) {
  return {
    notes: new Map(notes.map((note) => [note, typedNote(note)])),
    limits: { daily: 10, ...laterFields },
    refusals,
  };
}

describe.skipIf(await lacksAddresses(PEER_PORT))('an app', () => {
  describe('with a plain state', () => {
    const archives = archivesOf('plain-replicas', '8026985c');

    it.for(archives)(
      'opens the replicas of $commit with all members and the standby, and raises the version',
      async (archive) => {
        const site = await openSite(archive);
        const { notes } = await site.readExpected<ExpectedOfReplicas>();
        expect(votersWithUnappliedEntries(site.folder)).toEqual(VOTERS);
        const voters = await Promise.all(VOTERS.map((machine) => startPlain(site, machine, NO_DELAY)));
        for (const voter of voters) expect(await voter.read((state) => state.notes)).toEqual(notes);
        const standby = await startPlain(site, STANDBY);
        expect(standby.status().role).toBe('standby');
        await expectNewestVersion(voters);
        expect(await standby.propose(Buffer.from('new'))).toBe(notes.length + 1);
      },
    );

    it.for(archives)('opens the replicas of $commit with one member missing', async (archive) => {
      const site = await openSite(archive);
      const { notes } = await site.readExpected<ExpectedOfReplicas>();
      const voters = await Promise.all(WITHOUT_N1.map((machine) => startPlain(site, machine)));
      for (const voter of voters) expect(await voter.read((state) => state.notes)).toEqual(notes);
      expect(voters[0]?.status().version).toBe(0);
      expect(await voters[0]?.propose(Buffer.from('new'))).toBe(notes.length + 1);
    });

    it.for(archivesOf('plain-replicas', '8ff52d69'))('restores the backup of $commit', async (archive) => {
      const site = await openSite(archive);
      const { notes, notesInBackup } = await site.readExpected<ExpectedOfReplicas>();
      const restored = await startPlain(site, RESTORED, restoreOptions(site));
      expect(await restored.read((state) => state.notes)).toEqual(notes.slice(0, notesInBackup));
      expect(await restored.propose(Buffer.from('new'))).toBe(notesInBackup + 1);
    });
  });

  describe('with a typed state', () => {
    const archives = archivesOf('typed-replicas', '8ff52d69');

    it.for(archives)('opens the replicas of $commit with all members, and undoes a new throw', async (archive) => {
      const site = await openSite(archive);
      const expected = await site.readExpected<ExpectedOfReplicas>();
      const { notes } = expected;
      const refusals = keptRefusals(expected);
      expect(votersWithUnappliedEntries(site.folder)).toEqual(VOTERS);
      // Before version 6, an edit of `initial` adds a nested field.
      const laterFields = expected.clusterVersion === undefined ? { weekly: 50 } : {};
      const voters = await Promise.all(VOTERS.map((machine) => startTyped(site, machine, NO_DELAY, laterFields)));
      // The field `trial` stays away, since a command has deleted it.
      for (const voter of voters)
        await expect.poll(() => voter.read(structuredClone)).toEqual(typedState(notes, refusals, laterFields));
      await expectNewestVersion(voters);
      expect(await voters[0]?.propose('add', typedNote('new'))).toBe(notes.length + 1);
      await expect(voters[0]?.propose('refuse')).rejects.toMatchObject({ code: 'refused' });
      expect(await voters[0]?.read((state) => state.refusals)).toBe(refusals);
    });

    it.for(archives)('opens the replicas of $commit with one member missing, and knows their ids', async (archive) => {
      const site = await openSite(archive);
      const expected = await site.readExpected<ExpectedOfReplicas>();
      const { notes } = expected;
      const voters = await Promise.all(WITHOUT_N1.map((machine) => startTyped(site, machine)));
      for (const voter of voters) {
        for (const [at, id] of notes.entries())
          expect(await voter.propose('add', typedNote('repeated'), { id })).toBe(at + 1);
        expect(await voter.read(structuredClone)).toEqual(typedState(notes, keptRefusals(expected)));
        expect(voter.status().version).toBe(TYPED_VERSION);
      }
      expect(await voters[0]?.propose('add', typedNote('new'))).toBe(notes.length + 1);
    });

    it.for(archives)('restores the backup of $commit, with its ids', async (archive) => {
      const site = await openSite(archive);
      const { notes, notesInBackup } = await site.readExpected<ExpectedOfReplicas>();
      const restored = await startTyped(site, RESTORED, restoreOptions(site));
      expect(await restored.propose('add', typedNote('repeated'), { id: notes[0] as string })).toBe(1);
      expect(await restored.read(structuredClone)).toEqual(typedState(notes.slice(0, notesInBackup), 0));
      expect(await restored.propose('add', typedNote('new'))).toBe(notesInBackup + 1);
    });
  });

  describe.for([
    { way: 'all copies', machines: VOTERS },
    { way: 'one copy missing', machines: WITHOUT_N1 },
  ])('on embedded, with $way', ({ machines }) => {
    it.for(archivesOf('embedded', 'c1fa51d8'))('opens the directories of $commit', async (archive) => {
      const site = await openSite(archive);
      const { revision, keys, settings, lockToken } = await site.readExpected<ExpectedOfEmbedded>();
      expect(votersWithUnappliedEntries(site.folder)).toEqual(VOTERS);
      const copies = await Promise.all(machines.map((machine) => site.use(join(joinOptions(site, machine)))));
      for (const copy of copies) {
        await waitUntil('the copy has a leader', () => copy.client.get('any'));
        expect(await readKeys(copy.client, revision)).toEqual(keys);
        expect((await copy.value('settings', {})).current).toEqual(settings);
        expect(await copy.lock('account', ({ token }) => token)).toBeGreaterThan(lockToken);
      }
    });
  });
});
