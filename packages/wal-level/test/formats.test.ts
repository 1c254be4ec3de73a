/** What releases of other formats find in a directory, and what they leave in it. */
import { mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { openLevelStore } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { inspectLog, WalLevel } from '../src/index.js';
import { closedLog, outcomeOf } from './closed-log.js';
import { appendOf, hardStateOf, MEMBER, writeOf } from './memory-log.js';
import { append, close, ENGINES, openLog } from './wal-directory.js';

/** As the release of format 1 opens a directory: it knows only the LevelDB. */
async function openAsFirstRelease(directory: string, { emptied }: { emptied: boolean }): Promise<WalLevel> {
  const store = await openLevelStore(join(directory, 'log'));
  // As the release of format 2 leaves it.
  if (emptied) await completed((done) => store.clear({}, done));
  return WalLevel.open({ directory, store }, { recover: true });
}

describe('a release that knows only format 1, started on segments,', () => {
  test('refuses to open the log, and leaves it intact', async () => {
    const directory = await closedLog('segments');
    await expect(openAsFirstRelease(directory, { emptied: false })).rejects.toMatchObject({
      code: 'identity-conflict',
    });
    expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
  });

  test('loses no data by creating its own log, however often it starts', async () => {
    const directory = await closedLog('segments');
    for (const emptied of [true, false, false]) await close(await openAsFirstRelease(directory, { emptied }));
    expect(await inspectLog(directory)).toMatchObject({ verdict: 'clean', lastIndex: 120, recovery: null });
    for (let start = 0; start < 2; start++) expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
  });

  test('keeps the term that it has seen', async () => {
    const directory = await closedLog('segments');
    const older = await openAsFirstRelease(directory, { emptied: true });
    await append(older, appendOf(1, 7));
    await append(older, writeOf({ hardState: hardStateOf(4, 0, 7) }));
    await close(older);
    const log = await openLog(directory);
    expect([log.verdict, log.engine, log.lastIndex()]).toEqual(['clean', 'segments', 120]);
    expect(log.hardState).toEqual({ term: 4, vote: 0, commit: 117 });
  });

  test('creates a log that supersedes the segments once it is ahead of them', async () => {
    const directory = await closedLog('segments');
    const older = await openAsFirstRelease(directory, { emptied: true });
    await append(older, appendOf(1, 121));
    await close(older);
    const log = await openLog(directory);
    expect([log.engine, log.firstIndex(), log.lastIndex()]).toEqual(['level', 1, 121]);
  });
});

describe.each(ENGINES)('a raised format, with %s,', (engine) => {
  async function raised(): Promise<string> {
    const directory = await closedLog(engine);
    const log = await openLog(directory);
    expect(log.format).toBeLessThan(3);
    // Not awaited: the close waits for it.
    void log.raiseFormat();
    await close(log);
    return directory;
  }

  test('makes the first read of earlier releases fail, and persists across restarts', async () => {
    const directory = await raised();
    expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
    await expect(readFile(join(directory, 'identity'))).rejects.toMatchObject({ code: 'EISDIR' });
    expect(await openLog(directory)).toMatchObject({ format: 3, restoredIdentity: null, identity: MEMBER });
  });

  test('persists if the file in the identity folder is lost', async () => {
    const directory = await raised();
    await rm(join(directory, 'identity'), { recursive: true });
    await mkdir(join(directory, 'identity'));
    expect(await openLog(directory)).toMatchObject({ format: 3, restoredIdentity: 'file' });
  });

  test('is raised further, and never lowered', async () => {
    const directory = await raised();
    const log = await openLog(directory);
    await Promise.all([log.raiseFormat(4), log.raiseFormat(5), log.raiseFormat(3)]);
    await expect(log.raiseFormat(7)).rejects.toMatchObject({ code: 'invalid-argument' });
    await close(log);
    expect(await readdir(join(directory, 'identity'))).toEqual(['format-5']);
    expect(await openLog(directory)).toMatchObject({ format: 5, restoredIdentity: null, identity: MEMBER });
  });

  test('is refused if a later release has raised it further', async () => {
    const directory = await raised();
    await rename(join(directory, 'identity', 'format-3'), join(directory, 'identity', 'format-7'));
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'newer-format' });
    await expect(inspectLog(directory)).rejects.toMatchObject({ code: 'newer-format' });
  });
});
