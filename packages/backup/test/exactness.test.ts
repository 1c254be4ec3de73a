import type { Mvcc } from '@understudy/mvcc';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { newArchive, restored, TestMember } from './member.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date', 'performance'], now: 1e9 }));
afterEach(() => void vi.useRealTimers());

/** Lets 20 s pass, and returns the time in the middle. */
function pause(): number {
  vi.advanceTimersByTime(20_000);
  return Date.now() - 10_000;
}

function enableAuth({ auth }: Mvcc): void {
  auth.addUser('root', 'hash', false);
  auth.addRole('root');
  auth.grantRole('root', 'root');
  auth.enable();
}

async function started() {
  const [archive, member] = [await newArchive(), await TestMember.open()];
  return { archive, member, writer: await member.backUp(archive) };
}

test.each(['running', 'lagging', 'down'])('a time at which the writer was %s is exact or says so', async (state) => {
  const { archive, member, writer } = await started();
  if (state === 'down') writer.setDuty('none');
  member.isLagging = state === 'lagging';
  member.put('a', '');
  const timeMs = pause();
  member.delete('a');
  writer.setDuty('make');
  await writer.changesNow();
  expect(await restored(archive, { timeMs })).toMatchObject(
    state === 'running'
      ? { keys: 1, warnings: [] }
      : { unknown: ['time'], warnings: [expect.stringContaining(' to 3 ')] },
  );
});

test.each([7_200_000, -7_200_000])('one write under a clock that is off by %i ms moves no restore', async (stepMs) => {
  const { archive, member, writer } = await started();
  const timesMs = [];
  for (const offsetMs of [0, 0, 0, stepMs, 0, 0, 0]) {
    vi.setSystemTime(Date.now() + offsetMs);
    member.put('a', '');
    await writer.changesNow();
    vi.setSystemTime(Date.now() - offsetMs);
    timesMs.push(pause());
  }
  for (const [at, timeMs] of timesMs.entries()) {
    const { revision, unknown } = await restored(archive, { timeMs });
    if (at === 0 || at >= 4 || unknown?.length === 0) expect(revision).toBe(at + 2);
  }
});

test.each(['enabled', 'disabled'])(
  'authentication that was %s while no writer ran is restored as enabled',
  async (how) => {
    const { archive, member, writer } = await started();
    if (how === 'disabled') member.apply(enableAuth);
    await writer.changesNow();
    await writer.close();
    if (how === 'enabled') member.apply(enableAuth);
    const revision = member.put('secret', '');
    if (how === 'disabled') member.apply(({ auth }) => auth.disable());
    await member.backUp(archive);
    expect(await restored(archive, { revision })).toMatchObject({
      content: { authEnabled: true },
      unknown: ['settings'],
    });
    expect(await restored(archive)).toMatchObject({ content: { authEnabled: how === 'enabled' }, unknown: [] });
  },
);

test('users that changed just before a writer started apply to the writes that it sees', async () => {
  const { archive, member, writer } = await started();
  writer.setDuty('none');
  member.apply(enableAuth);
  writer.setDuty('make');
  const revision = member.put('secret', '');
  await writer.changesNow();
  expect(await restored(archive, { revision })).toMatchObject({ content: { authEnabled: true }, unknown: [] });
});

test('a key gets the TTL of its own lease, although the id was granted again', async () => {
  const { archive, member, writer } = await started();
  member.apply((mvcc) => mvcc.leaseGrant(7n, 100));
  const revision = member.put('a', '', 7n);
  member.apply((mvcc) => [mvcc.leaseRevoke(7n), mvcc.leaseGrant(7n, 200)]);
  await writer.changesNow();
  expect((await restored(archive, { revision })).content.leases).toMatchObject([{ ttl: 100 }]);
});

test.each(['changes', 'a full backup'])('a TTL that was read later for %s is reported as unknown', async (kind) => {
  const [archive, member] = [await newArchive(), await TestMember.open()];
  if (kind === 'changes') await (await member.backUp(archive)).close();
  member.apply((mvcc) => mvcc.leaseGrant(7n, 100));
  const revision = member.put('a', '', 7n);
  member.apply((mvcc) => [mvcc.leaseRevoke(7n), mvcc.leaseGrant(7n, 200)]);
  member.put('b', '', 7n);
  await member.backUp(archive);
  expect(await restored(archive, { revision })).toMatchObject({ unknown: ['leases'] });
  expect(await restored(archive)).toMatchObject({ unknown: [], content: { leases: [{ ttl: 200 }] } });
});

test('a time after the end of the backups is reported as unknown', async () => {
  const { archive, member, writer } = await started();
  await writer.close();
  member.put('a', '');
  expect(await restored(archive, { timeMs: pause() })).toMatchObject({ keys: 0, unknown: ['time'] });
});
