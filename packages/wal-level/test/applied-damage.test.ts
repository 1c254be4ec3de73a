import { open, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { Entry } from '@understudy/raft-core';
import { describe, expect, test } from 'vitest';
import { inspectLog, type WalEngine } from '../src/index.js';
import { entryKey } from '../src/records/keys.js';
import { filesOf } from './closed-log.js';
import { appendOf, entryAt, hardStateOf, MemoryDisk, MemoryProcess, reopened, writeOf } from './memory-log.js';
import { append, close, ENGINES, openLog, readWholeLog, temporaryDirectory } from './wal-directory.js';

const nameOf = (index: number, term: number): string => `<entry ${index} of ${term}>`;
const names = (entries: readonly Entry[]): string[] => entries.map(({ data }) => Buffer.from(data).toString());
const batch = (first: number, last: number, term: number): Entry[] =>
  Array.from({ length: last - first + 1 }, (_, n) => ({
    ...entryAt(first + n, term),
    data: Buffer.from(nameOf(first + n, term)),
  }));
const TEN = batch(1, 10, 1).map((entry) => [entry]);

async function logOf(engine: WalEngine, batches: readonly Entry[][]): Promise<string> {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { engine, paranoid: true });
  for (const entries of batches)
    await append(log, writeOf({ entries, hardState: hardStateOf(entries[0]?.term ?? 0, 5, 1) }));
  await close(log);
  return directory;
}

/** Overwrites the entry's data, or the header of its frame, which loses the whole write. */
async function damage(directory: string, index: number, term = 1, part: 'data' | 'frame' = 'data'): Promise<void> {
  for (const path of await filesOf(directory)) {
    const bytes = await readFile(path);
    const at = bytes.indexOf(nameOf(index, term));
    if (at < 0) continue;
    const file = await open(path, 'r+');
    await file.write('????', part === 'data' ? at : bytes.lastIndexOf(bytes.subarray(0, 8), at));
    return file.close();
  }
  throw new Error(`no file has entry ${index}`);
}

/** The log must also be healthy for a later start that knows nothing of the state. */
async function expectCompacted(directory: string, index: number, term: number, kept: Entry[]): Promise<void> {
  const applied = { index, term };
  await expect(openLog(directory)).rejects.toMatchObject({ code: 'damaged' });
  expect(await inspectLog(directory, { applied })).toMatchObject({
    damage: null,
    firstIndex: kept[0]?.index ?? index + 1,
  });
  await close(await openLog(directory, { applied }));
  const log = await openLog(directory);
  expect([log.recovering, log.term(index), log.hardState.vote]).toEqual([null, term, 5]);
  expect(names(await readWholeLog(log))).toEqual(names(kept));
}

describe.each(ENGINES)('on %s', (engine) => {
  test.each([
    { damaged: [1, 3], applied: 7, first: 5 },
    { damaged: [6, 7], applied: 7, first: 8 },
    { damaged: [10], applied: 10, first: 11 },
  ])('damage to $damaged is compacted away if $applied is applied', async ({ damaged, applied, first }) => {
    const directory = await logOf(engine, TEN);
    for (const index of damaged) await damage(directory, index);
    await expectCompacted(directory, applied, 1, batch(first, 10, 1));
  });

  test('damage after the applied entry is refused, and a recovery keeps the entries before it', async () => {
    const directory = await logOf(engine, TEN);
    for (const index of [2, 9]) await damage(directory, index);
    const applied = { index: 5, term: 1 };
    await expect(openLog(directory, { applied })).rejects.toMatchObject({ code: 'damaged' });
    const log = await openLog(directory, { applied, recover: true });
    expect(log.recovering).toMatchObject({ highWaterIndex: 10, voteProven: true });
    expect(names(await readWholeLog(log))).toEqual(names(batch(4, 8, 1)));
  });

  test('a damaged log is refused if the applied entry has a different term in the log', async () => {
    const directory = await logOf(engine, [batch(1, 4, 1), batch(5, 6, 2), batch(7, 8, 2)]);
    await damage(directory, 2);
    await expect(openLog(directory, { applied: { index: 6, term: 1 } })).rejects.toMatchObject({ code: 'damaged' });
  });
});

test('damage to applied entries in a LevelDB table is compacted away', async () => {
  const directory = await logOf('level', TEN);
  await close(await openLog(directory));
  await damage(directory, 3);
  await expectCompacted(directory, 7, 1, batch(5, 10, 1));
});

test('a rebuild of LevelDB that a crash has interrupted between its renames is finished', async () => {
  const directory = await logOf('level', TEN);
  await rename(join(directory, 'log'), join(directory, 'log.new'));
  expect(await inspectLog(directory)).toMatchObject({ damage: null, lastIndex: 10 });
  expect((await openLog(directory)).lastIndex()).toBe(10);
});

describe('entries that a lost write had overwritten', () => {
  async function withLostWrite(...later: Entry[][]): Promise<string> {
    const directory = await logOf('segments', [batch(1, 12, 1), batch(5, 7, 2), ...later]);
    await damage(directory, 5, 2, 'frame');
    return directory;
  }

  test('are dropped, also beyond the end, if the state contains that write', async () => {
    await expectCompacted(await withLostWrite(batch(8, 9, 2)), 7, 2, batch(8, 9, 2));
  });

  test.each([
    { index: 3, term: 1, later: [batch(8, 9, 2)], kept: batch(1, 3, 1) },
    { index: 6, term: 2, later: [batch(8, 9, 2)], kept: [] },
    { index: 3, term: 1, later: [], kept: batch(1, 3, 1) },
  ])('are not kept by a recovery: case %#', async ({ later, kept, ...applied }) => {
    const directory = await withLostWrite(...later);
    await expect(openLog(directory, { applied })).rejects.toMatchObject({ code: 'damaged' });
    await close(await openLog(directory, { applied, recover: true }));
    const log = await openLog(directory);
    expect([log.lastIndex(), log.term(applied.index)]).toEqual([applied.index, applied.term]);
    expect(names(await readWholeLog(log))).toEqual(names(kept));
  });

  test('are ruled out if intact entries of the same term follow the damage', async () => {
    const directory = await logOf('segments', [...TEN, batch(11, 12, 2)]);
    await damage(directory, 8, 1, 'frame');
    expect((await openLog(directory, { applied: { index: 3, term: 1 }, recover: true })).lastIndex()).toBe(7);
  });
});

test('a running log is compacted at a damaged entry', () => {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open();
  process.append(appendOf(1, 10));
  disk.medium.damage(entryKey(4), null);
  process.log.compact(4, () => {});
  process.queue.drain();
  expect(process.log.failure).toBeNull();
  expect(reopened(disk, process).log.firstIndex()).toBe(5);
});
