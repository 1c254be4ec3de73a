/** The key index of a large state is saved beside it, and what a start has not read is checked afterwards. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { PutRequest } from '@understudy/protocol';
import { type Disk, openLevelStore, systemDisk } from '@understudy/store';
import { completed, writeBatch } from '@understudy/store/testing';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { encodeCommand } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';
import { IndexFolder } from '../src/database/index-folder.js';
import { StateDirectory } from '../src/database/state-directory.js';
import { ReplicatedState } from '../src/replicated-state.js';

const KEYS = 50;

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'saved-index-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function open(onDamage?: (damage: string) => void): Promise<ReplicatedState> {
  const deps = { directory: await StateDirectory.open(root), mvccOptions: {}, indexedRecords: KEYS };
  return ReplicatedState.open(onDamage === undefined ? deps : { ...deps, onDamage });
}

function put(state: ReplicatedState, index: number, more: Partial<PutRequest> = {}): void {
  const request = PutRequest.create({ key: Buffer.from(`k${index}`), value: Buffer.from('v'), ...more });
  const data = encodeCommand(commands.put.kind, PutRequest.encode(request));
  state.apply({ index, term: 1, data, local: undefined });
  state.appliedTo(index, 1);
}

/** Flushes the keys, and waits until their index is saved. Returns the directory of the database. */
async function stateWithIndex(): Promise<string> {
  const state = await open();
  for (let index = 1; index <= KEYS; index++) put(state, index);
  await completed((done) => state.flush((error) => done(error)));
  const current = join(root, await readFile(join(root, 'CURRENT'), 'utf8'));
  await expect.poll(() => savedBytes(current), { timeout: 10_000 }).toBeGreaterThan(KEYS);
  await state.close();
  return current;
}

async function savedBytes(database: string): Promise<number> {
  return (await readFile(`${database}.index/0`).catch(() => '')).length;
}

/** Changes the last byte of a record, which is valid for LevelDB. */
async function damageRecord(database: string): Promise<void> {
  const store = await openLevelStore(database);
  const key = Buffer.from('1003000000000000000500000000', 'hex');
  const value = Buffer.from(store.getSync(key) as Uint8Array);
  value[value.length - 1] = 0;
  await writeBatch(store, [{ type: 'put', key, value }], true);
  await completed((done) => store.close(done));
}

it('a start does not read the records that the saved index has', async () => {
  await stateWithIndex();
  const state = await open();
  expect(state.mvcc.unread?.records).toBe(KEYS);
  expect(state.mvcc.stats().keys).toBe(KEYS);
  await state.close();
});

it("a save of the index turns LevelDB's log into a table", async () => {
  expect(await readdir(await stateWithIndex())).toContainEqual(expect.stringMatching(/\.ldb$/));
});

it('a state at rest saves its index again, although few records are newer', async () => {
  const database = await stateWithIndex();
  const before = await savedBytes(database);
  const state = await open();
  // It resolves after the check of the start, which could save the index too.
  (await state.openExport()).close();
  for (let index = KEYS + 1; index <= KEYS + 5; index++) put(state, index);
  await completed((done) => state.flush((error) => done(error)));
  await expect.poll(() => savedBytes(database), { timeout: 10_000 }).toBeGreaterThan(before);
  await state.close();
});

/** Replaces the first key, and compacts its former version away. */
async function replaceAndCompact(state: ReplicatedState): Promise<void> {
  put(state, state.applied.index + 1, { key: Buffer.from('k1') });
  state.mvcc.compact(state.mvcc.revision);
  while (state.mvcc.step());
  await completed((done) => state.flush((error) => done(error)));
}

it('a compaction leaves the index as it is, and the next starts use it', async () => {
  const database = await stateWithIndex();
  const before = await readFile(`${database}.index/0`);
  for (const start of [1, 2, 3]) {
    const state = await open();
    expect(state.mvcc.unread?.records).toBe(start === 1 ? KEYS : KEYS - 1);
    await replaceAndCompact(state);
    await state.close();
  }
  expect(await readFile(`${database}.index/0`)).toEqual(before);
  expect((await readdir(`${database}.index`)).sort()).toEqual(['0', 'dropped.0', 'dropped.1', 'dropped.2']);
});

