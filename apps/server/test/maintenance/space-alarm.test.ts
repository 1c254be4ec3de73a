// What the leader takes for capacity. The alarm's least duration is skipped.
import { Client } from '@understudy/client';
import { AlarmType } from '@understudy/mvcc';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { AlarmHold } from '../../src/maintenance/alarm-hold.js';
import { startLoneServer } from '../lone-server.js';

/** A member whose quota is filled with keys under `k/` that have no values. */
async function full() {
  const isOver = vi.spyOn(AlarmHold.prototype, 'isOver').mockReturnValue(true);
  const lone = await startLoneServer(['--quota-backend-bytes=100000']);
  const client = new Client({ endpoints: [lone.clientUrl] });
  onTestFinished(() => client.close().then(lone.end));
  onTestFinished(() => isOver.mockRestore());
  const { member } = lone.services;
  await waitUntil('the version is raised', () => member.state.version >= 6);
  const fill = async (): Promise<void> => {
    for (let n = 0; ; n++) await client.put(`k/${n % 10}/${n}`.padEnd(954, '.'), '');
  };
  await expect(fill()).rejects.toThrow('space exceeded');
  const free = async (prefix: string) => {
    await client.compact((await client.delete({ prefix })).header.revision, { physical: true });
  };
  const staysFor = async (reason: RegExp): Promise<void> => {
    await waitUntil(`${reason}`, async () =>
      reason.test((await client.ladder.status()).problems?.items[0]?.text ?? ''),
    );
    const checks = isOver.mock.calls.length;
    await waitUntil('the next check', () => isOver.mock.calls.length > checks);
    expect(member.state.mvcc.alarms.active(AlarmType.noSpace)).toBe(true);
  };
  const clears = () => waitUntil('the alarm is cleared', () => !member.state.mvcc.alarms.active(AlarmType.noSpace));
  return { client, member, free, staysFor, clears };
}

it('NOSPACE stays above the margin, against which the tombstones of the last delete do not count', async () => {
  const { client, free, staysFor, clears } = await full();
  await free('k/0/');
  await free('k/1/1.');
  await staysFor(/uses (89|90)% of its quota/);
  await free('k/');
  await clears();
  await client.put('key', 'value');
});

it('NOSPACE stays while a disk is full, or memory is above the margin', async () => {
  const { member, free, staysFor, clears } = await full();
  const diskFull = vi.spyOn(member, 'diskFull').mockReturnValue(true);
  await free('k/0/');
  await free('k/');
  await staysFor(/its disk is full/);
  const usedShare = vi.spyOn(member.memory, 'usedShare').mockReturnValue(0.85);
  diskFull.mockRestore();
  await staysFor(/85% of the memory/);
  usedShare.mockRestore();
  await clears();
});
