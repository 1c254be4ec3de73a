import { MemoryDisk } from '@understudy/store/testing';
import { expect, it } from 'vitest';
import { logBounds } from '../../src/member/open/log-bounds.js';

const MIB = 1024 * 1024;

it.for([
  [2048, 0, 256],
  [200, 0, 50],
  [1, 0, 16],
  [2048, 5, 5],
  [64, 1000, 1000],
] as const)('a quota of %i MiB and the flag at %i MiB make a log of %i MiB', ([quota, flag, log]) => {
  const bounds = logBounds({ quotaBackendBytes: quota * MIB, maxLogBytes: flag * MIB }, new MemoryDisk(), '/');
  expect([bounds.maxLogBytes, bounds.maxHeldBytes]).toEqual([log * MIB, log * MIB]);
});

it('the free space is measured again when it is asked for', async () => {
  const disk = new MemoryDisk();
  disk.files.capacityBytes = 100;
  const { freeBytes } = logBounds({ maxLogBytes: 0, quotaBackendBytes: MIB }, disk, '/');
  await expect.poll(freeBytes).toBe(100);
  await disk.allocate('/other', 30);
  await expect.poll(freeBytes).toBe(70);
});