it('the index is saved again if a list of deleted versions could not be written', async () => {
  const database = await stateWithIndex();
  const before = await readFile(`${database}.index/0`);
  const full: Disk = {
    ...systemDisk,
    write: (path, ...rest) =>
      path.includes('dropped') ? Promise.reject(new Error('full')) : systemDisk.write(path, ...rest),
  };
  const directory = await StateDirectory.open(root, full);
  const state = await ReplicatedState.open({ directory, mvccOptions: {}, indexedRecords: KEYS });
  (await state.openExport()).close();
  await replaceAndCompact(state);
  await expect
    .poll(async () => {
      await completed((done) => state.flush((error) => done(error)));
      return readFile(`${database}.index/0`).catch(() => before);
    })
    .not.toEqual(before);
  await state.close();
  const again = await open();
  expect(again.mvcc.unread?.records).toBe(KEYS);
  await again.close();
});

it('a compaction on a nearly full disk deletes the index, and a new one is tried only once', async () => {
  const database = await stateWithIndex();
  let saves = 0;
  const nearlyFull: Disk = {
    ...systemDisk,
    freeBytes: async (folder) => {
      if (folder.endsWith('.next')) saves += 1;
      return 16 * 1024 * 1024;
    },
  };
  const directory = await StateDirectory.open(root, nearlyFull);
  const state = await ReplicatedState.open({ directory, mvccOptions: {}, indexedRecords: KEYS });
  (await state.openExport()).close();
  for (let round = 0; round < 20; round++) await replaceAndCompact(state);
  await state.close();
  expect(existsSync(`${database}.index`)).toBe(false);
  expect(saves).toBe(1);
});

it('a state that has become small gets a small index', async () => {
  const database = await stateWithIndex();
  const before = await savedBytes(database);
  const state = await open();
  (await state.openExport()).close();
  state.mvcc.deleteRange({ key: Buffer.from('k2'), rangeEnd: Buffer.from('l'), prevKv: false });
  await replaceAndCompact(state);
  await expect.poll(async () => (await savedBytes(database)) || before, { timeout: 10_000 }).toBeLessThan(before / 2);
  await state.close();
});

it('a start without the option reads all records', async () => {
  await stateWithIndex();
  const state = await ReplicatedState.open({ directory: await StateDirectory.open(root), mvccOptions: {} });
  expect(state.mvcc.unread).toBeNull();
  await state.close();
});

it('damage in such a record is reported soon after, and the next start finds it', async () => {
  await damageRecord(await stateWithIndex());
  const state = await open();
  const found = await new Promise<string>((resolve) => state.on('damage', resolve));
  expect(found).toMatch(/^record 1003000000000000000500000000: its \d+ bytes do not match their checksum$/);
  await state.close();
  const damages: string[] = [];
  const again = await open((damage) => damages.push(damage));
  expect(damages).toEqual([expect.stringContaining('do not match their checksum')]);
  expect(again.durable.index).toBe(0);
  await again.close();
});

it('after damage was found, no index is saved, also if many records are newer than the last one', async () => {
  const database = await stateWithIndex();
  const more = await open();
  for (let index = KEYS + 1; index <= KEYS + 10; index++) put(more, index);
  await completed((done) => more.flush((error) => done(error)));
  await more.close();
  await damageRecord(database);
  const state = await open();
  await new Promise<string>((resolve) => state.on('damage', resolve));
  await completed((done) => state.flush((error) => done(error)));
  // As long as a save takes.
  await setTimeout(300);
  await state.close();
  const damages: string[] = [];
  const again = await open((damage) => damages.push(damage));
  await again.close();
  expect(damages).toHaveLength(1);
});

