/**
 * The contract of a `DatabaseState` as test cases for any test runner: `for (const { title, run } of databaseCases)
 * test(title, () => run(harness))`. A crash is a copy of the open directory, so the cases notice neither a missing sync
 * nor a step that is not atomic within one synchronous call.
 */

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { DatabaseState } from '../state/contracts.js';
import { stateCases } from './state-cases.js';
import { type Contents, type DatabaseHarness, Sandbox, type TestedDatabase } from './tested-database.js';

export interface DatabaseCase {
  readonly title: string;
  run<State extends DatabaseState>(harness: DatabaseHarness<State>): Promise<void>;
}

function databaseCase(
  title: string,
  body: (database: TestedDatabase, sandbox: Sandbox) => Promise<void>,
): DatabaseCase {
  return { title, run: (harness) => Sandbox.run(harness, async (sandbox) => body(await sandbox.create(), sandbox)) };
}

/** Applies the commands, and commits them with a checkpoint that depends on the last. */
function store(database: TestedDatabase, ...numbers: readonly number[]): Promise<Contents> {
  database.apply(...numbers);
  return database.commit(Math.max(...numbers));
}

/** The backup of another database, which has these commands. */
async function backupOf(sandbox: Sandbox, ...numbers: readonly number[]): Promise<[file: string, Contents]> {
  const source = await sandbox.create();
  const contents = await store(source, ...numbers);
  return [await source.backup(), contents];
}

async function contentsOf(sandbox: Sandbox, file: string): Promise<Contents> {
  const target = await sandbox.create();
  await target.install(file);
  return target.contents();
}

function assertAtomic(found: readonly Contents[], before: Contents, after: Contents): void {
  for (const contents of found) if (!isDeepStrictEqual(contents, before)) assert.deepEqual(contents, after);
}

export const databaseCases: readonly DatabaseCase[] = [
  databaseCase('a new database has no checkpoint, and shares no data with another', async (database, sandbox) => {
    const empty = await database.contents();
    assert.equal(empty.checkpoint, null);
    await store(database, 1);
    assert.deepEqual(await (await sandbox.create()).contents(), empty);
  }),

  databaseCase('a command is visible to reads at once', async (database) => {
    for (const n of [1, 2, 3, 4, 5]) {
      const before = database.read();
      database.apply(n);
      assert.notDeepEqual(database.read(), before, `command ${n} has not changed what read returns`);
    }
  }),

  databaseCase('apply is synchronous, and its result survives structuredClone', async (database) => {
    for (const result of database.apply(1, 2, 3, 4, 5)) {
      assert.ok(!(result instanceof Promise), 'apply has returned a promise');
      assert.doesNotThrow(() => structuredClone(result));
    }
  }),

  databaseCase('the same commands have the same effect, with or without restarts', async (database, sandbox) => {
    const results = [1, 2, 3, 4, 5].map((n) => structuredClone(database.apply(n)));
    let other = await sandbox.create();
    for (const [at, result] of results.entries()) {
      assert.deepEqual(structuredClone(other.apply(at + 1)), result);
      await other.commit(at + 1);
      other = await other.reopen();
    }
    assert.deepEqual(other.read(), database.read());
    for (const { run } of stateCases) await run(sandbox.harness);
  }),

  databaseCase('the checkpoint is that of the last commit, even one without commands', async (database) => {
    for (const bytes of [256, 100_000, 1]) {
      const committed = await database.commit(bytes);
      assert.deepEqual(await database.contents(), committed);
      assert.deepEqual(await database.afterCrash(), committed);
    }
  }),

  databaseCase('a crash keeps the last commit, and nothing after it', async (database) => {
    let committed = await database.contents();
    for (const n of [1, 2, 3]) {
      database.apply(n);
      assert.deepEqual(await database.afterCrash(), committed);
      committed = await database.commit(n);
      assert.deepEqual(await database.afterCrash(), committed);
    }
  }),

  databaseCase('a crash during a commit keeps all of it or none', async (database) => {
    const before = await store(database, 1);
    const committing = store(database, 2, 3);
    assertAtomic(await database.afterCrashesDuring(committing), before, await committing);
  }),

  databaseCase('a command that is applied during a commit belongs to the next one', async (database, sandbox) => {
    const { data } = await store(await sandbox.create(), 1, 2);
    const committing = store(database, 1);
    const [first, during] = await Promise.all([committing, applyAndRead(database, 2)]);
    assert.deepEqual(during, data);
    assert.deepEqual(await database.afterCrash(), first);
    const { checkpoint } = await database.commit(2);
    assert.deepEqual(await database.afterCrash(), { data, checkpoint });
  }),

  databaseCase('close discards what is not committed', async (database) => {
    const committed = await store(database, 1);
    database.apply(2);
    assert.deepEqual(await (await database.reopen()).contents(), committed);
  }),

  databaseCase('a backup has the last commit, and no later command', async (database, sandbox) => {
    for (const n of [1, 4]) {
      const committed = await store(database, n);
      database.apply(n + 1);
      const [file] = await Promise.all([database.backup(), applyAndRead(database, n + 2)]);
      await database.commit(n + 2);
      assert.deepEqual(await contentsOf(sandbox, file), committed);
    }
  }),

  databaseCase('a backup neither commits nor discards commands', async (database, sandbox) => {
    const { data } = await store(await sandbox.create(), 1, 2, 3);
    const committed = await store(database, 1);
    database.apply(2);
    const [, during] = await Promise.all([database.backup(), applyAndRead(database, 3)]);
    assert.deepEqual([during, database.read()], [data, data]);
    assert.deepEqual(await database.afterCrash(), committed);
  }),

  databaseCase('an install replaces everything, committed or not', async (database, sandbox) => {
    await store(database, 1, 2);
    database.apply(3);
    for (const numbers of [[1], [1, 2, 3, 4]]) {
      const [file, contents] = await backupOf(sandbox, ...numbers);
      await database.install(file);
      assert.deepEqual(await database.contents(), contents);
    }
  }),

  databaseCase('an install survives a crash without a commit', async (database, sandbox) => {
    const [file, contents] = await backupOf(sandbox, 1, 2);
    await store(database, 1);
    await database.install(file);
    assert.deepEqual(await database.afterCrash(), contents);
  }),

  databaseCase('a crash during an install keeps all of it or none', async (database, sandbox) => {
    const [file, after] = await backupOf(sandbox, 1, 2);
    const before = await store(database, 1);
    assertAtomic(await database.afterCrashesDuring(database.install(file)), before, after);
  }),

  databaseCase('commands, commits and backups work after an install', async (database, sandbox) => {
    const expected = await store(await sandbox.create(), 1, 2);
    const [file, installed] = await backupOf(sandbox, 1);
    await database.install(file);
    database.apply(2);
    assert.deepEqual(await database.afterCrash(), installed);
    await database.commit(2);
    assert.deepEqual(await database.afterCrash(), expected);
    assert.deepEqual(await contentsOf(sandbox, await database.backup()), expected);
  }),
];

/** Runs at once, but rejects instead of throwing, so that the call that is pending meanwhile is still handled. */
async function applyAndRead(database: TestedDatabase, n: number): Promise<unknown> {
  database.apply(n);
  return database.read();
}
