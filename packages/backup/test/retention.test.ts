import { afterEach, expect, test, vi } from 'vitest';
import { listTimeline } from '../src/archive/archive.js';
import { listHeartbeats, pruneHeartbeats } from '../src/archive/heartbeats.js';
import { Retention } from '../src/archive/retention.js';
import { heartbeatName } from '../src/format/names.js';
import { type Archive, type Backup, BackupError, verifyBackups } from '../src/index.js';
import { putMarker } from '../src/making/claim-timeline.js';
import { ObjectLockedError } from '../src/stores/object-store.js';
import { advanceTo, archiveOnFakeTime } from './clocks.js';
import { restored, TestMember } from './member.js';
import { corruptFull, VALUE } from './rewrite.js';

afterEach(() => void vi.useRealTimers());

const HOUR_MS = 3_600_000;
const { signal } = new AbortController();

/** Timeline 1, with a full backup at each of the hours 0 to 3, and changes between them. */
async function hourlyBackups({ isIdle = false } = {}) {
  const archive = await archiveOnFakeTime(0);
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  const fullAt = (hour: number): Promise<Backup> => {
    advanceTo(hour * HOUR_MS);
    if (!isIdle) member.put(`hour ${hour}`, VALUE);
    return maker.fullNow();
  };
  const fulls = { 1: await fullAt(1), 2: await fullAt(2), 3: await fullAt(3) };
  await maker.close();
  return { archive, member, fulls, proven: { timeline: 1, backup: fulls[3] } };
}

/** Timeline 2, with a full backup at that hour. */
async function addSuccessor(archive: Archive, hour = 10) {
  advanceTo(hour * HOUR_MS);
  const member = await TestMember.open({ clusterId: 'd'.repeat(16) });
  await (await member.backUp(archive)).close();
  const [backup] = (await listTimeline(archive, 2, 'all')) as [Backup];
  return { timeline: 2, backup };
}

/** With the retention that reaches from the newest backup of the timeline back to `keepFromMs`. */
async function prune(archive: Archive, proven: { timeline: number; backup: Backup }, keepFromMs: number) {
  const newestMs = Math.max(...(await listTimeline(archive, proven.timeline, 'all')).map(({ timeMs }) => timeMs));
  vi.advanceTimersByTime(1);
  return new Retention(archive, Math.max(0, newestMs - keepFromMs)).prune(proven, signal);
}

async function hoursOfFulls(archive: Archive, timeline = 1): Promise<number[]> {
  const backups = await listTimeline(archive, timeline, 'all');
  return backups.flatMap(({ kind, timeMs }) => (kind === 'full' ? timeMs / HOUR_MS : [])).sort();
}

test('a corrupt full backup does not replace the good one before it', async () => {
  const { archive, fulls, proven } = await hourlyBackups();
  await corruptFull(archive, fulls[2]);
  await prune(archive, proven, 2.5 * HOUR_MS);
  expect(await hoursOfFulls(archive)).toEqual([1, 2, 3]);
  expect((await restored(archive, { timeMs: 2.5 * HOUR_MS })).keys).toBe(2);
  await prune(archive, proven, 3.5 * HOUR_MS);
  expect(await hoursOfFulls(archive)).toEqual([3]);
});

test('nothing is deleted while the oldest needed backup cannot be read', async () => {
  const { archive, proven } = await hourlyBackups();
  archive.store.get = () => {
    throw new BackupError('unavailable', 'timed out');
  };
  await expect(prune(archive, proven, 2.5 * HOUR_MS)).rejects.toThrow('timed out');
  expect(await hoursOfFulls(archive)).toEqual([0, 1, 2, 3]);
});

test('the proven backup stays, even if another member has written a later one', async () => {
  const { archive, fulls } = await hourlyBackups();
  await prune(archive, { timeline: 1, backup: fulls[2] }, 20 * HOUR_MS);
  expect(await hoursOfFulls(archive)).toEqual([2, 3]);
});