it('a damaged record that an entry reads at once is found by the next start', async () => {
  const database = await stateWithIndex();
  await damageRecord(database);
  const state = await open();
  // The error ends a server: its next start applies the same entry.
  expect(() => put(state, KEYS + 1, { key: Buffer.from('k4'), value: Buffer.alloc(0), ignoreValue: true })).toThrow(
    'is not what was written',
  );
  expect(readFileSync(`${database}.index/0`).readBigUInt64LE(0)).toBe(0n);
  const damages: string[] = [];
  await state.close();
  const again = await open((damage) => damages.push(damage));
  await again.close();
  expect(damages).toHaveLength(1);
});

it('damage that the check has not come to yet is in no snapshot file', async () => {
  await damageRecord(await stateWithIndex());
  const state = await open();
  await expect(state.openExport()).rejects.toThrow('the state on disk is damaged');
  // For a listener that comes later.
  expect(state.damage).toContain('do not match their checksum');
  await state.close();
});

it('a snapshot file waits for the check, which then passes', async () => {
  await stateWithIndex();
  const state = await open();
  const exported = await state.openExport();
  expect(state.mvcc.unread?.isPassed).toBe(true);
  exported.close();
  await state.close();
});

it('a save that is interrupted leaves the earlier index', async () => {
  const database = await stateWithIndex();
  const state = await open();
  const before = await readFile(`${database}.index/0`);
  const folder = new IndexFolder(systemDisk, database);
  const walk = state.mvcc.saveIndex();
  const twoPieces = {
    saveIndex: () => ({ prepare: () => true, next: () => walk.next(KEYS / 2), close: () => walk.close() }),
  } as never;
  await expect(folder.save(twoPieces, () => Promise.reject(new Error('killed')))).rejects.toThrow('killed');
  expect(await readFile(`${database}.index/0`)).toEqual(before);
  expect((await readdir(root)).filter((name) => name.endsWith('.next'))).toEqual([]);
  await state.close();
});

it('a state closes soon, however slow the disk was before', async () => {
  let written = 0;
  const slow: Disk = {
    ...systemDisk,
    write: async (path, content, options) => {
      if (path.includes('.index') && written === 0) await setTimeout(500);
      await systemDisk.write(path, content, options);
      if (path.includes('.index')) written += 1;
    },
  };
  const directory = await StateDirectory.open(root, slow);
  const state = await ReplicatedState.open({ directory, mvccOptions: {}, indexedRecords: KEYS });
  for (let index = 1; index <= 9000; index++) put(state, index);
  await completed((done) => state.flush((error) => done(error)));
  await expect.poll(() => written, { interval: 1 }).toBe(1);
  const beganMs = performance.now();
  await state.close();
  expect(performance.now() - beganMs).toBeLessThan(1500);
});

it('a defragmentation waits for a compaction that begins while the index is saved', async () => {
  const state = await open();
  const keys = 10_000;
  for (let index = 1; index <= 2 * keys; index++) put(state, index, { key: Buffer.from(`k${index % keys}`) });
  await completed((done) => state.flush((error) => done(error)));
  await expect.poll(() => state.mvcc.stats().readers, { interval: 1 }).toBe(1);
  state.mvcc.compact(state.mvcc.revision);
  await state.defragment();
  const { records, compacting } = state.mvcc.stats();
  expect({ records, compacting }).toEqual({ records: keys, compacting: false });
  await state.close();
});

it('an index is deleted with its database', async () => {
  const database = await stateWithIndex();
  await writeFile(join(root, 'CURRENT'), 'state-0123456789ab');
  const directory = await StateDirectory.open(root);
  await directory.startOver();
  await directory.discardDamaged();
  expect((await readdir(root)).filter((name) => database.endsWith(name) || name.endsWith('.index'))).toEqual([]);
});

it('after saveIndex, the next start reads no record and replays no log', async () => {
  const database = await stateWithIndex();
  const state = await open();
  // It resolves after the check of the start, which could save the index too.
  (await state.openExport()).close();
  put(state, KEYS + 1);
  await state.saveIndex();
  await state.close();
  const logs = (await readdir(database)).filter((name) => name.endsWith('.log'));
  expect(logs.map((name) => readFileSync(join(database, name)).length)).toEqual([0]);
  const again = await open();
  expect(again.mvcc.unread?.records).toBe(KEYS + 1);
  await again.close();
});
