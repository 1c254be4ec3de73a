import { expect, test, vi } from 'vitest';
import { listTimeline } from '../src/archive/archive.js';
import { byAge } from '../src/archive/chains.js';
import { backupName } from '../src/format/names.js';
import { type Backup, BackupError, verifyBackups } from '../src/index.js';
import { newArchive, restored, TestMember } from './member.js';
import { copyContent, corruptFull, stripNotes, VALUE, withCorruptRecord } from './rewrite.js';

/** A member with one full backup, at revision 2. */
async function backedUp() {
  const archive = await newArchive();
  const member = await TestMember.open();
  member.put('a', VALUE);
  const maker = await member.backUp(archive);
  const list = async (kind: Backup['kind']) =>
    (await listTimeline(archive, 1, 'all')).filter((backup) => backup.kind === kind).sort(byAge);
  const [first] = (await list('full')) as [Backup];
  return { archive, member, maker, list, first };
}

test('a new full backup with a corrupt record fails, and is removed', async () => {
  const { member, maker, list, first } = await backedUp();
  member.put('b', 'c');
  const snapshot = await member.openSnapshot();
  member.openSnapshot = async () => ({ ...snapshot, chunks: withCorruptRecord(snapshot.chunks) });
  await expect(maker.fullNow()).rejects.toMatchObject({ code: 'damaged' });
  expect(await list('full')).toEqual([first]);
});

test('an upload is kept if only the store fails during the read-back', async () => {
  const { archive, member, maker, list } = await backedUp();
  member.put('b', 'c');
  archive.store.get = () => {
    throw new BackupError('unavailable', 'timed out');
  };
  await expect(maker.changesNow()).rejects.toMatchObject({ code: 'unavailable' });
  expect(await list('changes')).toHaveLength(1);
});

test.each([0, 1])(
  'a successor replaces a corrupt full backup with %i changes before it reports success',
  async (count) => {
    const { archive, member, maker, first } = await backedUp();
    if (count > 0) member.put('b', 'c');
    await maker.changesNow();
    await maker.close();
    await corruptFull(archive, first);
    const revision = member.put('d', 'e');
    const { events } = await member.backUp(archive);
    expect(events.find(({ kind }) => kind !== 'failed')?.kind).toBe('full');
    expect((await restored(archive)).lines).toEqual(member.states.get(revision));
  },
);

test('a successor reads a good full backup only once', async () => {
  const { archive, member, maker, list, first } = await backedUp();
  member.put('b', 'c');
  await maker.changesNow();
  await maker.close();
  const get = vi.spyOn(archive.store, 'get');
  const successor = await member.backUp(archive);
  // These are enough rounds for the chain to be listed again.
  for (let round = 0; round < 32; round++) await successor.changesNow();
  expect(get.mock.calls.filter(([name]) => name === first.name)).toHaveLength(1);
  expect(await list('full')).toEqual([first]);
});

test('verify names a full backup with a corrupt record, and a restore uses the chain before it', async () => {
  const { archive, member, maker } = await backedUp();
  const revision = member.put('b', 'c');
  const full = await maker.fullNow();
  await corruptFull(archive, full);
  const named = [expect.stringContaining(full.name)];
  expect((await verifyBackups(archive)).faults).toEqual(named);
  expect(await restored(archive)).toMatchObject({ lines: member.states.get(revision), warnings: named });
});

test('a full backup of another revision than its name says is damaged', async () => {
  const { archive, first } = await backedUp();
  await copyContent(archive, first.name, backupName(1, { ...first, index: 9, revision: 9 }));
  expect((await verifyBackups(archive)).faults).toEqual([expect.stringContaining('it has revision 2')]);
});

test('a restore refuses changes without digests that skip a revision, or end too early', async () => {
  const { archive, member, maker, list } = await backedUp();
  for (const key of ['b', 'c']) {
    member.put(key, key);
    await maker.changesNow();
  }
  const [third, fourth] = (await list('changes')) as [Backup, Backup];
  for (const backup of [third, fourth]) await stripNotes(archive, backup);
  await copyContent(archive, third.name, 'third');
  await copyContent(archive, fourth.name, third.name);
  await expect(restored(archive)).rejects.toThrow('it lacks revision 3');
  for (const { name } of [third, fourth]) await copyContent(archive, 'third', name);
  await expect(restored(archive)).rejects.toThrow('it ends at revision 3');
});