test('nothing is deleted in any timeline if the proven backup is gone', async () => {
  const { archive, proven } = await hourlyBackups();
  for (const gone of [await addSuccessor(archive), proven]) {
    await archive.store.delete(gone.backup.name);
    expect(await prune(archive, gone, 20 * HOUR_MS)).toBe(0);
  }
});

test.each([
  ['is left alone while its cluster may be alive', 240, [0, 1, 2, 3]],
  ['keeps only its last chain after 30 days without a backup', 750, [3]],
])('an earlier timeline %s', async (_, hour, left) => {
  const { archive } = await hourlyBackups();
  await prune(archive, await addSuccessor(archive, hour), Infinity);
  expect(await hoursOfFulls(archive)).toEqual(left);
});

test('the only full backup that the retention needs is verified before older ones are deleted', async () => {
  const { archive, fulls } = await hourlyBackups();
  await corruptFull(archive, fulls[2]);
  await corruptFull(archive, fulls[3]);
  await prune(archive, await addSuccessor(archive, 750), Infinity);
  expect(await hoursOfFulls(archive)).toEqual([1, 2, 3]);
});

test('nothing is deleted if the proven backup vanishes while an older one is verified', async () => {
  const { archive, proven } = await hourlyBackups();
  const { store } = archive;
  const get = store.get.bind(store);
  store.get = async function* (...args) {
    await store.delete(proven.backup.name);
    yield* get(...args);
  };
  await prune(archive, proven, 2.5 * HOUR_MS);
  expect(await hoursOfFulls(archive)).toEqual([0, 1, 2]);
});

test('the heartbeat with the highest index stays, even if its time is the earliest', async () => {
  const archive = await archiveOnFakeTime(0);
  const timeline = { number: 1, ownerId: 'a'.repeat(16), clusterId: 'c'.repeat(16) };
  for (const index of [1, 2, 3]) {
    const name = heartbeatName({
      timeline,
      index,
      revision: index,
      timeMs: HOUR_MS - index,
      newestTimeline: 1,
      isFinal: false,
    });
    await putMarker(archive, name, signal);
  }
  await pruneHeartbeats(archive.store, 1, signal);
  expect(await listHeartbeats(archive.store, 1)).toMatchObject([{ index: 3 }]);
});

test('a full store is not pruned on the strength of a corrupt backup', async () => {
  const { archive, member, fulls } = await hourlyBackups();
  advanceTo(5 * HOUR_MS);
  const maker = await member.backUp(archive, { retentionMs: 1 });
  await corruptFull(archive, fulls[3]);
  archive.store.put = () => Promise.reject(new BackupError('full', 'no free space'));
  member.put('a', 'b');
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
  await prune(archive, proven, 2.5 * HOUR_MS);
  expect(await hoursOfFulls(archive)).toEqual([2, 3]);
});

test('the full backups of an idle cluster expire', async () => {
  const { archive, proven } = await hourlyBackups({ isIdle: true });
  await prune(archive, proven, 2.5 * HOUR_MS);
  expect(await hoursOfFulls(archive)).toEqual([2, 3]);
});

test.each([
  ['a lock is no failure', new ObjectLockedError('locked'), 4],
  ['a missing permission is reported', new BackupError('denied', 'no'), 'no; deletions refused: 1, made: 4'],
])('a refused deletion keeps its chain whole and stops no other; %s', async (_, refusal, outcome) => {
  const { archive, proven } = await hourlyBackups();
  const backups = await listTimeline(archive, 1, 'all');
  const held = backups.find(({ kind, timeMs }) => kind === 'changes' && timeMs === 2 * HOUR_MS);
  const remove = archive.store.delete.bind(archive.store);
  archive.store.delete = (name) => (name === held?.name ? Promise.reject(refusal) : remove(name));
  expect(await prune(archive, proven, Infinity).catch((error: Error) => error.message)).toBe(outcome);
  expect(await hoursOfFulls(archive)).toEqual([1, 3]);
  expect((await verifyBackups(archive)).faults).toEqual([]);
});
