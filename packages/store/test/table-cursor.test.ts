import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, readlink, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type LevelStoreOptions, openLevelStore, type Store, type StoreRecord, type StoreWrite } from '../src/index.js';
import { TableCursor } from '../src/level-files/table-cursor.js';
import { completed, readAll, writeBatch } from '../src/testing/index.js';
import * as volume from '../src/volume.js';
import { temporaryDirectory } from './temporary-directory.js';

const SMALL_BUFFERS = { writeBufferBytes: 64 * 1024, readAheadBytes: 1024 };

/** Keys of several lengths, some of which are prefixes of others. */
const keyOf = (n: number): Buffer => Buffer.from([n >> 8, n & 0xfc, ...new Uint8Array((n & 3) * 20)]);
const noise = (seed: string, outputLength: number): Buffer =>
  createHash('shake128', { outputLength }).update(seed).digest();
const plain = (records: readonly StoreRecord[]): string[] =>
  records.map(({ key, value }) => `${Buffer.from(key).toString('hex')} ${Buffer.from(value).toString('base64')}`);

function puts(count: number, seed: string): StoreWrite[] {
  return Array.from({ length: count }, (_, n) => ({ type: 'put', key: keyOf(n), value: noise(`${seed}${n}`, 100) }));
}

async function opened(options: LevelStoreOptions = {}) {
  const directory = await temporaryDirectory();
  const store = await openLevelStore(directory, options);
  onTestFinished(() => completed((done) => store.close(done)));
  const tables = async () =>
    (await readdir(directory)).filter((name) => name.endsWith('.ldb')).map((name) => join(directory, name));
  return { directory, store, tables };
}

/** Counts the reads of tables, since a snapshot may also use LevelDB's iterator. */
function spyOnTableReads() {
  const spy = vi.spyOn(TableCursor.prototype, 'next');
  onTestFinished(() => spy.mockRestore());
  return spy;
}

const compact = (store: Store): Promise<void> => completed((done) => store.reclaim({}, done));

const keyNumber = fc.integer({ min: 0, max: 1500 });
const span = { from: keyNumber, count: fc.integer({ min: 1, max: 400 }), stride: fc.integer({ min: 1, max: 5 }) };
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant('put'),
      ...span,
      randomBytes: fc.constantFrom(0, 10, 200),
      equalBytes: fc.constantFrom(0, 300, 5000),
    }),
  },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('del'), ...span }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('compact'), from: keyNumber }) },
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constant('view'),
      range: fc.record({ gte: keyNumber.map(keyOf), lt: keyNumber.map(keyOf) }, { requiredKeys: [] }),
    }),
  },
);

test('a snapshot reads from the tables what the iterator reads, through overwrites, deletions and compactions', async () => {
  const tableReads = spyOnTableReads();
  const steps = fc.array(step, { maxLength: 20, size: 'max' });
  const property = fc.asyncProperty(
    steps,
    fc.boolean(),
    fc.integer({ min: 1, max: 300 }),
    async (all, compression, stepRecords) => {
      const { store } = await opened({ ...SMALL_BUFFERS, compression });
      const views = [];
      for (const [round, each] of [...all, { type: 'view', range: {} } as const].entries()) {
        if (each.type === 'view') {
          views.push({ range: each.range, iterator: store.cursor(each.range), snapshot: store.snapshot() });
        } else if (each.type === 'compact') {
          await completed((done) => store.reclaim({ gte: keyOf(each.from) }, done));
        } else {
          const writes = Array.from({ length: each.count }, (_, index): StoreWrite => {
            const key = keyOf(each.from + index * each.stride);
            if (each.type === 'del') return { type: 'del', key };
            const parts = [noise(`${round}/${index}`, each.randomBytes), Buffer.alloc(each.equalBytes, round)];
            return { type: 'put', key, value: Buffer.concat(parts) };
          });
          await writeBatch(store, writes);
        }
      }
      // The views are read last, so that each has to outlast the later steps.
      for (const { range, iterator, snapshot } of views) {
        tableReads.mockClear();
        expect(plain(await readAll(snapshot.cursor(range), stepRecords))).toEqual(plain(await readAll(iterator)));
        expect(tableReads).toHaveBeenCalled();
        snapshot.close();
      }
      await completed((done) => store.close(done));
    },
  );
  await fc.assert(property, { numRuns: 20 });
});

