/** An I/O error does not show that a file of the state is absent. */
import { MemoryDisk } from '@understudy/store/testing';
import { expect, test, vi } from 'vitest';
import { DiskUsage } from '../src/database/disk-usage.js';
import { IndexFolder } from '../src/database/index-folder.js';

const EIO = Object.assign(new Error('input/output error'), { code: 'EIO' });

test.each(['list', 'sizeOf'] as const)('a state does not count as empty if %s fails', async (method) => {
  const disk = new MemoryDisk();
  await disk.allocate('/state/1.ldb', 100);
  const usage = new DiskUsage(() => ({ current: '/state', disk }));
  expect(await usage.look()).toBe(100);
  vi.spyOn(disk, method).mockRejectedValue(EIO);
  usage.changed();
  expect(await usage.look()).toBe(100);
  await expect(usage.headroomAbove(0, 1)).rejects.toBe(EIO);
});

test.each(['open', 'list'] as const)(
  'a saved index is deleted if %s fails, since it would become stale',
  async (method) => {
    const disk = new MemoryDisk();
    await disk.allocate('/state.index/0', 100);
    vi.spyOn(disk, method).mockRejectedValueOnce(EIO);
    const folder = new IndexFolder(disk, '/state');
    await folder.prepare();
    expect(await disk.list('/state.index')).toEqual([]);
    expect(folder).toMatchObject({ exists: false, isLost: true });
  },
);
