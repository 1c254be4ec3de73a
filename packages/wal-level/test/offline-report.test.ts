/** What `inspectLog` tells an operator about the directory of a stopped member. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EntryType } from '@understudy/raft-core';
import { completed } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { inspectLog, type LoggedEntry, type WalEngine, type WalError } from '../src/index.js';
import { cutLog, filesOf } from './closed-log.js';
import { appendOf, entriesFrom, entryAt, hardStateOf, MEMBER, snapshotAt, writeOf } from './memory-log.js';
import { append, close, ENGINES, imageOf, openLog, recordsFolder, temporaryDirectory } from './wal-directory.js';

/** A closed log with entries 1 to 3 in one batch and 4 to 5 in the next, in term 2 with a vote for 5. */
async function smallLog(engine: WalEngine): Promise<string> {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { engine });
  await append(log, writeOf({ entries: entriesFrom(1, 3, 2), hardState: hardStateOf(2, 5, 2) }));
  await append(log, appendOf(4, 2, 2));
  await close(log);
  return directory;
}

async function contentOf(directory: string): Promise<Record<string, string>> {
  const files = await filesOf(directory);
  return Object.fromEntries(await Promise.all(files.map(async (file) => [file, await readFile(file, 'base64')])));
}

const remove = (directory: string, ...names: string[]) =>
  Promise.all(names.map((name) => rm(join(directory, name), { recursive: true })));

const breakLevel = (directory: string) => writeFile(join(directory, 'log', 'CURRENT'), 'nonsense');

test('an empty directory is new, and stays empty', async () => {
  const directory = await temporaryDirectory();
  expect(await inspectLog(directory)).toEqual({
    verdict: 'new',
    damage: null,
    identity: null,
    identityFault: null,
    firstIndex: 1,
    lastIndex: 0,
    hardState: hardStateOf(0, 0, 0),
    acknowledged: null,
    recovery: null,
    snapshot: null,
    pendingInstall: null,
  });
  expect(await readdir(directory)).toEqual([]);
});

test('a directory that does not exist is an error, not a new log', async () => {
  const directory = join(await temporaryDirectory(), 'mistyped');
  await expect(inspectLog(directory)).rejects.toMatchObject({
    code: 'io',
    message: expect.stringContaining(`${directory} cannot be read: ENOENT`),
    cause: { code: 'ENOENT' },
  });
});

