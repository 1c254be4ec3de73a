import { promises as fs } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { makeScratchDirectory, openLevelStore, systemDisk } from '../src/index.js';

test('a directory that cannot be listed is not empty, and no new store is made over its tables', async () => {
  const { path, remove } = await makeScratchDirectory('understudy-listing');
  onTestFinished(remove);
  const table = join(path, '000005.ldb');
  await fs.writeFile(table, 'records');
  const readdir = vi.spyOn(fs, 'readdir').mockRejectedValue(Object.assign(new Error('EMFILE'), { code: 'EMFILE' }));
  syncBuiltinESMExports();
  onTestFinished(() => {
    readdir.mockRestore();
    syncBuiltinESMExports();
  });
  await expect(systemDisk.list(path)).rejects.toThrow('EMFILE');
  await expect(openLevelStore(path)).rejects.toThrow('EMFILE');
  expect(await fs.readFile(table, 'utf8')).toBe('records');
});
