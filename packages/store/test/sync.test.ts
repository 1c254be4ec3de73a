/** Syncs on other systems, whose rules are applied to the handles of this one. */
import { type FileHandle, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Level } from 'level';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { borrowLevel } from '../src/borrowed-level.js';
import { makeScratchDirectory, openLevelStore, syncFile, syncFolder, systemDisk } from '../src/index.js';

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

const KEY = Uint8Array.of(1);
const PUT = [{ type: 'put', key: KEY, value: KEY }] as const;

async function ownStore(name: string) {
  const store = await openLevelStore(join(scratch.path, name));
  onTestFinished(() => promisify(store.close).call(store));
  return store;
}

const WRITERS = {
  async batch() {
    const store = await ownStore('batch');
    return { store, write: (sync: boolean) => promisify(store.batch).call(store, PUT, { sync }) };
  },
  async 'batch in parts'() {
    const store = await ownStore('parts');
    function write(sync: boolean): Promise<void> {
      const batch = store.startBatch();
      batch.add(PUT);
      return promisify(batch.write)({ sync });
    }
    return { store, write };
  },
  async 'batch of a borrowed sublevel'() {
    const db = new Level(join(scratch.path, 'borrowed'));
    onTestFinished(() => db.close());
    const store = await borrowLevel(db.sublevel('log'));
    return { store, write: (sync: boolean) => promisify(store.batch).call(store, PUT, { sync }) };
  },
};

test.skipIf(process.platform === 'win32').for(Object.entries(WRITERS))(
  "on macOS, a synced %s is done only after a flush of the drive's cache",
  async ([, openWriter]) => {
    const { store, write } = await openWriter();
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    const flush = vi.spyOn(handles, 'sync').mockImplementation(async () => {
      if (store.getSync(KEY) !== undefined) throw failure('EIO');
    });
    await expect(write(true)).rejects.toThrow('EIO');
    await write(false);
    platform.mockReturnValue('linux');
    await write(true);
    expect(flush).toHaveBeenCalledOnce();
  },
);
