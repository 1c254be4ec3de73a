/** Syncs on other systems, whose rules are applied to the handles of this one. */
import { type FileHandle, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { makeScratchDirectory, syncFile, syncFolder, systemDisk } from '../src/index.js';

const scratch = await makeScratchDirectory('understudy-sync');
const file = join(scratch.path, 'file');
await writeFile(file, 'content');
const handle = await open(file);
const handles: FileHandle = Object.getPrototypeOf(handle);
await handle.close();

afterEach(() => void vi.restoreAllMocks());
afterAll(() => scratch.remove());

const failure = (code: string): Error => Object.assign(new Error(code), { code });

test('on Windows, only handles that may write are flushed', async () => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  const flush = vi.spyOn(handles, 'sync').mockImplementation(async function (this: FileHandle) {
    await this.truncate((await this.stat()).size).catch(() => Promise.reject(failure('EPERM')));
  });
  await syncFile(file);
  expect(flush).toHaveBeenCalledOnce();
  await syncFolder(scratch.path);
  await systemDisk.makeFolder(join(scratch.path, 'a', 'b'));
  await systemDisk.write(join(scratch.path, 'a', 'c'), 'content', { sync: true });
  await systemDisk.allocate(join(scratch.path, 'a', 'd'), 10);
  await systemDisk.rename(join(scratch.path, 'a'), join(scratch.path, 'e'));
});

test.skipIf(process.platform === 'win32')('a file system may lack the sync of folders, but not fail it', async () => {
  const sync = vi.spyOn(handles, 'sync').mockRejectedValue(failure('EINVAL'));
  await syncFolder(scratch.path);
  await expect(syncFile(file)).rejects.toThrow('EINVAL');
  sync.mockRejectedValue(failure('EIO'));
  await expect(syncFolder(scratch.path)).rejects.toThrow('EIO');
});
