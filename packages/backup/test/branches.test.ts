import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { listBackups, verifyBackups } from '../src/index.js';
import { findSeedUse, recordSeedUse } from '../src/making/seed.js';
import { cloneOf, newCluster } from './ledger.js';
import { newArchive, restored, TestMember } from './member.js';

afterEach(() => void vi.useRealTimers());

async function production() {
  const archive = await newArchive();
  const cluster = await newCluster();
  const writer = await cluster.backUp(archive);
  const keysOf = async (timeline?: number) =>
    (await restored(archive, { timeline })).lines.map((line) => line.split(' ')[0]);
  return { archive, cluster, writer, keysOf };
}

describe('a copy of a disk', () => {
  test('branches by the digest if it has passed the original in index and revision', async () => {
    const { archive, cluster, writer, keysOf } = await production();
    const clone = await cloneOf(cluster);
    cluster.put('real', '');
    await writer.changesNow();
    for (const key of ['x', 'y', 'z']) clone.put(key, '');
    await clone.backUp(archive);
    cluster.put('real-later', '');
    await writer.changesNow();
    expect(await keysOf(1)).toEqual(['real', 'real-later']);
    expect(await keysOf(2)).toEqual(['x', 'y', 'z']);
    await expect(keysOf()).rejects.toMatchObject({
      reason: 'branches',
      message: expect.stringMatching(/timeline 1 .* timeline 2/),
    });
  });

  test('that uploads first makes the original branch, even if their keys are the same', async () => {
    const { archive, cluster, writer } = await production();
    const clone = await cloneOf(cluster);
    clone.apply((mvcc) => mvcc.leaseGrant(7n, 60));
    await clone.backUp(archive);
    cluster.index += 100;
    await writer.changesNow();
    expect(cluster.ledger.location?.timeline).toBe(2);
  });

  test('that uploads at the same moment leaves no second history in the timeline', async () => {
    const { archive, cluster, writer, keysOf } = await production();
    const clone = await cloneOf(cluster);
    cluster.put('real', '');
    clone.put('clone', '');
    vi.spyOn(archive.store, 'put').mockImplementationOnce(async (name, chunks) => {
      await clone.backUp(archive);
      await archive.store.put(name, chunks);
    });
    await expect(writer.changesNow()).rejects.toMatchObject({ code: 'other-cluster' });
    await writer.changesNow();
    expect([await keysOf(1), await keysOf(2)]).toEqual([['clone'], ['real']]);
    expect((await verifyBackups(archive)).faults).toEqual([]);
  });

  test('whose objects are copied among those of the original is found by verify and restore', async () => {
    const { archive, cluster, writer } = await production();
    const [other, clone] = [await newArchive(), await cloneOf(cluster)];
    await cp(archive.folder, other.folder, { recursive: true });
    cluster.put('real', '');
    await writer.changesNow();
    for (const key of ['x', 'y']) clone.put(key, '');
    await clone.backUp(other);
    await cp(other.folder, archive.folder, { recursive: true });
    expect((await verifyBackups(archive)).faults).toEqual([
      expect.stringContaining('different histories at revision 2'),
    ]);
    expect(await restored(archive)).toMatchObject({ lines: clone.states.get(3), unknown: ['history'] });
  });
});

test('without a ledger, a cluster that was set back branches by its last changes', async () => {
  const [archive, member, setBack] = [await newArchive(), await TestMember.open(), await TestMember.open()];
  const writer = await member.backUp(archive);
  member.put('a', '');
  await writer.changesNow();
  member.apply((mvcc) => mvcc.leaseGrant(7n, 60));
  await writer.changesNow();
  for (const key of ['x', 'y', 'z']) setBack.put(key, '');
  await setBack.backUp(archive);
  expect(await restored(archive)).toMatchObject({ timeline: { number: 2 }, lines: setBack.states.get(4) });
});

test.each([
  ['is behind its backups warns', [], [/at revision 1, is behind .* revision 2; .* timeline 1/]],
  ['has passed its backups with other writes warns', ['x', 'y'], [/may lack changes .* timeline 1/]],
  ['has all of its backups does not warn', ['real', 'y'], []],
])('a recovered cluster that %s', async (_, keys, expected) => {
  const { archive, cluster, writer } = await production();
  const survivor = await cloneOf(cluster, { clusterId: 'd'.repeat(16) });
  cluster.put('real', '');
  await writer.changesNow();
  for (const key of keys) survivor.put(key, '');
  expect((await survivor.backUp(archive)).warnings).toEqual(expected.map((each) => expect.stringMatching(each)));
  expect(survivor.ledger.location?.timeline).toBe(2);
});

