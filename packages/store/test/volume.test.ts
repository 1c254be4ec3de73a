import { promises as fs } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freeBytes } from '../src/volume.js';

test.each([
  { bsize: 1024 * 1024, frsize: 4096 },
  { bsize: 4096, frsize: 0 },
])('ten free blocks with %o are 40 KiB', async (sizes) => {
  const volume = { ...(await fs.statfs('.')), blocks: 100, bavail: 10, ...sizes };
  const statfs = vi.spyOn(fs, 'statfs').mockResolvedValue(volume);
  syncBuiltinESMExports();
  onTestFinished(() => {
    statfs.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await freeBytes('.')).toBe(40 * 1024);
});
