import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { readSnapshot } from '@understudy/mvcc';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { listTimeline } from '../src/archive/archive.js';
import { byAge } from '../src/archive/chains.js';
import { type Archive, listBackups, verifyBackups } from '../src/index.js';
import { newArchive, restored, scratch, TestMember } from './member.js';

afterEach(() => void vi.useRealTimers());

const namesIn = async (archive: Archive) => (await listTimeline(archive, 1, 'all')).sort(byAge).map(({ name }) => name);

test.each([1, 2])('every revision is restored, although two members take turns and overlap (seed %i)', async (seed) => {
  const random = (below: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return (seed >> 4) % below;
  };
  const archive = await newArchive([randomBytes(32)]);
  const member = await TestMember.open();
  const makers = [await member.backUp(archive), member.maker(archive)] as const;
  makers[1].setDuty('stand-in');
  for (let step = 0; step < 90; step++) {
    const [choice, key, lease] = [random(20), `k${random(9)}`, BigInt(random(3) - 1)];
    const maker = makers[random(2)] as (typeof makers)[0];
    if (choice < 8) member.put(key, String(step), lease);
    else if (choice < 10) member.delete(key, random(2) === 0 ? '' : 'k7');
    else if (choice < 12) member.apply((mvcc) => lease !== 0n && mvcc.leaseGrant(lease, 100 + step));
    else if (choice < 13) member.apply((mvcc) => mvcc.leaseRevoke(lease));
    else if (choice < 14) member.apply((mvcc) => mvcc.compact(mvcc.revision));
    else if (choice < 16) maker.setDuty('stand-in');
    else {
      maker.setDuty('make');
      await (choice < 19 ? maker.changesNow() : maker.fullNow());
      const { leases } = (await restored(archive)).content;
      const granted = member.mvcc.leaseIds().map((id) => `${id} ${member.mvcc.lease(id)?.grantedTtl}`);
      expect(leases.map(({ id, ttl }) => `${id} ${ttl}`).sort()).toEqual(granted.sort());
    }
  }
  makers[0].setDuty('make');
  await makers[0].changesNow();
  expect(member.states.size).toBeGreaterThan(15);
  for (const [revision, lines] of member.states) {
    const state = await restored(archive, { revision, bumpRevision: random(2) });
    expect([state.revision, state.keys, state.lines]).toEqual([revision, lines.length, lines]);
  }
  expect((await verifyBackups(archive)).faults).toEqual([]);
});

test('a restore raises the revision and compacts, or keeps the history since the last compaction', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  for (const value of ['2', '3', '4', '5']) member.put('a', value);
  member.apply((mvcc) => mvcc.compact(4));
  await maker.changesNow();
  const revisions = ({ history }: Awaited<ReturnType<typeof restored>>) =>
    history.map(({ modRevision }) => modRevision);
  const raised = await restored(archive);
  expect(raised.content.revision).toBeGreaterThan(1e12);
  expect([raised.content.compactRevision, revisions(raised)]).toEqual([raised.content.revision, [5]]);
  const deferred = await restored(archive, { defersRaise: true });
  expect([deferred.content.revision, revisions(deferred)]).toEqual([
    (await restored(archive, { bumpRevision: 0 })).content.revision,
    [5],
  ]);
  const kept = await restored(archive, { bumpRevision: 0 });
  expect([kept.content.revision, kept.content.compactRevision, revisions(kept)]).toEqual([5, 4, [3, 4, 5]]);

  // Members are restored one after the other, while the former cluster may go on.
  const first = await restored(archive, { revision: 5, defersRaise: true });
  member.put('a', '6');
  await maker.fullNow();
  expect((await restored(archive, { revision: 5, defersRaise: true })).hash).toBe(first.hash);
});