test('an upload that the cluster could not record is continued after a restart', async () => {
  const { archive, cluster, writer } = await production();
  vi.spyOn(cluster.ledger, 'advance').mockRejectedValueOnce(new Error('no leader'));
  cluster.put('a', '');
  await expect(writer.changesNow()).rejects.toThrow('no leader');
  await writer.close();
  cluster.put('b', '');
  await cluster.backUp(archive);
  expect((await listBackups(archive)).chains).toMatchObject([{ timeline: { number: 1 }, lastRevision: 3 }]);
});

test('a drill never locks out production, and a restore asks however the drill ended', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 1000 });
  const { archive, cluster, writer } = await production();
  const drill = await newCluster({ ownerId: 'b'.repeat(16), restoredFrom: 'a'.repeat(16) });
  vi.setSystemTime(2000);
  const drillWriter = await drill.backUp(archive);
  expect((await restored(archive)).timeline.number).toBe(2);
  vi.setSystemTime(3000);
  cluster.put('a', '');
  await writer.changesNow();
  await expect(restored(archive)).rejects.toMatchObject({ reason: 'branches' });
  await drillWriter.finish();
  await expect(restored(archive)).rejects.toMatchObject({ reason: 'branches' });
  vi.setSystemTime(4000);
  cluster.put('b', '');
  await writer.changesNow();
  await expect(restored(archive)).rejects.toMatchObject({ reason: 'branches' });
  expect((await verifyBackups(archive)).warnings).toEqual([expect.stringMatching(/timeline 1 .* timeline 2 /)]);
});

test('a recovered cluster does not compete with its predecessor because a rival of that one was removed', async () => {
  const { archive, cluster, writer } = await production();
  await (await newCluster({ ownerId: 'b'.repeat(16), restoredFrom: 'a'.repeat(16) })).backUp(archive);
  cluster.put('a', '');
  await writer.fullNow();
  await writer.changesNow();
  await rm(join(archive.folder, '000002'), { recursive: true });
  const markers = join(archive.folder, 'timelines');
  await rm(join(markers, (await readdir(markers)).sort().at(-1) as string));

  const successor = await newCluster({ clusterId: 'd'.repeat(16) });
  await successor.backUp(archive);
  expect((await restored(archive)).timeline.number).toBe(3);
});

test.each([
  ['an older state warns', 1, [expect.stringMatching(/^timeline 1 .* has writes that timeline 2 lacks/)]],
  ['the newest state does not warn', 2, []],
])('the restore of a cluster that was raised from %s', async (_, from, warnings) => {
  const { archive, cluster, writer } = await production();
  cluster.put('a', '');
  await writer.changesNow();
  const successor = Object.assign(await newCluster({ clusterId: 'd'.repeat(16) }), { bump: { from, to: 100 } });
  successor.apply((mvcc) => [mvcc.copy.raiseRevision(100), mvcc.compact(100)]);
  await successor.backUp(archive);
  expect(await restored(archive)).toMatchObject({ revision: 100, warnings });
});

test('a restore from a store that the cluster may have left warns', async () => {
  const { archive, writer } = await production();
  expect((await restored(archive)).warnings).toEqual([]);
  await writer.finish();
  expect((await restored(archive)).warnings).toEqual([expect.stringContaining('another backup URL')]);
});

