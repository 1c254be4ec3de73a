import { afterEach, expect, test, vi } from 'vitest';
import { idleAtMs, listTimeline } from '../src/archive/archive.js';
import { prune } from '../src/archive/retention.js';
import { type Archive, type Backup, BackupError } from '../src/index.js';
import { newArchive, restored, TestMember } from './member.js';
import { corruptFull, VALUE } from './rewrite.js';

afterEach(() => void vi.useRealTimers());

const HOUR_MS = 3_600_000;
const { signal } = new AbortController();

/** Timeline 1, with a full backup at each of the hours 0 to 3, and changes between them. */
async function hourlyBackups() {
  vi.useFakeTimers({ toFake: ['Date'], now: 0 });
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  const fullAt = (hour: number): Promise<Backup> => {
    vi.setSystemTime(hour * HOUR_MS);
    member.put(`hour ${hour}`, VALUE);
    return maker.fullNow();
  };
  const fulls = { 1: await fullAt(1), 2: await fullAt(2), 3: await fullAt(3) };
  await maker.close();
  return { archive, member, fulls, proven: { timeline: 1, backup: fulls[3] } };
}

/** Timeline 2, with a full backup at hour 10. */
async function addSuccessor(archive: Archive) {
  vi.setSystemTime(10 * HOUR_MS);
  const member = await TestMember.open({ clusterId: 'd'.repeat(16) });
  await (await member.backUp(archive)).close();
  const [backup] = (await listTimeline(archive, 2, 'all')) as [Backup];
  return { timeline: 2, backup };
}

async function hoursOfFulls(archive: Archive, timeline = 1): Promise<number[]> {
  const backups = await listTimeline(archive, timeline, 'all');
  return backups.flatMap(({ kind, timeMs }) => (kind === 'full' ? timeMs / HOUR_MS : [])).sort();
}

test('a corrupt full backup does not replace the good one before it', async () => {
  const { archive, fulls, proven } = await hourlyBackups();
  await corruptFull(archive, fulls[2]);
  await prune(archive, proven, 2.5 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive)).toEqual([1, 2, 3]);
  expect((await restored(archive, { timeMs: 2.5 * HOUR_MS })).keys).toBe(2);
  await prune(archive, proven, 3.5 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive)).toEqual([3]);
});

test('nothing is deleted while the oldest needed backup cannot be read', async () => {
  const { archive, proven } = await hourlyBackups();
  archive.store.get = () => {
    throw new BackupError('unavailable', 'timed out');
  };
  await expect(prune(archive, proven, 2.5 * HOUR_MS, signal)).rejects.toThrow('timed out');
  expect(await hoursOfFulls(archive)).toEqual([0, 1, 2, 3]);
});

test('the proven backup stays, even if another member has written a later one', async () => {
  const { archive, fulls } = await hourlyBackups();
  await prune(archive, { timeline: 1, backup: fulls[2] }, 20 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive)).toEqual([2, 3]);
});

test('nothing is deleted in any timeline if the proven backup is gone', async () => {
  const { archive, proven } = await hourlyBackups();
  for (const gone of [await addSuccessor(archive), proven]) {
    await archive.store.delete(gone.backup.name);
    expect(await prune(archive, gone, 20 * HOUR_MS, signal)).toBe(0);
  }
});

test('a cluster deletes the expired timeline of its predecessor, but never that of its successor', async () => {
  const { archive, proven } = await hourlyBackups();
  const successor = await addSuccessor(archive);
  await prune(archive, proven, 20 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive, 2)).toEqual([10]);
  await prune(archive, successor, 3 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive)).toEqual([3]);
  await prune(archive, successor, 20 * HOUR_MS, signal);
  expect([await hoursOfFulls(archive), await hoursOfFulls(archive, 2)]).toEqual([[], [10]]);
});

test('a full store is not pruned on the strength of a corrupt backup', async () => {
  const { archive, member, fulls } = await hourlyBackups();
  vi.setSystemTime(5 * HOUR_MS);
  const maker = await member.backUp(archive, { retentionMs: 1 });
  await corruptFull(archive, fulls[3]);
  archive.store.put = () => Promise.reject(new BackupError('full', 'no free space'));
  await expect(maker.changesNow()).rejects.toThrow('no free space');
  const outcome = () =>
    maker.events.find((event) => event.kind === 'pruned' || (event.kind === 'failed' && event.task === 'retention'));
  expect(await vi.waitUntil(outcome, 60_000)).toMatchObject({ error: { code: 'damaged' } });
  expect(await hoursOfFulls(archive)).toEqual([0, 1, 2, 3]);
});

test('the last full backup before the retention stays, even if no changes follow it', async () => {
  const { archive, proven } = await hourlyBackups();
  for (const { kind, name } of await listTimeline(archive, 1, 'all')) {
    if (kind === 'changes') await archive.store.delete(name);
  }
  await prune(archive, proven, 2.5 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive)).toEqual([2, 3]);
});

test('the idle marker stays while its timeline has backups', async () => {
  const { archive, member } = await hourlyBackups();
  vi.setSystemTime(5 * HOUR_MS);
  member.apply(() => undefined);
  const backup = await (await member.backUp(archive)).fullNow();
  await prune(archive, { timeline: 1, backup }, 4 * HOUR_MS, signal);
  expect(await hoursOfFulls(archive)).toEqual([3, 5]);
  expect(await idleAtMs(archive, 1)).toBe(5 * HOUR_MS);
});
