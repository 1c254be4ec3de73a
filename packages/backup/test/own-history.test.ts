import { randomBytes } from 'node:crypto';
import { rm, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KeyValue } from '@understudy/mvcc';
import { expect, test } from 'vitest';
import { listTimeline } from '../src/archive/archive.js';
import { byAge } from '../src/archive/chains.js';
import type { Archive, Backup, BackupEvent } from '../src/index.js';
import { type ConfirmedBackup, readPutsAfter, readStateAt } from '../src/internal/index.js';
import { newArchive, TestMember } from './member.js';

const temporaryFolder = tmpdir();

function confirmedBy({ events }: { events: BackupEvent[] }): ConfirmedBackup {
  const { timeline, point, fullTimeMs } = events.findLast((event) => event.kind === 'safe') ?? expect.fail('no backup');
  return { ...point, timeline, fullTimeMs, clusterId: 'c'.repeat(16) };
}

async function putRevisions(archive: Archive, confirmed: ConfirmedBackup, revision: number): Promise<number[]> {
  const puts = await Array.fromAsync(readPutsAfter(archive, confirmed, { revision, temporaryFolder }));
  return [...new Set(puts.flat().map(({ modRevision }) => modRevision))].sort((a, b) => a - b);
}

async function stateAt(archive: Archive, confirmed: ConfirmedBackup, revision: number): Promise<string[]> {
  const last = new Map<string, KeyValue>();
  await readStateAt(archive, confirmed, { revision, temporaryFolder }, async (batches) => {
    last.clear();
    for await (const changes of batches) for (const kv of changes) last.set(String(Buffer.from(kv.key)), kv);
  });
  const lineOf = (key: string, kv: KeyValue): string =>
    [key, Buffer.from(kv.value), kv.createRevision, kv.modRevision, kv.version, kv.lease].join(' ');
  return [...last].flatMap(([key, kv]) => (kv.version === 0 ? [] : lineOf(key, kv))).sort();
}

const changesOf = async (archive: Archive): Promise<Backup[]> =>
  (await listTimeline(archive, 1, 'all')).filter(({ kind }) => kind === 'changes').sort(byAge);

test('each revision has its state and all later puts, across full backups and compactions', async () => {
  const archive = await newArchive([randomBytes(32)]);
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  const puts: number[] = [];
  for (let step = 1; step <= 24; step++) {
    puts.push(member.put(`k${step % 4}`, String(step)));
    if (step % 3 === 0) member.delete('k0', 'k2');
    if (step % 5 === 0) member.apply((mvcc) => mvcc.compact(mvcc.revision));
    if (step % 4 === 0) await maker.changesNow();
    if (step % 8 === 0) await maker.fullNow();
  }
  const confirmed = confirmedBy(maker);
  for (const [revision, lines] of member.states) {
    expect(await stateAt(archive, confirmed, revision)).toEqual(lines);
    expect(await putRevisions(archive, confirmed, revision)).toEqual(puts.filter((put) => put > revision));
  }
});

test.each([
  ['missing', (path: string) => rm(path)],
  ['damaged', (path: string) => truncate(path, 40)],
])('%s changes are an error, unless a full backup has their history', async (_, spoil) => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  for (const value of ['2', '3', '4']) {
    member.put('a', value);
    await maker.changesNow();
  }
  member.apply((mvcc) => mvcc.compact(3));
  await maker.fullNow();
  member.put('a', '5');
  await maker.changesNow();
  const changes = await changesOf(archive);
  const spoilRevision = (wanted: number) =>
    spoil(join(archive.folder, changes.find(({ revision }) => revision === wanted)?.name ?? ''));
  await spoilRevision(3);
  expect(await putRevisions(archive, confirmedBy(maker), 1)).toEqual([2, 3, 4, 5]);
  await spoilRevision(2);
  await expect(putRevisions(archive, confirmedBy(maker), 1)).rejects.toMatchObject({
    code: 'overtaken',
    message: expect.stringContaining('revisions 2 to 2'),
  });
});

test('the backups of a cluster with the same ids and revisions are refused', async () => {
  const sites = [];
  for (const value of ['mine', 'theirs']) {
    const [archive, member] = [await newArchive(), await TestMember.open()];
    member.put('a', value);
    sites.push({ archive, confirmed: confirmedBy(await member.backUp(archive)) });
  }
  const [mine, theirs] = sites as [(typeof sites)[0], (typeof sites)[0]];
  await expect(stateAt(theirs.archive, mine.confirmed, 2)).rejects.toMatchObject({ code: 'other-cluster' });
  await expect(putRevisions(theirs.archive, mine.confirmed, 1)).rejects.toMatchObject({ code: 'other-cluster' });
});

test('a state that the key does not vouch for has a warning', async () => {
  const [archive, member] = [await newArchive(), await TestMember.open()];
  const revision = member.put('a', 'plain');
  const confirmed = confirmedBy(await member.backUp(archive));
  const withKey = { ...archive, keys: [randomBytes(32)] };
  const readAll = async (changes: AsyncIterable<unknown>) => void (await Array.fromAsync(changes));
  const { warnings } = await readStateAt(withKey, confirmed, { revision, temporaryFolder }, readAll);
  expect(warnings).toEqual([expect.stringContaining('is not encrypted')]);
});

test('changes of another history do not fill a gap', async () => {
  const sites = [];
  for (const value of ['mine', 'theirs']) {
    const [archive, member] = [await newArchive(), await TestMember.open()];
    const maker = await member.backUp(archive);
    for (const key of ['a', 'b']) {
      member.put(key, value);
      await maker.changesNow();
    }
    const { name } = (await changesOf(archive)).find(({ revision }) => revision === 2) as Backup;
    sites.push({ archive, name, confirmed: confirmedBy(maker) });
  }
  const [mine, theirs] = sites as [(typeof sites)[0], (typeof sites)[0]];
  await mine.archive.store.delete(mine.name);
  await mine.archive.store.put(theirs.name, theirs.archive.store.get(theirs.name));
  await expect(putRevisions(mine.archive, mine.confirmed, 1)).rejects.toThrow('different histories');
});
