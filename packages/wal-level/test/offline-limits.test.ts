/** `inspectLog` on unusual logs, and when it fails. */
import { cp, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { EntryType } from '@understudy/raft-core';
import { openLevelStore } from '@understudy/store';
import { completed } from '@understudy/store/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { inspectLog } from '../src/index.js';
import { entryKey } from '../src/records/keys.js';
import { appendOf, entryAt, writeOf } from './memory-log.js';
import { append, close, HIGH_WATER, imageOf, openLog, temporaryDirectory } from './wal-directory.js';

async function logOf(entry = entryAt(1)): Promise<string> {
  const directory = await temporaryDirectory();
  const log = await openLog(directory);
  await append(log, writeOf({ entries: [entry] }));
  await close(log);
  return directory;
}

test('a broken batch that was never acknowledged is no damage, and the report ends before it', async () => {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { paranoid: true });
  await append(log, appendOf(1, 3));
  const before = await imageOf(directory);
  await append(log, appendOf(4, 2));
  await close(log);
  for (const name of HIGH_WATER) await cp(join(before, name), join(directory, name));
  const store = await openLevelStore(join(directory, 'log'));
  await completed((done) => store.batch([{ type: 'del', key: entryKey(5) }], { sync: true }, done));
  await completed((done) => store.close(done));
  expect(await inspectLog(directory)).toMatchObject({ verdict: 'torn-tail-dropped', damage: null, lastIndex: 3 });
});

test('a recovering log is reported as clean, with its recovery state', async () => {
  const directory = await logOf();
  await rm(join(directory, 'log'), { recursive: true });
  await close(await openLog(directory, { recover: true }));
  expect(await inspectLog(directory)).toMatchObject({
    verdict: 'clean',
    lastIndex: 0,
    recovery: { highWaterIndex: 1 },
  });
});

test('an entry of an unknown type is passed on with the number of its type', async () => {
  const directory = await logOf({ ...entryAt(1), type: 7 as number as EntryType });
  const types: string[] = [];
  await inspectLog(directory, { onEntry: ({ type }) => types.push(type) });
  expect(types).toEqual(['unknown-7']);
});

test('a lock that cannot be taken is an error of the disk, not a running member', async () => {
  const directory = await logOf();
  await rm(join(directory, 'log', 'LOCK'));
  await mkdir(join(directory, 'log', 'LOCK'));
  const message = expect.stringContaining(`inspect ${directory}: `);
  await expect(inspectLog(directory)).rejects.toMatchObject({ code: 'io', message });
});

test('an inspection that fails names the directory, and leaves no copy of the log', async () => {
  const directory = await logOf();
  const scratch = await temporaryDirectory();
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, scratch);
  onTestFinished(() => void vi.unstubAllEnvs());
  const onEntry = (): void => {
    throw new Error('broken pipe');
  };
  const message = `inspect ${directory}: broken pipe`;
  await expect(inspectLog(directory, { onEntry })).rejects.toMatchObject({ code: 'io', message });
  expect(await readdir(scratch)).toEqual([]);
});