test('a directory whose lock another process has is refused with the name of that process', async () => {
  const directory = await smallLog('level');
  const hold = `const db = new (require('level').Level)(process.argv[1]);
    db.open().then(() => process.send('open'));
    process.on('disconnect', () => db.close());`;
  const holder = spawn(process.execPath, ['-e', hold, join(directory, 'log')], {
    cwd: import.meta.dirname,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  try {
    await once(holder, 'message');
    await writeFile(join(directory, 'opened-by'), `${holder.pid}\n`);
    await expect(inspectLog(directory)).rejects.toMatchObject({
      code: 'locked',
      message: `${directory} is open in process ${holder.pid}; stop it first`,
      cause: { code: 'locked' },
    });
  } finally {
    holder.kill();
    await once(holder, 'exit');
  }
});

test('entries are passed on in order, with their types by name', async () => {
  const directory = await temporaryDirectory();
  const log = await openLog(directory);
  const types = [EntryType.Normal, EntryType.ConfChange, EntryType.ConfChangeV2];
  await append(log, writeOf({ entries: types.map((type, i) => ({ ...entryAt(i + 1), type })) }));
  await close(log);
  const seen: LoggedEntry[] = [];
  await inspectLog(directory, { onEntry: (entry) => seen.push({ ...entry, data: Uint8Array.from(entry.data) }) });
  expect(seen).toEqual(['normal', 'conf-change', 'conf-change-v2'].map((type, i) => ({ ...entryAt(i + 1), type })));
});

describe.each(ENGINES)('the report of a log with %s', (engine) => {
  test('has its member, its extent and what was acknowledged; no file is changed, and no lock is left', async () => {
    const directory = await smallLog(engine);
    const before = await contentOf(directory);
    expect(await inspectLog(directory)).toMatchObject({
      verdict: 'clean',
      damage: null,
      identity: { ...MEMBER, bootCount: 1 },
      identityFault: null,
      firstIndex: 1,
      lastIndex: 5,
      hardState: hardStateOf(2, 5, 2),
      acknowledged: { lastIndex: 5, term: 2, vote: 5 },
      recovery: null,
    });
    expect(await contentOf(directory)).toEqual(before);
    expect((await openLog(directory)).bootCount).toBe(2);
  });

  test('includes the snapshot and the pending install', async () => {
    const directory = await temporaryDirectory();
    const log = await openLog(directory, { engine });
    await append(log, writeOf({ snapshot: snapshotAt(500, 3) }));
    const intent = { ...snapshotAt(900, 3), hash: 'ab12' };
    await completed((done) => log.beginInstall(intent, done));
    await close(log);
    expect(await inspectLog(directory)).toMatchObject({
      firstIndex: 501,
      lastIndex: 500,
      snapshot: snapshotAt(500, 3),
      pendingInstall: intent,
    });
  });

  test('needs no lock file, and creates none', async () => {
    const image = await imageOf(await smallLog(engine));
    expect(await inspectLog(image)).toMatchObject({ verdict: 'clean', lastIndex: 5 });
    expect(await readdir(join(image, 'log'))).not.toContain('LOCK');
  });

  test('predicts, for a lost tail, the error of open and the entries that a recovery keeps', async () => {
    const directory = await smallLog(engine);
    await cutLog(directory, engine, 10);
    const report = await inspectLog(directory);
    expect(report).toMatchObject({
      verdict: 'damaged',
      damage: { what: 'lost-tail', index: 4 },
      lastIndex: 3,
      hardState: hardStateOf(2, 5, 2),
      recovery: { highWaterIndex: 5, highWaterTerm: 2, voteProven: true },
    });
    const refusal = await openLog(await imageOf(directory)).catch((error: WalError) => error.damage);
    expect(report.damage).toEqual(refusal);
    expect((await openLog(directory, { recover: true })).lastIndex()).toBe(3);
  });

  test('takes term and vote from the high-water record if all records are lost', async () => {
    const directory = await smallLog(engine);
    await rm(recordsFolder(directory, engine), { recursive: true });
    expect(await inspectLog(directory)).toMatchObject({
      verdict: 'damaged',
      damage: { what: 'missing', where: 'state', detail: expect.stringMatching(/index 5 was acknowledged$/) },
      identity: MEMBER,
      lastIndex: 0,
      hardState: hardStateOf(2, 5, 0),
    });
  });

  test('says damaged, not new, if only the identity is left', async () => {
    const directory = await smallLog(engine);
    await rm(recordsFolder(directory, engine), { recursive: true });
    await remove(directory, 'high-water.0', 'high-water.1');
    expect(await inspectLog(directory)).toMatchObject({
      verdict: 'damaged',
      damage: {
        what: 'missing',
        where: 'state',
        index: 1,
        detail: 'the log is empty after start 1 of this directory',
      },
      acknowledged: null,
      recovery: { voteProven: false },
    });
  });
});

test('the identity of another directory is a fault of the identity, not of the log', async () => {
  const directory = await smallLog('level');
  await cp(join(await smallLog('level'), 'identity'), join(directory, 'identity'));
  expect(await inspectLog(directory)).toMatchObject({
    verdict: 'clean',
    identity: null,
    identityFault: expect.stringContaining('the file'),
  });
});

describe('a LevelDB that does not open', () => {
  test('is damage if it has the log, and the text names its path, not that of a copy', async () => {
    const directory = await smallLog('level');
    await writeFile(join(directory, 'log', 'CURRENT'), 'MANIFEST-999999\n');
    const detail = expect.stringContaining(join(directory, 'log'));
    expect(await inspectLog(directory)).toMatchObject({
      verdict: 'damaged',
      damage: { what: 'unreadable', where: 'store', index: null, detail },
      identity: MEMBER,
      lastIndex: 0,
      hardState: hardStateOf(2, 5, 0),
      recovery: { highWaterIndex: 5, highWaterTerm: 2, voteProven: true },
      snapshot: null,
      pendingInstall: null,
    });
  });

  test('leaves the member unknown if the other copy of the identity is lost too', async () => {
    const directory = await smallLog('level');
    await breakLevel(directory);
    await remove(directory, 'identity');
    const identityFault = 'the file is absent and the record is absent';
    expect(await inspectLog(directory)).toMatchObject({ verdict: 'damaged', identity: null, identityFault });
  });

  test('is not damage if the log is in segments and the LevelDB only serves as its lock', async () => {
    const directory = await smallLog('segments');
    await breakLevel(directory);
    expect(await inspectLog(directory)).toMatchObject({ verdict: 'clean', lastIndex: 5 });
  });
});

test('segments left by a conversion to LevelDB are not mistaken for the log', async () => {
  const directory = await temporaryDirectory();
  const log = await openLog(directory);
  await append(log, appendOf(1, 2));
  await close(log);
  await cp(join(await smallLog('segments'), 'segments'), join(directory, 'segments'), { recursive: true });
  expect(await inspectLog(directory)).toMatchObject({ verdict: 'clean', lastIndex: 2 });
});
