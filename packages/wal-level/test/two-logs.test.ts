/** Which log is kept if a directory has one in its LevelDB and one in segments, and with which term and vote. */
import { cp, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { HardState } from '@understudy/raft-core';
import { openLevelStore, type StoreWrite } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { inspectLog, WalLevel } from '../src/index.js';
import { STATE_KEY } from '../src/records/keys.js';
import { cutLog } from './closed-log.js';
import { appendOf, entriesFrom, hardStateOf, writeOf } from './memory-log.js';
import {
  append,
  close,
  compact,
  HIGH_WATER,
  imageOf,
  openLog,
  readWholeLog,
  temporaryDirectory,
} from './wal-directory.js';

/** A closed log in segments, with entries 1 to 3 in one batch and 4 to 5 in the next, in term 2 without a vote. */
async function inSegments(): Promise<string> {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { engine: 'segments' });
  await append(log, writeOf({ entries: entriesFrom(1, 3, 2), hardState: hardStateOf(2, 0, 3) }));
  await append(log, appendOf(4, 2, 2));
  await close(log);
  // As the release of format 2 leaves the LevelDB.
  return emptyLevel(directory);
}

async function emptyLevel(directory: string): Promise<string> {
  await rm(join(directory, 'log'), { recursive: true });
  return directory;
}

/** The release of format 1 knows only the LevelDB, and begins a recovering log in it. */
async function runFirstRelease(directory: string, hardState?: HardState): Promise<void> {
  const store = await openLevelStore(join(directory, 'log'));
  const log = await WalLevel.open({ directory, store }, { recover: true });
  if (hardState !== undefined) await append(log, writeOf({ hardState }));
  await close(log);
}

async function putBack(image: string, directory: string, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await rm(join(directory, name), { recursive: true });
    await cp(join(image, name), join(directory, name), { recursive: true });
  }
}

async function writeToLevel(directory: string, write: StoreWrite): Promise<void> {
  const store = await openLevelStore(join(directory, 'log'));
  await completed((done) => store.batch([write], { sync: true }, done));
  await completed((done) => store.close(done));
}

const outline = (log: WalLevel) => [log.engine, log.verdict, log.lastIndex(), log.hardState];

