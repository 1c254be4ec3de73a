import { type FileHandle, open, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { makeScratchDirectory, writeFileAtomic } from '../src/index.js';

async function existingFile() {
  const { path: folder, remove } = await makeScratchDirectory('understudy-atomic');
  onTestFinished(remove);
  const path = join(folder, 'file');
  await writeFile(path, 'old');
  const handle = await open(path);
  await handle.close();
  const sync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync');
  onTestFinished(() => sync.mockRestore());
  return { folder, path, sync, content: () => readFile(path, 'utf8') };
}

test.skipIf(process.platform === 'win32')('the file is synced before the rename, and its directory after', async () => {
  const { path, sync, content } = await existingFile();
  const synced: string[] = [];
  sync.mockImplementation(async function (this: FileHandle) {
    synced.push(`${(await this.stat()).isFile() ? 'file' : 'directory'} while ${await content()}`);
  });
  await writeFileAtomic(path, (file) => file.writeFile('new'));
  expect(synced).toEqual(['file while old', 'directory while new']);
});

test('a failed write or sync leaves the old file and nothing else', async () => {
  const { folder, path, sync, content } = await existingFile();
  await expect(writeFileAtomic(path, () => Promise.reject(new Error('ENOSPC')))).rejects.toThrow('ENOSPC');
  sync.mockRejectedValue(new Error('EIO'));
  await expect(writeFileAtomic(path, (file) => file.writeFile('new'))).rejects.toThrow('EIO');
  expect([await content(), await readdir(folder)]).toEqual(['old', ['file']]);
});

test('concurrent writers do not mix their content', async () => {
  const { path, content } = await existingFile();
  await writeFileAtomic(path, async (file) => {
    await file.writeFile('slow ');
    await writeFileAtomic(path, (other) => other.writeFile('a faster writer'));
    await file.writeFile('writer');
  });
  expect(await content()).toBe('slow writer');
});

test('a fixed temporary path is reused after a crash', async () => {
  const { folder, path, content } = await existingFile();
  const temporaryPath = `${path}.tmp`;
  await writeFile(temporaryPath, 'left by a crash');
  await writeFileAtomic(path, (file) => file.writeFile('new'), { temporaryPath });
  expect([await content(), await readdir(folder)]).toEqual(['new', ['file']]);
});
