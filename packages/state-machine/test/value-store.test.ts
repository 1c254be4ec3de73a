/** Long values are in files beside the ordered store, and their space is given back. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Disk, type Store, type StoreWrite, systemDisk } from '@understudy/store';
import { MemoryDisk, type MemoryFile, MemoryFiles, readAll, readRange, storeCases } from '@understudy/store/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { closeStore, writeBatch } from '../src/store/store-calls.js';
import { ValueFiles } from '../src/store/value-files.js';
import { ValueStore } from '../src/store/value-store.js';

const PREFIX = 0x10;
const FOLDER = '/state';
const MIB = 1024 * 1024;

async function open(disk: Disk, folder = FOLDER): Promise<ValueStore> {
  const store = new ValueStore(await disk.openStore(folder), await ValueFiles.open(disk, folder), PREFIX);
  store.mayUseFiles = () => true;
  return store;
}

const keyOf = (id: number): Uint8Array => Uint8Array.of(PREFIX, id >> 8, id & 0xff);
const valueFor = (id: number, bytes: number): Buffer => Buffer.alloc(bytes, `${id},`);
const ids = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at);
const puts = (of: number[], bytes = 1000): StoreWrite[] =>
  of.map((id) => ({ type: 'put', key: keyOf(id), value: valueFor(id, bytes) }));
const deletions = (of: number[]): StoreWrite[] => of.map((id) => ({ type: 'del', key: keyOf(id) }));

function valueFiles(files: MemoryFiles): Record<string, number> {
  const sizeOf = (name: string): number => (files.get(`${FOLDER}/${name}`) as MemoryFile).content.length;
  return Object.fromEntries(files.names(FOLDER).map((name) => [name, sizeOf(name)]));
}

/** The ids of all records, by a cursor. Each must have its value there, and by its key. */
async function soundIds(store: Store): Promise<number[]> {
  return (await readRange(store)).map(({ key, value }) => {
    const id = Buffer.from(key).readUInt16BE(1);
    const expected = valueFor(id, Math.max(1, value.length));
    expect(expected.equals(value) && expected.equals(store.getSync(key) as Uint8Array), `record ${id}`).toBe(true);
    return id;
  });
}

describe('as a store', () => {
  it.each(storeCases)('$title', ({ run }) => run(() => open(new MemoryDisk())));
});

it('keeps values of every length on a real disk, over several files and a restart', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'value-store-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const first = await open(systemDisk, folder);
  const batch = first.startBatch();
  for (const [id, bytes] of [1, 255, 256, 3 * MIB, 3 * MIB, 3 * MIB, 70_000].entries()) batch.add(puts([id], bytes));
  await Promise.all([
    writeBatch(first, puts(ids(10, 900)), true),
    new Promise((done) => batch.write({ sync: true }, done)),
  ]);
  await closeStore(first);
  const second = await open(systemDisk, folder);
  await writeBatch(second, puts([900]), true);
  expect(await soundIds(second)).toEqual([...ids(0, 7), ...ids(10, 901)]);
  await closeStore(second);
  expect((await systemDisk.list(folder)).filter((name) => name.endsWith('.values'))).toHaveLength(2);
});

it('keeps values apart that have adjacent offsets in different buffers', async () => {
  const store = await open(new MemoryDisk());
  const valueAt = (id: number): Buffer => Buffer.alloc(2000, `${id},`).subarray(1000 * id, 1000 * id + 1000);
  await store.writeBorrowed([0, 1].map((id) => ({ type: 'put', key: keyOf(id), value: valueAt(id) })));
  expect(await soundIds(store)).toEqual([0, 1]);
});

it('writes no file before it may, and then moves the long values there with a collection', async () => {
  const disk = new MemoryDisk();
  const store = await open(disk);
  store.mayUseFiles = () => false;
  await writeBatch(store, [...puts(ids(0, 10)), ...puts([10], 255)], true);
  await store.collector.collectAll();
  expect(valueFiles(disk.files)).toEqual({});
  store.mayUseFiles = () => true;
  await store.collector.collectAll();
  expect(valueFiles(disk.files)).toEqual({ '000001.values': 10_000 });
  expect(await soundIds(store)).toEqual(ids(0, 11));
});

it('counts files beyond 2^32', async () => {
  const disk = new MemoryDisk();
  await closeStore(await open(disk));
  await disk.allocate(`${FOLDER}/${2 ** 40}.values`, 0);
  const store = await open(disk);
  await writeBatch(store, puts([1]), true);
  await store.collector.collectAll();
  expect(valueFiles(disk.files)).toEqual({ [`${2 ** 40 + 1}.values`]: 1000 });
  expect(await soundIds(store)).toEqual([1]);
});