test('a snapshot has the batches that were submitted before it, and no later one', async () => {
  const { store } = await opened();
  const writing = [writeBatch(store, puts(10, 'first')), writeBatch(store, puts(20, 'second'))];
  const snapshot = store.snapshot();
  await Promise.all([...writing, writeBatch(store, puts(30, 'third'))]);
  const expected = plain(puts(20, 'second') as StoreRecord[]);
  expect(plain(await readAll(snapshot.cursor({})))).toEqual(expected);
  expect(plain(await readAll(snapshot.cursor({ reverse: true })))).toEqual(expected.toReversed());
});

test('a flipped bit anywhere in a table fails the read or changes no record', async () => {
  const { store, tables } = await opened(SMALL_BUFFERS);
  await writeBatch(store, puts(100, 'a'));
  const snapshot = store.snapshot();
  const expected = plain(await readAll(snapshot.cursor({})));
  const [path] = (await tables()) as [string];
  const table = await readFile(path);
  let failures = 0;
  // Every byte of the index and the footer, and a sample of the others.
  for (let at = 0; at < table.length; at += at < table.length - 200 ? 97 : 1) {
    await writeFile(path, table.with(at, (table[at] as number) ^ (1 << (at % 8))), { flag: 'r+' });
    await readAll(snapshot.cursor({})).then(
      (records) => expect(plain(records)).toEqual(expected),
      (error) => {
        expect(error).toMatchObject({ code: 'corrupted' });
        failures += 1;
      },
    );
  }
  expect(failures).toBeGreaterThan(table.length / 97);
});

test.each<[string, (path: string) => Promise<void>]>([
  ['missing', (path) => rm(path)],
  ['truncated', (path) => truncate(path, 5000)],
  ['partly zeroed', (path) => writeFile(path, new Uint8Array(512), { flag: 'r+' })],
])('a table that is %s fails every further read of the cursor', async (_name, damage) => {
  const { store, tables } = await opened(SMALL_BUFFERS);
  await writeBatch(store, puts(100, 'a'));
  const snapshot = store.snapshot();
  await readAll(snapshot.cursor({}));
  await damage((await tables())[0] as string);
  const cursor = snapshot.cursor({});
  for (const _attempt of [1, 2]) await expect(readAll(cursor)).rejects.toMatchObject({ code: 'corrupted' });
});

test('a closed snapshot releases its tables, and its cursors fail as closed instead of corrupted', async () => {
  const { store, tables } = await opened();
  await writeBatch(store, puts(100, 'a'));
  const snapshot = store.snapshot();
  const cursor = snapshot.cursor({});
  await writeBatch(store, []);
  const [pinned] = await tables();
  await writeBatch(store, puts(100, 'b'));
  await compact(store);
  expect(await tables()).toContain(pinned);
  snapshot.close();
  await compact(store);
  expect(await tables()).not.toContain(pinned);
  await expect(readAll(cursor)).rejects.toMatchObject({ code: 'closed' });
});

test('a cursor of a snapshot fails as closed after the store has closed', async () => {
  const { store } = await opened();
  await writeBatch(store, puts(100, 'a'));
  const cursor = store.snapshot().cursor({});
  await completed((done) => store.close(done));
  await expect(readAll(cursor)).rejects.toMatchObject({ code: 'closed' });
});

test.runIf(process.platform === 'linux')('cursors that stall hold no descriptor', async () => {
  const { store, directory } = await opened(SMALL_BUFFERS);
  await writeBatch(store, puts(500, 'a'));
  const snapshot = store.snapshot();
  await readAll(snapshot.cursor({}));
  const openFiles = async (): Promise<string[]> => {
    const links = (await readdir('/proc/self/fd')).map((name) => readlink(`/proc/self/fd/${name}`).catch(() => ''));
    return (await Promise.all(links)).filter((path) => path.startsWith(directory));
  };
  const before = await openFiles();
  for (let n = 0; n < 5; n++) await completed((done) => snapshot.cursor({}).next(1, done));
  expect(await openFiles()).toHaveLength(before.length);
});

test('on a full disk, a snapshot writes no table and has all records', async () => {
  const { store, tables } = await opened();
  await writeBatch(store, puts(100, 'a'));
  const freeBytes = vi.spyOn(volume, 'freeBytes').mockResolvedValue(0);
  onTestFinished(() => freeBytes.mockRestore());
  expect(await readAll(store.snapshot().cursor({}))).toHaveLength(100);
  expect(await tables()).toEqual([]);
});

test('a snapshot has all records if LevelDB fails to turn its log into a table', async () => {
  const { store, directory } = await opened();
  await writeBatch(store, puts(100, 'a'));
  // A folder in the place of the next table makes LevelDB fail to create that file.
  for (let n = 4; n < 10; n++) await mkdir(join(directory, `00000${n}.ldb`));
  expect(await readAll(store.snapshot().cursor({}))).toHaveLength(100);
});