test('a time within one upload gives the keys, users, policy and leases of that time', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 1000 });
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  vi.setSystemTime(2000);
  member.apply((mvcc) => [mvcc.leaseGrant(7n, 300), mvcc.auth.addUser('ann', 'hash', false), mvcc.auth.addRole('r')]);
  member.apply((mvcc) => mvcc.auth.grantPermission('r', { permType: 2, key: Buffer.of(255), rangeEnd: Buffer.of(0) }));
  member.policy = { activeSize: 5 };
  const revision = member.put('a', 'b', 7n);
  vi.setSystemTime(3000);
  member.policy = { activeSize: 1 };
  member.apply((mvcc) => [mvcc.auth.deleteUser('ann'), mvcc.leaseRevoke(7n)]);
  vi.setSystemTime(4000);
  await maker.changesNow();

  for (const target of [{ timeMs: 2000 }, { timeMs: 2999 }, { revision }]) {
    expect(await restored(archive, target)).toMatchObject({
      ...{ revision, lines: member.states.get(revision), policy: { activeSize: 5 } },
      content: {
        leases: [{ id: 7n, ttl: 300 }],
        users: [{ name: 'ann', passwordHash: 'hash' }],
        roles: [{ name: 'r', permissions: [{ permType: 2, key: Buffer.of(255) }] }],
      },
    });
  }
  expect(await restored(archive, { timeMs: 1999 })).toMatchObject({ revision: 1, users: 0, policy: null });
  expect(await restored(archive, { timeMs: 9000 })).toMatchObject({ timeMs: 4000, users: 0, leases: 0, keys: 0 });
  await expect(restored(archive, { timeMs: 999 })).rejects.toThrow('no backup that old; the first is of 1970');
});

test('a time just before a full backup has the writes since the last changes', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 1000 });
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  const openSnapshot = member.openSnapshot.bind(member);
  member.openSnapshot = () => {
    vi.setSystemTime(2000);
    member.put('a', 'while the changes were uploaded');
    vi.setSystemTime(3000);
    return openSnapshot();
  };
  await maker.fullNow();
  member.put('a', 'after the full backup');
  await maker.changesNow();
  expect((await restored(archive, { timeMs: 2500 })).lines).toEqual(member.states.get(2));
});

test('a time whose changes are compacted or damaged is refused, but not one of an idle cluster', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 1000 });
  const archive = await newArchive();
  const member = await TestMember.open();
  await (await member.backUp(archive)).close();
  for (const value of ['2', '3']) member.put('a', value);
  member.apply((mvcc) => mvcc.compact(3));
  vi.setSystemTime(2000);
  const maker = await member.backUp(archive);
  await expect(restored(archive, { timeMs: 1500 })).rejects.toThrow(/changes from .* are missing; .* restored is 1,/);
  expect((await restored(archive, { timeMs: 1000 })).revision).toBe(1);

  vi.setSystemTime(3000);
  await maker.fullNow();
  expect((await restored(archive, { timeMs: 2500 })).revision).toBe(3);

  member.put('a', '4');
  vi.setSystemTime(4000);
  await maker.changesNow();
  await truncate(join(archive.folder, (await namesIn(archive)).at(-1) ?? ''), 60);
  await expect(restored(archive, { timeMs: 3500 })).rejects.toThrow(/is damaged.* restored is 3,/);
});

test('a damaged full backup is passed over, and damaged or missing changes are named, not skipped', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  for (const key of ['a', 'b', 'c', 'd']) {
    member.put(key, key);
    await (key === 'a' ? maker.fullNow() : maker.changesNow());
  }
  const [, , full = '', , third = '', last = ''] = await namesIn(archive);
  await truncate(join(archive.folder, full), 60);
  expect(await restored(archive)).toMatchObject({
    revision: 5,
    warnings: [expect.stringContaining(`${full} is damaged`)],
  });

  await truncate(join(archive.folder, last), 60);
  await expect(restored(archive)).rejects.toThrow(/is damaged: it ends before .* can be restored is 4,/);
  expect(await verifyBackups(archive)).toMatchObject({ newest: { revision: 4 }, faults: { length: 2 } });

  await rm(join(archive.folder, third));
  await expect(restored(archive)).rejects.toThrow(/the chain to revision 5 lacks a backup; .* can be restored is 3,/);
  expect((await listBackups(archive)).cutOff).toMatchObject([{ name: last }]);
  expect((await restored(archive, { revision: 3 })).lines).toEqual(member.states.get(3));
});

test('the example of the README is the one in examples, and runs', async () => {
  const readme = await readFile(join(import.meta.dirname, '../README.md'), 'utf8');
  const source = await readFile(join(import.meta.dirname, '../examples/to-snapshot.ts'), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${source}\`\`\``);
  const archive = await newArchive();
  const member = await TestMember.open();
  for (const key of ['a', 'b', 'c']) member.put(key, key);
  await member.backUp(archive);
  const path = join(await scratch(), 'snapshot');
  vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'example', archive.store.url, '3', path]);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => void vi.restoreAllMocks());
  await import('../examples/to-snapshot.js');
  expect(log.mock.calls).toEqual([[expect.stringMatching(/^2 keys of revision 3, now at \d{13,}$/)]]);
  expect(await readSnapshot(createReadStream(path), 0)).toMatchObject({ keys: 2 });
});
