import { type FileHandle, mkdir, open, readdir, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { newArchive } from './member.js';

test('an object does not appear unless its content was synced', async () => {
  const { store, folder } = await newArchive();
  const handle = await open(folder);
  await handle.close();
  const sync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync').mockRejectedValue(new Error('EIO'));
  onTestFinished(() => sync.mockRestore());
  await expect(store.put('object', Readable.from([Buffer.from('content')]))).rejects.toThrow('EIO');
  expect(await readdir(folder)).toEqual([]);
});

test('a running upload is not listed, and a sweep deletes only abandoned uploads', async () => {
  const { store, folder } = await newArchive();
  const full = join(folder, 'full');
  await mkdir(full);
  for (const name of ['old', 'abandoned.part']) {
    await writeFile(join(full, name), '');
    await utimes(join(full, name), 0, 0);
  }
  async function* content(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('content');
    await store.sweep('full', 1000);
    expect(await store.list('full', '')).toEqual([{ name: 'full/old', bytes: 0 }]);
  }
  await store.put('full/new', content());
  expect((await readdir(full)).sort()).toEqual(['new', 'old']);
});

test('a missing directory is empty, but one that cannot be listed is an error', async () => {
  const { store, folder } = await newArchive();
  expect(await store.list('full', '')).toEqual([]);
  await symlink('full', join(folder, 'full'));
  await expect(store.list('full', '')).rejects.toMatchObject({ code: 'unavailable' });
});
