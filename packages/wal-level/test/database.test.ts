/** A log in a database that the caller has opened. `wal-level.test.ts` runs the common contract on it. */
import { join } from 'node:path';
import { Level } from 'level';
import { expect, onTestFinished, test } from 'vitest';
import { WalLevel } from '../src/index.js';
import { entryKey } from '../src/records/keys.js';
import { appendOf, hardStateOf, MEMBER, writeOf } from './memory-log.js';
import { append, close, compact, temporaryDirectory } from './wal-directory.js';

const BYTES = { keyEncoding: 'view', valueEncoding: 'view' } as const;
const NEW = { identity: MEMBER };

async function database(): Promise<Level<string, unknown>> {
  const db = new Level<string, unknown>(await temporaryDirectory(), { valueEncoding: 'json' });
  onTestFinished(() => db.close());
  return db;
}

test('two logs share a database with records of its owner, and leave it open', async () => {
  const db = await database();
  await db.put('owner', { is: 'here' });
  const one = await WalLevel.open({ db: db.sublevel('one') }, NEW);
  const two = await WalLevel.open({ db: db.sublevel('two') }, NEW);
  await Promise.all([append(one, appendOf(1, 50)), append(two, appendOf(1, 7))]);
  await compact(one, 40);
  await Promise.all([close(one), close(two)]);
  expect(await db.get('owner')).toEqual({ is: 'here' });
  const again = await WalLevel.open({ db: db.sublevel('two') });
  expect([again.engine, again.bootCount, again.firstIndex(), again.lastIndex()]).toEqual(['level', 2, 1, 7]);
});

test('a write reaches the database beneath a sublevel with sync, before it is acknowledged', async () => {
  const db = await database();
  const log = await WalLevel.open({ db: db.sublevel('raft') }, NEW);
  const synced: unknown[] = [];
  const batch = db.batch.bind(db) as (writes: unknown[], options: object) => Promise<void>;
  const counted = async (writes: unknown[], options: { sync: boolean }): Promise<void> => {
    await batch(writes, options);
    if (options.sync) synced.push(writes.length);
  };
  Object.assign(db, { batch: counted });
  await append(log, appendOf(1, 3));
  // The entries and the state.
  expect(synced).toEqual([4]);
  await append(log, writeOf({ hardState: hardStateOf(2, 5, 0) }));
  // The state, and the high-water record with the vote.
  expect(synced).toEqual([4, 1, 1]);
});

test('a sublevel is locked while its log is open, even against another handle to the same sublevel', async () => {
  const db = await database();
  await expect(WalLevel.open({ db: db.sublevel('raft') })).rejects.toMatchObject({ code: 'identity-required' });
  const log = await WalLevel.open({ db: db.sublevel('raft') }, NEW);
  await expect(WalLevel.open({ db: db.sublevel('raft') })).rejects.toMatchObject({
    code: 'locked',
    message: expect.stringContaining('the sublevel !raft! is in use'),
  });
  await close(log);
  expect((await WalLevel.open({ db: db.sublevel('raft') })).bootCount).toBe(2);
});

test('a lost entry is damage, from which the log recovers with its vote', async () => {
  const db = await database();
  const log = await WalLevel.open({ db }, NEW);
  await append(log, { ...appendOf(1, 20), hardState: hardStateOf(1, 5, 0) });
  await close(log);
  await db.del(entryKey(9), BYTES);
  await expect(WalLevel.open({ db })).rejects.toMatchObject({ code: 'damaged', damage: { what: 'missing', index: 9 } });
  const found = await WalLevel.open({ db }, { recover: true });
  expect(found.lastIndex()).toBe(8);
  expect(found.recovering).toMatchObject({ highWaterIndex: 20, voteProven: true });
});

test('with a directory, an older copy of the database is noticed', async () => {
  const deps = { db: await database(), directory: join(await temporaryDirectory(), 'witnesses') };
  const log = await WalLevel.open(deps, NEW);
  await append(log, appendOf(1, 5));
  const older = await deps.db.iterator<Uint8Array, Uint8Array>(BYTES).all();
  await append(log, appendOf(6, 5));
  await close(log);
  await deps.db.clear();
  for (const [key, value] of older) await deps.db.put(key, value, BYTES);
  await expect(WalLevel.open(deps)).rejects.toMatchObject({ code: 'damaged', damage: { what: 'lost-tail', index: 6 } });
});

test('a database that its owner has closed fails the log, and is refused', async () => {
  const db = await database();
  const log = await WalLevel.open({ db }, NEW);
  await db.close();
  await expect(append(log, appendOf(1, 1))).rejects.toMatchObject({ name: 'WalError', code: 'failed' });
  await expect(WalLevel.open({ db })).rejects.toMatchObject({ name: 'WalError', code: 'closed' });
});

test('arguments that are incompatible with db are refused, and nothing is written', async () => {
  const db = await database();
  const refused = (message: string) => ({ code: 'invalid-argument', message: expect.stringContaining(message) });
  for (const options of [{ engine: 'segments' }, { convert: true }] as const) {
    await expect(WalLevel.open({ db }, { ...NEW, ...options })).rejects.toMatchObject(refused('the engine "level"'));
  }
  await expect(WalLevel.open({ db, store: {} } as never, NEW)).rejects.toMatchObject(refused('db and store'));
  for (const other of [null, 'a path', { supports: { getSync: false } }]) {
    await expect(WalLevel.open({ db: other as never }, NEW)).rejects.toMatchObject(refused('supports getSync'));
  }
  expect(await db.keys().all()).toEqual([]);
});

test('the format is 3, and a call to raise it further is refused, since no earlier release would notice', async () => {
  const log = await WalLevel.open({ db: await database() }, NEW);
  await log.raiseFormat(3);
  await expect(log.raiseFormat(4)).rejects.toMatchObject({
    code: 'invalid-argument',
    message: 'a log in a database has format 3; only a directory can have format 4',
  });
  expect(log.format).toBe(3);
  await close(log);
});