describe('a store that has lost', () => {
  test('everything is not written to until a reset', async () => {
    const { archive, cluster, writer, keysOf } = await production();
    for (const name of await readdir(archive.folder)) await rm(join(archive.folder, name), { recursive: true });
    cluster.put('a', '');
    await expect(writer.changesNow()).rejects.toMatchObject({ reason: 'missing' });
    expect(await readdir(archive.folder)).toEqual([]);
    await cluster.ledger.move(null);
    await writer.changesNow();
    expect(await keysOf()).toEqual(['a']);
  });

  test.each(['changes', 'a heartbeat'])('its mount during an upload of %s is not trusted', async (what) => {
    const { archive, cluster, writer } = await production();
    vi.spyOn(archive.store, 'put').mockImplementationOnce(async (name, chunks) => {
      for (const each of await readdir(archive.folder)) await rm(join(archive.folder, each), { recursive: true });
      await archive.store.put(name, chunks);
    });
    if (what === 'changes') cluster.put('a', '');
    await writer.changesNow().catch(() => undefined);
    await expect(writer.changesNow()).rejects.toMatchObject({ reason: 'missing' });
  });

  test('its directory is reported as missing, and not created again', async () => {
    const { archive, writer } = await production();
    await rm(archive.folder, { recursive: true });
    await expect(writer.changesNow()).rejects.toMatchObject({ reason: 'missing' });
    await expect(writer.changesNow()).rejects.toMatchObject({ reason: 'missing' });
    await expect(readdir(archive.folder)).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test('the marker is still read', async () => {
    const { archive } = await production();
    await rm(join(archive.folder, 'timelines'), { recursive: true });
    expect((await restored(archive)).timeline).toMatchObject({ number: 1, ownerId: 'a'.repeat(16) });
  });

  test('the newest changes fails verify and restore, until the writer has made a full backup', async () => {
    const { archive, cluster, writer, keysOf } = await production();
    cluster.put('a', '');
    await writer.finish();
    await writer.close();
    await rm(join(archive.folder, cluster.ledger.location?.head?.name ?? ''));
    expect((await verifyBackups(archive)).faults).toEqual([expect.stringContaining('had reached revision 2')]);
    await expect(keysOf()).rejects.toMatchObject({ code: 'damaged' });
    expect((await cluster.backUp(archive)).events.slice(0, 2)).toMatchObject([{ kind: 'failed' }, { kind: 'full' }]);
    expect(await keysOf()).toEqual(['a']);
  });
});

test('verify needs the key of the current timeline, but only warns without that of a replaced one', async () => {
  const before = await newArchive([Buffer.alloc(32, 1)]);
  const after = { ...before, keys: [Buffer.alloc(32, 2)] };
  await (await newCluster()).backUp(before);
  await (await newCluster({ clusterId: 'd'.repeat(16) })).backUp(after);
  expect(await verifyBackups(after)).toMatchObject({ faults: [], warnings: [expect.stringMatching(/^timeline 1,/)] });
  expect((await verifyBackups(before)).faults).not.toEqual([]);
});

test('backups move to another server with the same URL, but an emptied one stays missing', async () => {
  const emptyServer = async (endpoint: string) => ({
    store: Object.assign((await newArchive()).store, { url: 's3://bucket', endpoint }),
  });
  const cluster = await newCluster();
  await (await cluster.backUp(await emptyServer(''))).close();
  const moved = await cluster.backUp(await emptyServer('http://new'));
  expect(moved.events[0]).toMatchObject({ kind: 'full' });
  await moved.close();
  await expect(cluster.backUp(await emptyServer('http://new'))).rejects.toMatchObject({ reason: 'missing' });
});

test('an unrelated cluster starts the next timeline only with a permission for that prefix', async () => {
  const { archive } = await production();
  const stranger = await newCluster({ ownerId: 'b'.repeat(16) });
  const allow = (url: string) => stranger.ledger.move({ url, clusterId: 'c'.repeat(16), timeline: 0, head: null });
  await allow('file:///elsewhere');
  const writer = stranger.maker(archive);
  writer.setDuty('make');
  await expect(writer.changesNow()).rejects.toMatchObject({ code: 'other-cluster' });
  await allow(archive.store.url);
  await writer.changesNow();
  expect(stranger.ledger.location?.timeline).toBe(2);
});

test('a timeline is an unused seed beside a drill, until a cluster has started from it', async () => {
  const { archive, writer } = await production();
  const seed = { store: archive.store, timeline: 1 };
  const restore = async (id: string) =>
    (await newCluster({ ownerId: id.repeat(16), restoredFrom: 'a'.repeat(16) })).backUp(archive);
  await restore('b');
  await writer.changesNow();
  await recordSeedUse(archive, seed);
  expect(await findSeedUse(archive, seed)).toEqual({ kind: 'unused' });
  await restore('e');
  expect(await findSeedUse(archive, seed)).toEqual({ kind: 'used' });
  expect(await findSeedUse(archive, { ...seed, timeline: 2 })).toMatchObject({ kind: 'unknown' });
});

test('a timeline that a recovery has replaced may be a used seed whose record stayed in another prefix', async () => {
  const { archive } = await production();
  await (await newCluster({ clusterId: 'd'.repeat(16) })).backUp(archive);
  expect(await findSeedUse(archive, { store: archive.store, timeline: 1 })).toMatchObject({ kind: 'unknown' });
});
