/** A folder of segments: which of its files are opened, kept and used again, and what is read from them. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type Disk, type StoreRange, type StoreWrite, systemDisk } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { visitRange } from '../src/contracts/log-store.js';
import { entryKey, indexOfKey } from '../src/records/keys.js';
import { DiskSegments, segmentFile } from '../src/segments/disk-segments.js';
import { listSegments, openSegments, readSegments } from '../src/segments/open-segments.js';
import type { SegmentStore } from '../src/segments/segment-store.js';
import { temporaryDirectory } from './wal-directory.js';

const MARK = 'b'.repeat(16);
const OTHER_MARK = 'a'.repeat(16);
const EIO = new Error('EIO');
const DEPS = { disk: systemDisk, defer: queueMicrotask };

const close = (store: SegmentStore) => completed((done) => store.close(done));

/** One batch with entries of six bytes: 32 bytes, and 18 for each entry. */
function write(store: SegmentStore, ...indexes: number[]): Promise<void> {
  const value = new Uint8Array(6);
  const writes = indexes.map((index): StoreWrite => ({ type: 'put', key: entryKey(index), value }));
  return completed((done) => store.batch(writes, { sync: true }, done));
}

async function indexesIn(store: SegmentStore, range: StoreRange = {}): Promise<(number | null)[]> {
  const indexes: (number | null)[] = [];
  await completed((done) =>
    visitRange(
      store,
      range,
      (records, next) => {
        indexes.push(...records.map(({ key }) => indexOfKey(key)));
        next(null);
      },
      done,
    ),
  );
  return indexes;
}

async function opened(folder: string): Promise<SegmentStore> {
  const store = await openSegments(DEPS, { folder, newMark: MARK });
  onTestFinished(() => close(store));
  return store;
}

/** Has three writes of 50 bytes, with the entries 1 to 3. */
async function closedFolder(): Promise<string> {
  const folder = await temporaryDirectory();
  const store = await opened(folder);
  for (const index of [1, 2, 3]) await write(store, index);
  await close(store);
  return folder;
}

describe('entries', () => {
  test('are read in either direction', async () => {
    const store = await opened(await closedFolder());
    expect(await indexesIn(store)).toEqual([1, 2, 3]);
    expect(await indexesIn(store, { reverse: true })).toEqual([3, 2, 1]);
  });

  test('are deleted with the next batch, in the cleared ranges and not between them', async () => {
    const folder = await closedFolder();
    const store = await opened(folder);
    await write(store, 4, 5, 6);
    for (const index of [1, 2, 5]) {
      await completed((done) => store.clear({ gte: entryKey(index), lt: entryKey(index + 1) }, done));
    }
    await write(store, 7);
    await close(store);
    expect(await indexesIn(await opened(folder))).toEqual([3, 4, 6, 7]);
  });
});

describe('opening segments', () => {
  test.each([
    [MARK, OTHER_MARK],
    [OTHER_MARK, MARK],
  ])('sorts segments by number, then by mark, if the disk lists %s before %s', async (first, second) => {
    const names = [segmentFile(2, OTHER_MARK), 'spare-1', segmentFile(1, first), segmentFile(1, second)];
    expect(await listSegments({ ...systemDisk, list: async () => names }, 'segments')).toEqual([
      { segment: 1, mark: OTHER_MARK },
      { segment: 1, mark: MARK },
      { segment: 2, mark: OTHER_MARK },
    ]);
  });

  test('leaves out an older segment of another log', async () => {
    const folder = await closedFolder();
    await writeFile(join(folder, segmentFile(0, OTHER_MARK)), 'of another log');
    expect(await indexesIn(await opened(folder))).toEqual([1, 2, 3]);
  });

  test('for reading needs no permission to write', async () => {
    const disk: Disk = {
      ...systemDisk,
      openLog: (path, options) =>
        options?.readOnly === true ? systemDisk.openLog(path, options) : Promise.reject(new Error('EACCES')),
    };
    const store = await readSegments({ ...DEPS, disk }, await closedFolder());
    expect(await indexesIn(store)).toEqual([1, 2, 3]);
    await close(store);
  });

  test('closes the files that it has opened if it fails', async () => {
    const closed: string[] = [];
    const disk: Disk = {
      ...systemDisk,
      async openLog(path) {
        const file = await systemDisk.openLog(path);
        return {
          ...file,
          write: (_position, _bytes, done) => done(EIO),
          close(done) {
            closed.push(basename(path));
            file.close(done);
          },
        };
      },
    };
    await expect(openSegments({ ...DEPS, disk }, { folder: await closedFolder(), newMark: MARK })).rejects.toBe(EIO);
    expect(closed).toEqual([segmentFile(1, MARK)]);
  });

  test.each([
    [[], null],
    [[99], `0000000001-${MARK}.segment: the write at byte 50 fails its checksum`],
    [[49, 50], `0000000001-${MARK}.segment: bytes 50 to 99 are not readable`],
  ])('describes the fault after a change of the bytes %j as %s', async (changed, fault) => {
    const folder = await closedFolder();
    const path = join(folder, segmentFile(1, MARK));
    const bytes = await readFile(path);
    for (const at of changed) bytes[at] = 1;
    await writeFile(path, bytes);
    expect((await opened(folder)).describeFault()).toBe(fault);
  });
});

