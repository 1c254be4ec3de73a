import { type Disk, StoreError, systemDisk } from '@understudy/store';
import { expect, it, onTestFinished } from 'vitest';
import { lockStandby } from '../src/directory/standby-lock.js';
import { directoryWith, filesIn } from './files.js';

const CORRUPT = { 'standby-lock/CURRENT': 'garbage' };

it('a corrupt lock is made again, and then keeps a second standby out', async () => {
  const path = await directoryWith(CORRUPT);
  onTestFinished(await lockStandby(path));
  await expect(lockStandby(path)).rejects.toThrow('is in use');
});

it('a lock that cannot be read is not deleted', async () => {
  const path = await directoryWith(CORRUPT);
  const disk: Disk = { ...systemDisk, openStore: () => Promise.reject(new StoreError('io', 'EIO')) };
  await expect(lockStandby(path, disk)).rejects.toThrow('EIO');
  expect(await filesIn(path)).toEqual(CORRUPT);
});
