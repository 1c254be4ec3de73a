import { randomBytes } from 'node:crypto';
import { readdir, rm, truncate, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { listTimeline } from '../src/archive/archive.js';
import { BackupError, listBackups, verifyBackups } from '../src/index.js';
import { advanceTo, archiveOnFakeTime } from './clocks.js';
import { newArchive, restored, TestMember } from './member.js';

afterEach(() => void vi.useRealTimers());

const HOUR_MS = 3_600_000;
const OTHER = { ownerId: 'b'.repeat(16), clusterId: 'd'.repeat(16) };
const kindsOf = ({ events }: { events: { kind: string }[] }) =>
  events.flatMap(({ kind }) => (kind === 'safe' ? [] : kind));

test('changes and full backups are made by schedule, and an idle cluster adds no objects', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive, { intervalMs: 10, fullIntervalMs: 200 });
  const revision = member.put('a', 'b');
  await vi.waitFor(() => expect(kindsOf(maker).slice(0, 2)).toEqual(['full', 'full']), 60_000);
  await maker.close();
  expect(await listTimeline(archive, 1, 'all')).toContainEqual(expect.objectContaining({ kind: 'changes', revision }));
  expect(await readdir(join(archive.folder, '000001/changes'))).toHaveLength(1);
});

test('changes that did not fit into memory, or came before the start, are read from the history', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  await (await member.backUp(archive)).close();
  member.put('before', 'the start');
  const maker = member.maker(archive, { bufferBytes: 1000 });
  maker.setDuty('stand-in');
  expect([1, 2].map((revision) => maker.hasChangesAfter({ revision }))).toEqual([false, true]);
  for (const key of ['a', 'b', 'c']) member.put(key, key.repeat(300_000));
  const revision = member.put('d', 'small');
  maker.setDuty('make');
  await maker.changesNow();
  expect(kindsOf(maker)).toEqual([]);
  expect((await restored(archive)).lines).toEqual(member.states.get(revision));
});

test('if a compaction overtakes the changes, a full backup follows, and the gap is named', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  await (await member.backUp(archive)).close();
  for (const value of ['2', '3', '4', '5']) member.put('a', value);
  member.apply((mvcc) => mvcc.compact(4));
  expect(kindsOf(await member.backUp(archive))).toEqual(['overtaken', 'full']);
  expect((await restored(archive, { revision: 4 })).lines).toEqual(member.states.get(4));
  await expect(restored(archive, { revision: 3 })).rejects.toThrow('it has revisions 1 to 1, 4 to 5');
});

test('a successor does not build on a backup that its predecessor left half-written', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const first = await member.backUp(archive);
  member.put('a', 'b');
  await first.changesNow();
  await first.close();
  const [name = ''] = await readdir(join(archive.folder, '000001/changes'));
  await truncate(join(archive.folder, '000001/changes', name), 40);
  const revision = member.put('c', 'd');
  await member.backUp(archive);
  expect((await restored(archive)).lines).toEqual(member.states.get(revision));
});

test('without a leader, the changes are uploaded, but do not count as everything', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  member.catchUp = () => Promise.reject(new Error('no leader'));
  const revision = member.put('a', 'b');
  await expect(maker.changesNow()).rejects.toThrow('no leader');
  expect(maker.events.at(-1)?.kind).toBe('failed');
  expect((await restored(archive)).revision).toBe(revision);
});

test('an emptied prefix gets a full backup at once', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  const revision = member.put('a', 'b');
  await rm(archive.folder, { recursive: true });
  await archive.store.create?.();
  await maker.changesNow();
  expect((await restored(archive)).lines).toEqual(member.states.get(revision));
});

test('a new key begins a new chain, and a member without the former key writes nothing', async () => {
  const [former, next] = [randomBytes(32), randomBytes(32)];
  const archive = await newArchive([former]);
  const member = await TestMember.open();
  await (await member.backUp(archive)).close();
  member.put('a', 'b');
  await expect(member.backUp({ ...archive, keys: [] })).rejects.toThrow('keep the former key in the key file');
  const maker = await member.backUp({ ...archive, keys: [next, former] });
  await vi.waitFor(() => expect(kindsOf(maker)).toEqual(['full']), 60_000);
  expect((await restored({ ...archive, keys: [next] })).keys).toBe(1);
});