describe('files of segments', () => {
  async function filesOn(disk: Disk) {
    const folder = await temporaryDirectory();
    const files = new DiskSegments({ disk }, { folder, mark: MARK, spareBytes: 100, readOnly: false });
    return {
      folder,
      files,
      make: (segment: number, bytes = 100) => completed((done) => files.make(segment, bytes, done)),
      remove: (segment: number) => completed((done) => files.remove(segment, done)),
    };
  }

  test.each([
    ['ample', 32, async () => 2 ** 30],
    ['short', 4, async () => 2 ** 30 - 1],
    ['unknown', 4, () => Promise.reject(EIO)],
  ])('are kept after their removal: if free space is %s, up to %d', async (_space, kept, freeBytes) => {
    const { folder, make, remove } = await filesOn({ ...systemDisk, freeBytes });
    for (const step of [make, remove]) for (let segment = 1; segment <= kept + 1; segment++) await step(segment);
    expect((await readdir(folder)).sort()).toEqual(Array.from({ length: kept }, (_, at) => `spare-${at + 1}`).sort());
  });

  test('reuse a spare file of the same size, and no other file', async () => {
    const { folder, files, make } = await filesOn(systemDisk);
    const names = ['notes.txt', 'spare-1', 'spare-1.copy'];
    for (const name of names) await writeFile(join(folder, name), name.padEnd(100));
    await files.spares.load();
    await make(2, 50);
    await make(3);
    await make(4);
    const contents = [2, 3, 4].map((segment) => Buffer.from(files.readSync(segment, 0, 200)).toString());
    await files.closeFiles();
    expect(contents).toEqual(['\0'.repeat(50), 'spare-1'.padEnd(100), '\0'.repeat(100)]);
  });

  test('cannot be used after their removal', async () => {
    const { files, make, remove } = await filesOn(systemDisk);
    await make(1);
    await remove(1);
    expect(() => files.readSync(1, 0, 1)).toThrow('segment 1 is not open');
    await expect(completed((done) => files.read(1, 0, 1, done))).rejects.toMatchObject({
      code: 'closed',
      message: `read from ${segmentFile(1, MARK)}, which is closed`,
    });
  });

  test('are closed after the last of several reads, and a failure of that is reported', async () => {
    const reads: (() => void)[] = [];
    let closes = 0;
    const { files, make } = await filesOn({
      ...systemDisk,
      openLog: async () => ({
        write: () => expect.unreachable(),
        readSync: () => expect.unreachable(),
        read: (_position, length, done) => reads.push(() => done(null, new Uint8Array(length))),
        close(done) {
          closes += 1;
          done(EIO);
        },
      }),
    });
    await make(1);
    for (const position of [0, 10]) files.read(1, position, 10, () => {});
    const closing = completed((done) => files.close(done));
    const closesAfterEach = reads.map((end) => {
      end();
      return closes;
    });
    await expect(closing).rejects.toBe(EIO);
    expect(closesAfterEach).toEqual([0, 1]);
  });
});
