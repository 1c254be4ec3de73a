/**
 * The contract of a disk as test cases for any test runner: `for (const { title, run } of diskCases) test(title, () =>
 * run(disk, folder))`.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Disk } from '../disk.js';
import { completed, writeBatch } from './callbacks.js';

export interface DiskCase {
  readonly title: string;
  /** `folder` is an empty folder on that disk. */
  run(disk: Disk, folder: string): Promise<void>;
}

const bytes = (...values: readonly number[]): Uint8Array => Uint8Array.from(values);
const text = (content: Uint8Array | null): string => Buffer.from(content ?? []).toString();

export const diskCases: readonly DiskCase[] = [
  {
    title: 'a file is read as it was written last, and an absent one is null',
    async run(disk, folder) {
      const path = join(folder, 'file');
      assert.equal(await disk.read(path), null);
      for (const sync of [true, false]) {
        await disk.write(path, `sync ${sync}`, { sync });
        assert.equal(text(await disk.read(path)), `sync ${sync}`);
      }
      assert.deepEqual(await disk.list(folder), ['file']);
    },
  },
  {
    title: 'an open file is overwritten from its beginning, and keeps its length',
    async run(disk, folder) {
      const path = join(folder, 'file');
      await assert.rejects(disk.open(path), { code: 'ENOENT' });
      await disk.write(path, bytes(1, 2, 3), { sync: true });
      const file = await disk.open(path);
      file.write(bytes(9, 8));
      assert.deepEqual([...((await disk.read(path)) ?? [])], [9, 8, 3]);
      await completed((done) => file.sync(done));
      await completed((done) => file.close(done));
    },
  },
  {
    title: 'a file for a log has zeros at first, is written anywhere, and grows',
    async run(disk, folder) {
      const path = join(folder, 'log');
      await assert.rejects(disk.openLog(path), { code: 'ENOENT' });
      await disk.allocate(path, 5000);
      const made = (await disk.read(path)) ?? bytes(1);
      assert.deepEqual([made.length, made.every((byte) => byte === 0)], [5000, true]);
      const file = await disk.openLog(path);
      await completed((done) => file.write(10, bytes(1, 2, 3), done));
      await completed((done) => file.write(4999, bytes(4, 5), done));
      assert.deepEqual([...file.readSync(9, 5)], [0, 1, 2, 3, 0]);
      const end = await new Promise<Uint8Array | null>((resolve) => file.read(4998, 10, (_, found) => resolve(found)));
      assert.deepEqual([...(end ?? [])], [0, 4, 5]);
      await completed((done) => file.close(done));
      assert.equal((await disk.read(path))?.length, 5001);
      const reader = await disk.openLog(path, { readOnly: true });
      assert.deepEqual([...reader.readSync(4999, 2)], [4, 5]);
      await completed((done) => reader.close(done));
    },
  },
  {
    title: 'a truncated log file keeps its beginning',
    async run(disk, folder) {
      const path = join(folder, 'log');
      await disk.write(path, bytes(1, 2, 3), { sync: true });
      const file = await disk.openLog(path);
      if (file.truncate !== undefined) {
        await completed((done) => file.truncate?.(2, done));
        assert.deepEqual([...((await disk.read(path)) ?? [])], [1, 2]);
      }
      await completed((done) => file.close(done));
    },
  },
  {
    title: 'room is reserved by a file of that size, and a reservation that is aborted leaves none',
    async run(disk, folder) {
      if (disk.reserve === undefined) return;
      const path = join(folder, 'reserved');
      assert.equal(await disk.sizeOf?.(path), null);
      await disk.reserve(path, 100_000);
      assert.equal(await disk.sizeOf?.(path), 100_000);
      assert.ok(((await disk.freeBytes?.(folder)) ?? 0) > 0);
      await assert.rejects(disk.reserve(path, 200_000, AbortSignal.abort()), { name: 'AbortError' });
      assert.deepEqual(await disk.list(folder), []);
    },
  },
  {
    title: 'folders are made with their parents, list their own names, and are empty if they are not there',
    async run(disk, folder) {
      await disk.makeFolder(join(folder, 'a', 'b'));
      await disk.makeFolder(join(folder, 'a', 'b'));
      await disk.write(join(folder, 'a', 'c'), '', { sync: true });
      assert.deepEqual([...(await disk.list(join(folder, 'a')))].sort(), ['b', 'c']);
      assert.deepEqual(await disk.list(join(folder, 'a', 'b')), []);
      assert.deepEqual(await disk.list(join(folder, 'none')), []);
    },
  },
  {
    title: 'a folder is renamed and removed with all that is in it',
    async run(disk, folder) {
      const [from, to] = [join(folder, 'from'), join(folder, 'to')];
      await disk.makeFolder(join(from, 'inner'));
      await disk.write(join(from, 'inner', 'file'), 'here', { sync: true });
      await disk.makeFolder(join(folder, 'from-another'));
      await disk.rename(from, to);
      assert.equal(text(await disk.read(join(to, 'inner', 'file'))), 'here');
      assert.deepEqual([...(await disk.list(folder))].sort(), ['from-another', 'to']);
      await disk.remove(to);
      await disk.remove(to);
      assert.deepEqual(await disk.list(folder), ['from-another']);
      await assert.rejects(disk.rename(from, to), { code: 'ENOENT' });
    },
  },
  {
    title: 'a store is kept in its folder, and open only once',
    async run(disk, folder) {
      const path = join(folder, 'store');
      const store = await disk.openStore(path);
      await writeBatch(store, [{ type: 'put', key: bytes(1), value: bytes(2) }], true);
      await assert.rejects(disk.openStore(path), { code: 'locked' });
      await completed((done) => store.close(done));
      const release = await disk.lockStore(path);
      await release();
      assert.equal(await disk.findStoreFault(path), null);
      await disk.rename(path, `${path}-moved`);
      const moved = await disk.openStore(`${path}-moved`);
      assert.deepEqual([...(moved.getSync(bytes(1)) ?? [])], [2]);
      await completed((done) => moved.close(done));
    },
  },
];