describe('retention', () => {
  test('keeps each state of its time, and deletes what is older and what an upload has left', async () => {
    const archive = await archiveOnFakeTime(100 * HOUR_MS);
    const member = await TestMember.open();
    const maker = await member.backUp(archive, { retentionMs: 2.5 * HOUR_MS });
    const left = join(archive.folder, '000001/full/left.part');
    await writeFile(left, '').then(() => utimes(left, 0, 0));
    for (let hour = 101; hour <= 105; hour++) {
      advanceTo(hour * HOUR_MS);
      member.put('hour', String(hour));
      await maker.fullNow();
    }
    const hours = async () => (await listBackups(archive)).chains.map(({ full }) => full.timeMs / HOUR_MS);
    await vi.waitFor(async () => expect(await hours()).toEqual([102, 103, 104, 105]), 60_000);
    expect((await restored(archive, { timeMs: 102.5 * HOUR_MS })).lines[0]).toMatch(/^hour 102/);
    expect(await readdir(join(archive.folder, '000001/full'))).not.toContain('left.part');
    expect((await verifyBackups(archive)).faults).toEqual([]);
  });

  test('makes room in a store that is too full for a new backup', async () => {
    const archive = await archiveOnFakeTime(HOUR_MS);
    const member = await TestMember.open();
    const maker = await member.backUp(archive);
    advanceTo(1.5 * HOUR_MS);
    const revision = member.put('a', 'b');
    await maker.fullNow();
    advanceTo(4 * HOUR_MS);
    member.put('c', 'd');
    await maker.changesNow();
    member.put('e', 'f');
    await maker.close();
    advanceTo(5 * HOUR_MS);
    archive.store.put = () => Promise.reject(new BackupError('full', 'no room'));
    await expect(member.backUp(archive, { retentionMs: HOUR_MS })).rejects.toThrow('no room');
    const chains = async () => (await listBackups(archive)).chains;
    await vi.waitFor(async () => expect(await chains()).toMatchObject([{ full: { revision } }]), 60_000);
  });

  test('never deletes the last good chain, however old it is', async () => {
    const archive = await archiveOnFakeTime(HOUR_MS);
    const member = await TestMember.open();
    const { store } = archive;
    const put = store.put.bind(store);
    const maker = await member.backUp(archive, { retentionMs: 1 });
    store.put = async (name, chunks) => {
      await put(name, chunks);
      if (name.includes('/full/')) await truncate(join(archive.folder, name), 50);
    };
    advanceTo(5 * HOUR_MS);
    const revision = member.put('a', 'b');
    await expect(maker.fullNow()).rejects.toThrow('came back different');
    expect((await listBackups(archive)).chains).toMatchObject([{ full: { timeMs: HOUR_MS }, lastRevision: revision }]);

    store.put = put;
    await maker.fullNow();
    advanceTo(6 * HOUR_MS);
    await maker.fullNow();
    await vi.waitFor(() => expect(kindsOf(maker)).toContain('pruned'), 60_000);
    await maker.close();
    expect((await restored(archive)).lines).toEqual(member.states.get(revision));
  });
});

describe('a prefix', () => {
  test('is refused to another cluster, also to one with the same id', async () => {
    const archive = await newArchive();
    await (await TestMember.open()).backUp(archive);
    await expect((await TestMember.open(OTHER)).backUp(archive)).rejects.toThrow('has the backups of cluster cccc');
    const refounded = await TestMember.open({ ownerId: OTHER.ownerId });
    await expect(refounded.backUp(archive)).rejects.toThrow('an earlier cluster with this id');
  });

  test('goes to at most one of two clusters that begin at once', async () => {
    const archive = await newArchive();
    const members = [await TestMember.open(), await TestMember.open(OTHER)];
    const outcomes = await Promise.allSettled(members.map((member) => member.backUp(archive)));
    expect(outcomes.map(({ status }) => status)).toContain('rejected');
    expect((await listBackups(archive)).chains.length).toBeLessThan(2);
  });

  // Each start adds entries to the log, which may make up for the lost ones.
  test.each([1, 9])('gets a new timeline if the cluster is behind its own backups, at index %i', async (index) => {
    const archive = await newArchive();
    const member = await TestMember.open();
    member.put('a', 'b');
    await (await member.backUp(archive)).close();
    await Object.assign(await TestMember.open(), { index }).backUp(archive);
    expect((await listBackups(archive)).chains.map(({ timeline }) => timeline.number)).toEqual([1, 2]);
  });
});
