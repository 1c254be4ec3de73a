/** Puts are refused while the free space is below what it takes to shrink the state. */
import { EventEmitter } from 'node:events';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it, vi } from 'vitest';
import { DiskHeadroom } from '../../src/member/health/disk-headroom.js';
import type { Member } from '../../src/member/member.js';

const MIB = 1024 * 1024;

it.each([
  ['large tables', '000005.ldb', 1, 16, [false, false, true, true, false]],
  ['large tables and many keys', '000005.ldb', 500_000, 16, [false, true, true, true, true]],
  ['large value files', '000005.values', 1, 16, [false, false, false, false, false]],
  ['no ballast', '000005.ldb', 1, 0, [false, false, false, false, false]],
])('the headroom follows the state: %s', async (_, file, keys, ballastMib, expected) => {
  const disk = new MemoryDisk();
  const directory = await StateDirectory.open('/state', disk);
  const state = await ReplicatedState.open({ directory, mvccOptions: {} });
  await disk.allocate(`${directory.current}/${file}`, 0);
  vi.spyOn(disk, 'sizeOf').mockResolvedValue(500 * MIB);
  vi.spyOn(state.mvcc, 'stats').mockReturnValue({ ...state.mvcc.stats(), keys, bytes: 500 * MIB });
  const config = { ballastBytes: ballastMib * MIB, heartbeatIntervalMs: 100 };
  const member = { state, config, node: new EventEmitter(), logger: { info() {}, error() {} } } as unknown as Member;
  const freeMib = [200, 70, 60, 70, 80];
  const headroom = new DiskHeadroom(member, async () => (freeMib[0] as number) * MIB);
  const seen: boolean[] = [];
  for (; freeMib.length > 0; freeMib.shift()) {
    await headroom.check();
    seen.push(headroom.isLow);
  }
  expect(seen).toEqual(expected);
  await state.close();
});
