import { type FileHandle, mkdir, open, readdir, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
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
    expect(await store.list('full', '')).toEqual([{ name: 'full/old', bytes: 0, storedAtMs: 0 }]);
  }
  await store.put('full/new', content());
  expect((await readdir(full)).sort()).toEqual(['new', 'old']);
});

test('a missing folder is empty, but one that cannot be listed is an error', async () => {
  const { store, folder } = await newArchive();
  expect(await store.list('full', '')).toEqual([]);
  await symlink('full', join(folder, 'full'));
  await expect(store.list('full', '')).rejects.toMatchObject({ code: 'unavailable' });
});

test('a missing root is neither empty nor created again, except by create', async () => {
  const { store, folder } = await newArchive();
  await rm(folder, { recursive: true });
  const missing = { code: 'unavailable', message: expect.stringContaining('the directory does not exist') };
  await expect(store.list('1/full', '')).rejects.toMatchObject(missing);
  await expect(store.put('1/full/a', Readable.from([]))).rejects.toMatchObject(missing);
  await expect(buffer(store.get('1/full/a'))).rejects.toMatchObject(missing);
  await store.create?.();
  await store.put('1/full/a', Readable.from([]));
  expect(await store.folders?.()).toEqual(['1']);
});

test('a link to a missing volume is not an empty folder', async () => {
  const { store, folder } = await newArchive();
  await symlink('gone', join(folder, '1'));
  await expect(store.list('1/full', '')).rejects.toMatchObject({ code: 'unavailable' });
});
