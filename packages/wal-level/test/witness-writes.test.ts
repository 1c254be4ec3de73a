/** The witnesses of a log, and the steps of a move, are durable before anything relies on them. */
import { basename, join } from 'node:path';
import { type Disk, type OpenFile, type Store, systemDisk } from '@understudy/store';
import { completed, MemoryStore } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { systemScheduler } from '../src/contracts/high-water-device.js';
import { clearDurably, type LogStore, visitRange } from '../src/contracts/log-store.js';
import { databaseWitnesses } from '../src/database/database-witnesses.js';
import { openHighWaterFile } from '../src/directory/high-water-file.js';
import { readSystemBootId } from '../src/directory/system-boot-id.js';
import { WalLevel } from '../src/index.js';
import { newHighWaterFile } from '../src/records/high-water.js';
import { STATE_KEY } from '../src/records/keys.js';
import { appendOf, MEMBER } from './memory-log.js';
import { append, close, openLog, temporaryDirectory } from './wal-directory.js';

const FAILURE = new Error('the disk has gone');
const BYTES = Uint8Array.of(1, 2, 3);

/** Notes each batch of the store, with what it does to the state record. */
function watched(store: Store, notes: string[]): Store {
  const batch = store.batch.bind(store);
  const noting: Store['batch'] = (writes, options, done) => {
    const state = writes.find(({ key }) => Buffer.compare(key, STATE_KEY) === 0);
    notes.push(`${options.sync ? 'synced' : 'unsynced'} ${state === undefined ? 'batch' : `${state.type} of state`}`);
    batch(writes, options, done);
  };
  return Object.assign(store, { batch: noting });
}

test('of the metadata files, only opened-by is written without a sync', async () => {
  const synced: Record<string, boolean> = {};
  const write: Disk['write'] = (path, bytes, options) => {
    synced[basename(path)] = options.sync;
    return systemDisk.write(path, bytes, options);
  };
  const directory = await temporaryDirectory();
  const log = await WalLevel.open({ directory, disk: { ...systemDisk, write } }, { identity: MEMBER });
  await log.raiseFormat();
  await close(log);
  expect(synced).toEqual({
    'opened-by': false,
    'high-water.0': true,
    'high-water.1': true,
    identity: true,
    'format-3': true,
  });
});

test.each([
  ['level', 'segments', ['synced del of state', 'synced batch']],
  ['segments', 'level', ['synced batch', 'synced put of state']],
] as const)('a conversion from %s to %s ends with synced batches in LevelDB', async (from, engine, last) => {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { engine: from });
  await append(log, appendOf(1, 3));
  await close(log);
  const notes: string[] = [];
  const openStore: Disk['openStore'] = async (path, options) =>
    watched(await systemDisk.openStore(path, options), notes);
  await close(await WalLevel.open({ directory, disk: { ...systemDisk, openStore } }, { engine, convert: true }));
  expect(notes.slice(-2)).toEqual(last);
});

describe('the high-water files', () => {
  async function openWith(change: Partial<Disk>, create = true) {
    const path = join(await temporaryDirectory(), 'high-water');
    const deps = { scheduler: systemScheduler, disk: { ...systemDisk, ...change } };
    return openHighWaterFile(deps, { path, lagMs: 10_000, create });
  }

  const failing = (change: Partial<OpenFile>): Partial<Disk> => ({
    open: async () => ({ write: () => {}, sync: (done) => done(null), close: (done) => done(null), ...change }),
  });
  const fail = (): never => {
    throw FAILURE;
  };

  test.each([
    ['opened', { open: () => Promise.reject(FAILURE) }],
    ['written', failing({ write: fail })],
  ])('fail a write if they cannot be %s', async (_, change) => {
    const file = await openWith(change);
    await expect(completed((done) => file.write(0, BYTES, false, done))).rejects.toBe(FAILURE);
  });

  test.each([
    ['synced', failing({ sync: (done) => done(FAILURE) })],
    ['closed', failing({ close: (done) => done(FAILURE) })],
  ])('call back once from close, with the error, if they cannot be %s', async (_, change) => {
    const file = await openWith(change);
    for (const slot of [0, 1] as const) await completed((done) => file.write(slot, BYTES, false, done));
    const outcomes: (Error | null)[] = [];
    file.close((error) => outcomes.push(error));
    expect(outcomes).toEqual([FAILURE]);
  });

  test.each([
    ['blanked if they are whole', true, []],
    ['made without a sync if they are lost', false, [{ sync: true }]],
  ])('are not %s', async (_, create, expected) => {
    const writes: unknown[] = [];
    const write: Disk['write'] = (path, bytes, options) => {
      writes.push(options);
      return systemDisk.write(path, bytes, options);
    };
    const file = await openWith({ write }, create);
    writes.length = 0;
    await completed((done) => file.write(1, BYTES, true, done));
    await completed((done) => file.close(done));
    expect(writes).toEqual(expected);
  });
});

describe('in a database', () => {
  const highWaterOf = (store: Store, create: boolean) => databaseWitnesses(store).openHighWater({ lagMs: 1, create });

  test('the second copy of the identity is synced, and found again', async () => {
    const notes: string[] = [];
    const store = watched(new MemoryStore(), notes);
    const value = { ...MEMBER, directoryId: 'ab'.repeat(16), bootCount: 3, formerClusterId: 0 };
    expect(databaseWitnesses(store).identity).toBeNull();
    await databaseWitnesses(store).writeIdentity(value);
    expect([databaseWitnesses(store).identity, notes]).toEqual([{ ok: true, value }, ['synced batch']]);
  });

  test('the high-water record is made only for a new log, and never over an old one', async () => {
    const store = new MemoryStore();
    expect((await highWaterOf(store, false)).initial).toBeNull();
    const made = await highWaterOf(store, true);
    expect(made.initial).toEqual(newHighWaterFile());
    await completed((done) => made.write(0, BYTES, true, done));
    expect((await highWaterOf(store, true)).initial?.subarray(0, 3)).toEqual(BYTES);
  });
});

describe('iterating over records', () => {
  async function storeOfOne(): Promise<Store> {
    const store = new MemoryStore();
    await completed((done) => store.batch([{ type: 'put', key: BYTES, value: BYTES }], { sync: true }, done));
    return store;
  }

  test('stops with the error of the visitor', async () => {
    const store = await storeOfOne();
    await expect(completed((done) => visitRange(store, {}, (_, next) => next(FAILURE), done))).rejects.toBe(FAILURE);
  });

  test('is skipped by clearDurably if the next batch makes a clear durable', async () => {
    const notes: string[] = [];
    const store: LogStore = Object.assign(watched(await storeOfOne(), notes), { clearsWithNextBatch: true });
    await completed((done) => clearDurably(store, {}, done));
    expect([store.getSync(BYTES), notes]).toEqual([undefined, []]);
  });
});

test.each([
  ['0A1B2C3D-0000-4000-8000-123456789abc\n', '0a1b2c3d000040008000123456789abc'],
  ['a'.repeat(33), '0'.repeat(32)],
  ['z'.repeat(32), '0'.repeat(32)],
  [null, '0'.repeat(32)],
])('the boot id %j of the system is read as %s', async (text, id) => {
  const read: Disk['read'] = async (path) => {
    if (text === null || path !== '/proc/sys/kernel/random/boot_id') throw FAILURE;
    return Buffer.from(text);
  };
  expect(await readSystemBootId({ ...systemDisk, read })).toBe(id);
});