it('gives an empty value for a pointer whose file is lost or cut', async () => {
  const disk = new MemoryDisk();
  const first = await open(disk);
  await writeBatch(first, puts([1, 2]), true);
  await closeStore(first);
  await disk.write(`${FOLDER}/000001.values`, valueFor(1, 1500), { sync: true });
  const cut = await open(disk);
  expect((await readRange(cut)).map(({ value }) => value.length)).toEqual([1000, 0]);
  await closeStore(cut);
  await disk.remove(`${FOLDER}/000001.values`);
  expect((await open(disk)).getSync(keyOf(1))).toHaveLength(0);
});

describe('a collection', () => {
  async function halfDeleted(disk: Disk): Promise<ValueStore> {
    const store = await open(disk);
    await writeBatch(store, puts(ids(0, 600)), true);
    await writeBatch(store, deletions(ids(100, 400)), true);
    return store;
  }
  const KEPT = [...ids(0, 100), ...ids(400, 600)];

  it('leaves no unused byte', async () => {
    const disk = new MemoryDisk();
    const store = await halfDeleted(disk);
    await store.collector.collectAll();
    expect(valueFiles(disk.files)).toEqual({ '000002.values': 300_000 });
    expect(await soundIds(store)).toEqual(KEPT);
  });

  it('is due only if much is unused, and leaves the files that are mostly in use', async () => {
    const disk = new MemoryDisk();
    const store = await open(disk);
    // Eight to a file.
    for (const id of ids(0, 28)) await writeBatch(store, puts([2 * id, 2 * id + 1], MIB), true);
    await writeBatch(store, deletions([0, ...ids(9, 39)]), true);
    await store.collector.collectIfDue(25 * MIB);
    expect(disk.files.names(FOLDER)).toHaveLength(7);
    await writeBatch(store, deletions([40]), true);
    await store.collector.collectIfDue(24 * MIB);
    expect(disk.files.names(FOLDER).map((name) => Number.parseInt(name, 10))).toEqual([1, 6, 7, 8]);
    expect(await soundIds(store)).toEqual([...ids(1, 9), 39, ...ids(41, 56)]);
  });

  it('takes the sparsest files, and stops once the unused bytes are a third of those in use', async () => {
    const disk = new MemoryDisk();
    const store = await open(disk);
    for (const id of ids(0, 44)) await writeBatch(store, puts([2 * id, 2 * id + 1], MIB), true);
    // Of eight values each, the first five files keep five, and the next five keep four.
    const isDeleted = (id: number): boolean => id < 80 && id % 8 < (id < 40 ? 3 : 4);
    await writeBatch(store, deletions(ids(0, 88).filter(isDeleted)), true);
    await store.collector.collectIfDue(53 * MIB);
    const numbers = disk.files.names(FOLDER).map((name) => Number.parseInt(name, 10));
    expect(numbers.filter((number) => number <= 10)).toEqual([1, 2, 3, 4, 5]);
    expect(await soundIds(store)).toEqual(ids(0, 88).filter((id) => !isDeleted(id)));
  });

  it('keeps a file for the snapshots and cursors that were opened before', async () => {
    const disk = new MemoryDisk();
    const store = await open(disk);
    await writeBatch(store, puts(ids(0, 3)), true);
    const [snapshot, cursor] = [store.snapshot(), store.cursor({})];
    await writeBatch(store, deletions(ids(0, 3)), true);
    await store.collector.collectAll();
    expect((await readAll(snapshot.cursor({}))).map(({ value }) => value.length)).toEqual([1000, 1000, 1000]);
    snapshot.close();
    expect((await readAll(cursor)).map(({ value }) => value.length)).toEqual([1000, 1000, 1000]);
    cursor.close();
    await closeStore(store);
    expect(valueFiles(disk.files)).toEqual({});
  });

  it('keeps a file for a batch that is not written yet', async () => {
    const store = await open(new MemoryDisk());
    const batch = store.startBatch();
    batch.add(puts([1]));
    await store.collector.collectAll();
    await new Promise((done) => batch.write({ sync: true }, done));
    expect(await soundIds(store)).toEqual([1]);
  });

  it('brings back nothing that is deleted or replaced at any of its steps', async () => {
    for (let step = 0, isReached = true; isReached; step++) {
      let left = Number.POSITIVE_INFINITY;
      let changed: Promise<void> | null = null;
      const dispatch = (work: () => void): void =>
        queueMicrotask(() => {
          if (left-- === 0) changed = writeBatch(store, [...deletions([0]), ...puts([1], 2000)], true);
          work();
        });
      const store: ValueStore = await halfDeleted(new MemoryDisk({ dispatch }));
      left = step;
      await store.collector.collectAll();
      [isReached, left] = [changed !== null, Number.POSITIVE_INFINITY];
      await changed;
      if (isReached)
        expect([store.getSync(keyOf(0))?.length, store.getSync(keyOf(1))?.length]).toEqual([undefined, 2000]);
      else expect(step).toBeGreaterThan(10);
    }
  });

  it('loses nothing by a power cut at any step, also of a write beside it', async () => {
    const images: MemoryFiles[] = [];
    const files = new MemoryFiles();
    let isCut = false;
    const dispatch = (work: () => void): void =>
      queueMicrotask(() => {
        if (isCut) images.push(files.clone());
        work();
      });
    const store = await halfDeleted(new MemoryDisk({ files, dispatch }));
    isCut = true;
    await Promise.all([store.collector.collectAll(), writeBatch(store, puts([700, 701]), true)]);
    expect(images.length).toBeGreaterThan(10);
    for (const image of images) {
      image.crash();
      const restarted = await open(new MemoryDisk({ files: image }));
      await writeBatch(restarted, puts([702]), true);
      expect([
        [...KEPT, 702],
        [...KEPT, 700, 701, 702],
      ]).toContainEqual(await soundIds(restarted));
    }
  });

  it('ends with the error of a closed store, at whichever step that is closed', async () => {
    for (let step = 0, isReached = true; isReached; step++) {
      let left = Number.POSITIVE_INFINITY;
      const dispatch = (work: () => void): void =>
        queueMicrotask(() => {
          if (left-- === 0) void closeStore(store);
          work();
        });
      const disk = new MemoryDisk({ dispatch });
      await closeStore(await halfDeleted(disk));
      for (const number of [2, 3, 4]) await disk.allocate(`${FOLDER}/00000${number}.values`, 10);
      const store: ValueStore = await open(disk);
      left = step;
      await store.collector.collectAll().catch((error) => expect(error).toMatchObject({ code: 'closed' }));
      isReached = left < 0;
    }
  });

  it('whose pointers could not be written deletes no file, and no later batch is taken', async () => {
    const disk = new MemoryDisk();
    await closeStore(await halfDeleted(disk));
    const ordered = await disk.openStore(FOLDER);
    const store = new ValueStore(ordered, await ValueFiles.open(disk, FOLDER), PREFIX);
    store.mayUseFiles = () => true;
    const full = new Error('no space left');
    vi.spyOn(ordered, 'batch').mockImplementationOnce((_writes, _options, done) => done(full));
    await expect(store.collector.collectAll()).rejects.toBe(full);
    await expect(store.collector.collectAll()).rejects.toBe(full);
    await expect(writeBatch(store, puts([700]), true)).rejects.toBe(full);
    expect(disk.files.names(FOLDER)).toEqual(['000001.values', '000002.values']);
  });

  it('does not fill the disk with copies while a view keeps the old files', async () => {
    const disk = new MemoryDisk();
    const store = await open(disk);
    for (const id of ids(0, 16)) await writeBatch(store, puts([2 * id, 2 * id + 1], MIB), true);
    await writeBatch(store, deletions([0, 8, 16, 24]), true);
    disk.files.capacityBytes = disk.files.usedBytes + 26 * MIB;
    const snapshot = store.snapshot();
    await expect(store.collector.collectAll()).rejects.toMatchObject({ code: 'full' });
    expect(disk.files.freeBytes).toBeGreaterThan(18 * MIB);
    snapshot.close();
    await store.collector.collectAll();
    expect(disk.files.freeBytes).toBeGreaterThan(29 * MIB);
  });

  it('that has no room says how much it needs, and first deletes the files that need none', async () => {
    const disk = new MemoryDisk();
    const store = await open(disk);
    await writeBatch(store, puts([0, 1]), true);
    await store.collector.collectAll();
    disk.files.capacityBytes = disk.files.usedBytes + MIB;
    await writeBatch(store, deletions([0]), true);
    await expect(store.collector.collectAll()).rejects.toMatchObject({
      code: 'full',
      message: expect.stringMatching(/5 MiB are needed, and 1 MiB are free/),
    });
    await writeBatch(store, [...deletions([1]), ...puts([2])], true);
    await expect(store.collector.collectAll()).rejects.toMatchObject({ code: 'full' });
    expect(valueFiles(disk.files)).toEqual({ '000003.values': 1000 });
    expect(await soundIds(store)).toEqual([2]);
  });
});