describe('segments that take precedence over a recovering log in LevelDB', () => {
  test('adopt a vote that the other log cast in the same term', async () => {
    const directory = await inSegments();
    await runFirstRelease(directory, hardStateOf(2, 6, 0));
    expect(outline(await openLog(directory))).toEqual(['segments', 'clean', 5, hardStateOf(2, 6, 3)]);
  });

  test('keep their vote if the other log cast none in the same term', async () => {
    const directory = await inSegments();
    const log = await openLog(directory);
    const before = await imageOf(directory);
    await append(log, writeOf({ hardState: hardStateOf(2, 5, 3) }));
    await close(log);
    await putBack(before, directory, HIGH_WATER);
    await runFirstRelease(await emptyLevel(directory));
    expect(outline(await openLog(directory))).toEqual(['segments', 'clean', 5, hardStateOf(2, 5, 3)]);
  });

  test('keep a later term of their own, which the high-water record had missed', async () => {
    const directory = await inSegments();
    const log = await openLog(directory);
    const before = await imageOf(directory);
    await append(log, writeOf({ hardState: hardStateOf(3, 5, 3) }));
    await close(log);
    await putBack(before, directory, HIGH_WATER);
    await runFirstRelease(await emptyLevel(directory));
    expect(outline(await openLog(directory))).toEqual(['segments', 'clean', 5, hardStateOf(3, 5, 3)]);
  });

  test('are intact after an open that was interrupted before it had emptied the LevelDB', async () => {
    const directory = await inSegments();
    await runFirstRelease(directory, hardStateOf(4, 6, 0));
    const before = await imageOf(directory);
    await close(await openLog(directory));
    await putBack(before, directory, ['log']);
    expect(outline(await openLog(directory))).toEqual(['segments', 'clean', 5, hardStateOf(4, 6, 3)]);
  });

  test('adopt the vote of the other log if both have written the same number of batches', async () => {
    const directory = await inSegments();
    await runFirstRelease(directory);
    const before = await imageOf(directory);
    // A start that ended right after its first batch.
    await close(await openLog(directory));
    await putBack(before, directory, ['log', ...HIGH_WATER]);
    await runFirstRelease(directory, hardStateOf(4, 6, 0));
    expect(outline(await openLog(directory))).toEqual(['segments', 'clean', 5, hardStateOf(4, 6, 3)]);
  });

  test('can be moved to LevelDB by the same start', async () => {
    const directory = await inSegments();
    await runFirstRelease(directory, hardStateOf(4, 6, 0));
    await close(await openLog(directory, { engine: 'level', convert: true }));
    const log = await openLog(directory);
    expect(outline(log)).toEqual(['level', 'clean', 5, hardStateOf(4, 6, 3)]);
    expect((await readWholeLog(log)).map(({ index }) => index)).toEqual([1, 2, 3, 4, 5]);
  });

  test('delete what is compacted', async () => {
    const directory = await inSegments();
    await runFirstRelease(directory);
    const log = await openLog(directory);
    await compact(log, 3);
    await expect.poll(() => log.statistics().unreclaimedEntries, { interval: 1 }).toBe(0);
  });

  test('are reported with the damage that a start finds', async () => {
    const directory = await inSegments();
    await runFirstRelease(directory);
    for (const name of HIGH_WATER) await writeFile(join(directory, name), 'nonsense');
    const detail = 'neither high-water.0 nor high-water.1 is intact';
    const damage = { what: 'unreadable', where: 'high-water', index: null, detail };
    expect(await inspectLog(directory)).toMatchObject({ damage, lastIndex: 5 });
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'damaged', damage });
  });
});

describe('a recovering log in LevelDB', () => {
  async function besideCutSegments(bytes: number): Promise<string> {
    const directory = await inSegments();
    await runFirstRelease(directory);
    await cutLog(directory, 'segments', bytes);
    return directory;
  }

  test.each([
    ['an acknowledged batch', 10],
    ['every record', Number.MAX_SAFE_INTEGER],
  ])('takes precedence if the segments have lost %s, but the segments are kept', async (_lost, bytes) => {
    const directory = await besideCutSegments(bytes);
    const log = await openLog(directory);
    expect([log.engine, log.lastIndex(), log.recovering?.highWaterIndex]).toEqual(['level', 0, 5]);
    expect(await readdir(directory)).toContain('segments');
  });

  test('has the leftover segments deleted when it is opened with convert to LevelDB', async () => {
    const directory = await besideCutSegments(10);
    await openLog(directory, { engine: 'level', convert: true });
    expect(await readdir(directory)).not.toContain('segments');
  });
});

test('a damaged state record in LevelDB is damage, and does not make the segments beside it the log', async () => {
  const directory = await inSegments();
  await runFirstRelease(directory);
  await writeToLevel(directory, { type: 'put', key: STATE_KEY, value: Uint8Array.of(1, 2, 3) });
  const damage = { what: 'unreadable', where: 'state' };
  expect(await inspectLog(directory)).toMatchObject({ damage });
  await expect(openLog(directory)).rejects.toMatchObject({ code: 'damaged', damage });
});

test('a LevelDB that has lost only its state record still has the log, whatever engine is asked for', async () => {
  const directory = await temporaryDirectory();
  const log = await openLog(directory);
  await append(log, appendOf(1, 5));
  await close(log);
  await writeToLevel(directory, { type: 'del', key: STATE_KEY });
  await rm(join(directory, 'identity'));
  const damage = { what: 'missing', where: 'state' };
  expect(await inspectLog(directory)).toMatchObject({ damage, identity: { bootCount: 1 } });
  await expect(openLog(directory, { engine: 'segments' })).rejects.toMatchObject({ code: 'damaged', damage });
  expect(await readdir(directory)).not.toContain('segments');
});
