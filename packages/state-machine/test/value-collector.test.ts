/** A value file that is larger than the free space is collected too, and no byte is deleted while it may be needed. */
import type { StoreRecord } from '@understudy/store';
import { MemoryDisk, type MemoryFiles, readAll, readRange } from '@understudy/store/testing';
import { expect, it, vi } from 'vitest';
import { encodePointer } from '../src/store/pointer.js';
import { closeStore, writeBatch } from '../src/store/store-calls.js';
import { ValueFiles } from '../src/store/value-files.js';
import { ValueStore } from '../src/store/value-store.js';

const PREFIX = 0x10;
const FOLDER = '/state';
const FILE = `${FOLDER}/000001.values`;
/** Above the size up to which a collection gathers values, so that it moves them one by one. */
const VALUE_BYTES = 1_100_000;
/** The order in the file, which is not that of the keys. */
const IDS = [5, 0, 9, 2, 11, 7, 1, 10, 4, 8, 3, 6];
const LIVE = [0, 1, 3, 4, 5, 6, 7, 9, 11];
const FILE_BYTES = IDS.length * VALUE_BYTES;
const VALUES = IDS.map((_, id) => Buffer.alloc(VALUE_BYTES, id + 1));

const keyOf = (id: number): Uint8Array => Uint8Array.of(PREFIX, id);
const intactIds = (records: readonly StoreRecord[]) =>
  records.filter(({ key, value }) => VALUES[key[1] as number]?.equals(value)).map(({ key }) => key[1]);

async function open(disk: MemoryDisk) {
  const ordered = await disk.openStore(FOLDER);
  const files = await ValueFiles.open(disk, FOLDER);
  const store = new ValueStore(ordered, files, PREFIX);
  store.mayUseFiles = () => true;
  return { disk, ordered, files, store };
}

/** The free space allows moving half of the live values. */
async function nearlyFull(disk = new MemoryDisk()) {
  const ordered = await disk.openStore(FOLDER);
  await disk.write(FILE, Buffer.concat(IDS.map((id) => VALUES[id] as Buffer)), { sync: true });
  const pointerOf = (id: number) => encodePointer({ file: 1, at: IDS.indexOf(id) * VALUE_BYTES, length: VALUE_BYTES });
  await writeBatch(
    ordered,
    LIVE.map((id) => ({ type: 'put', key: keyOf(id), value: pointerOf(id) })),
    true,
  );
  await closeStore(ordered);
  disk.files.capacityBytes = disk.files.usedBytes + 9_200_000;
  return open(disk);
}

it('frees a file that does not fit into the free space, while reads overlap', async () => {
  const { disk, store } = await nearlyFull();
  let isDone = false;
  let cursor = store.cursor({});
  const collected = store.collector.collectAll().finally(() => {
    isDone = true;
  });
  while (!isDone) {
    await new Promise(setImmediate);
    const next = store.cursor({});
    expect(intactIds(await readAll(cursor))).toEqual(LIVE);
    cursor.close();
    cursor = next;
  }
  await collected;
  await closeStore(store);
  expect(await disk.sizeOf(FILE)).toBeNull();
  expect(disk.files.usedBytes).toBeLessThan(LIVE.length * VALUE_BYTES + 1000);
});

it('loses nothing in a power cut after any write, and finishes after the restart', { tags: ['slow'] }, async () => {
  let writes = 0;
  let isRecording = false;
  const images = new Map<string, MemoryFiles>();
  const dispatch = (work: () => void): void =>
    queueMicrotask(() => {
      work();
      const state = `${writes} ${disk.files.usedBytes}`;
      if (isRecording && !images.has(state)) images.set(state, disk.files.clone());
    });
  const disk: MemoryDisk = new MemoryDisk({ dispatch });
  const { store, ordered } = await nearlyFull(disk);
  const batch = ordered.batch.bind(ordered);
  ordered.batch = (changes, options, done) =>
    batch(changes, options, (error) => {
      writes++;
      done(error);
    });
  isRecording = true;
  await store.collector.collectAll();
  // Each move writes the value, and then its pointer.
  expect(images.size).toBeGreaterThan(2 * LIVE.length);
  for (const image of images.values()) {
    image.crash();
    const restarted = await open(new MemoryDisk({ files: image }));
    await restarted.store.collector.collectAll();
    expect(intactIds(await readRange(restarted.store))).toEqual(LIVE);
    expect(restarted.files.bytes).toBe(LIVE.length * VALUE_BYTES);
  }
});

it.each([0, 2, 5, 8])('keeps every value if the read after %i moves fails', async (moves) => {
  const { files, store } = await nearlyFull();
  const read = files.read.bind(files);
  let reads = 0;
  files.read = (place) => (reads++ === moves ? Promise.reject(new Error('unreadable')) : read(place));
  await expect(store.collector.collectAll()).rejects.toThrow('unreadable');
  expect(intactIds(await readRange(store))).toEqual(LIVE);
});

it.each([
  ['deletes', LIVE],
  ['truncates', [6]],
])('%s no file for a deletion that is visible but never becomes durable', async (_, deleted) => {
  const { disk, ordered, store } = await nearlyFull();
  const [batch, cursor] = [ordered.batch.bind(ordered), ordered.cursor.bind(ordered)];
  const failure = new Error('the sync failed');
  vi.spyOn(ordered, 'batch').mockImplementationOnce((writes, _options, done) =>
    batch(writes, { sync: false }, () => setImmediate(done, failure)),
  );
  vi.spyOn(ordered, 'cursor').mockImplementationOnce((range) => {
    store.batch(
      deleted.map((id) => ({ type: 'del', key: keyOf(id) })),
      { sync: true },
      () => undefined,
    );
    return cursor(range);
  });
  await expect(store.collector.collectAll()).rejects.toBe(failure);
  expect(await disk.sizeOf(FILE)).toBe(FILE_BYTES);
});

it('truncates a file when the older views are closed, and ignores newer ones', async () => {
  const { disk, files } = await nearlyFull();
  files.seal();
  const releaseOlder = files.hold();
  await files.retireFrom(1, 100);
  files.hold();
  expect(await disk.sizeOf(FILE)).toBe(FILE_BYTES);
  releaseOlder();
  await files.close();
  expect(await disk.sizeOf(FILE)).toBe(100);
});

it('refuses to retire a file that may get more pointers', async () => {
  const { files } = await nearlyFull();
  await expect(files.retireFrom(1, 0)).rejects.toThrow('not sealed');
  const { file } = files.append(Uint8Array.of(1), []);
  files.seal();
  await expect(files.retireFrom(file, 0)).rejects.toThrow('not sealed');
});
