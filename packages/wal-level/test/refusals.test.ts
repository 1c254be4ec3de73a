/** The codes and texts with which a log refuses. */
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Disk, StoreError, systemDisk } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import { damagedError, toWalError } from '../src/contracts/wal-error.js';
import { describeHolder } from '../src/directory/opened-by.js';
import { resolveLogOptions, WalLevel } from '../src/index.js';
import { MEMBER } from './memory-log.js';
import { close, openLog, temporaryDirectory } from './wal-directory.js';

const systemError = (code: string): Error => Object.assign(new Error('no'), { code });

async function usedDirectory(): Promise<string> {
  const directory = await temporaryDirectory();
  await close(await openLog(directory));
  return directory;
}

test.each([
  ['tailBytes', 2 ** 16, 2 ** 30],
  ['readCacheBytes', 2 ** 16, 2 ** 30],
  ['maxBatchBytes', 2 ** 16, 2 ** 28],
  ['reclaimStepEntries', 16, 1_000_000],
  ['highWaterLagMs', 1, 10_000],
  ['newClusterId', 1, 2 ** 53 - 1],
] as const)('%s is from %d to %d', (name, min, max) => {
  for (const value of [min, max]) expect(resolveLogOptions({ [name]: value })[name]).toBe(value);
  for (const value of [min - 1, max + 1]) {
    const text = `${name} is ${value}; it must be an integer from ${min} to ${max}`;
    expect(() => resolveLogOptions({ [name]: value })).toThrow(text);
  }
});

test.each([
  ['a full disk', 'full', systemError('ENOSPC')],
  ['an exhausted quota', 'full', systemError('EDQUOT')],
  ['a denied access', 'io', systemError('EACCES')],
  ['a thrown text', 'io', 'no'],
  ['a closed store', 'closed', new StoreError('closed', 'no')],
])('%s has the code %s, and is kept as the cause', (_, code, cause) => {
  expect(toWalError(cause, 'open d')).toMatchObject({ code, message: 'open d: no', cause, damage: null });
});

test('an error of damage names the place, and has a cause only if there is one', () => {
  const damage = { what: 'missing', where: 'entry', index: 17, detail: 'entries go on to 40' } as const;
  expect(damagedError('d', damage).message).toBe('d: missing entry at index 17: entries go on to 40');
  expect('cause' in damagedError('d', damage)).toBe(false);
  const cause = new StoreError('corrupted', 'no');
  expect(toWalError(cause, 'open d')).toMatchObject({ code: 'damaged', cause });
});

test.each([
  [`${process.pid + 1}\n`, `process ${process.pid + 1}`],
  ['x12', 'another process'],
  ['12x', 'another process'],
  [null, 'another process'],
  [systemError('EACCES'), 'another process'],
])('if the opened-by file contains %j, the lock holder is reported as %s', async (note, holder) => {
  const read: Disk['read'] = async () => {
    if (note instanceof Error) throw note;
    return note === null ? null : Buffer.from(note);
  };
  expect(await describeHolder('opened-by', { ...systemDisk, read })).toBe(holder);
});

describe('a LevelDB that does not open', () => {
  async function broken(): Promise<string> {
    const directory = await usedDirectory();
    await writeFile(join(directory, 'log', 'CURRENT'), 'nonsense');
    return directory;
  }

  test('is refused, and only a recovery sets it aside, in place of an earlier one', async () => {
    const directory = await broken();
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'damaged' });
    expect(await readdir(directory)).not.toContain('log.damaged');
    await mkdir(join(directory, 'log.damaged', 'earlier'), { recursive: true });
    await openLog(directory, { recover: true });
    const aside = await readdir(join(directory, 'log.damaged'));
    expect([aside.includes('CURRENT'), aside.includes('earlier')]).toEqual([true, false]);
  });

  test.each([
    ['absent', (path: string) => rm(path)],
    ['unreadable', (path: string) => writeFile(path, 'nonsense')],
  ])('is not recovered if the file with the identity is %s', async (found, spoil) => {
    const directory = await broken();
    await spoil(join(directory, 'identity'));
    await expect(openLog(directory, { recover: true })).rejects.toMatchObject({
      code: 'identity-lost',
      message: expect.stringContaining(`${directory}: the file identity is ${found}, and the log with the other copy`),
      cause: { code: 'corrupted' },
    });
  });

  test('is not set aside by a recovery unless the cause is damage', async () => {
    const directory = await usedDirectory();
    const disk = { ...systemDisk, openStore: () => Promise.reject(new StoreError('io', 'no')) };
    await expect(WalLevel.open({ directory, disk }, { recover: true })).rejects.toMatchObject({
      code: 'io',
      message: `open ${join(directory, 'log')}: no`,
    });
    expect(await readdir(directory)).not.toContain('log.damaged');
  });
});

test('open fails if a conversion fails for any reason but a full disk', async () => {
  const directory = await usedDirectory();
  const disk = { ...systemDisk, openLog: () => Promise.reject(systemError('EIO')) };
  await expect(WalLevel.open({ directory, disk }, { convert: true })).rejects.toMatchObject({ code: 'io' });
  expect((await openLog(directory)).engine).toBe('level');
});

test('an identity that cannot be read at the moment is not taken for a lost one', async () => {
  const directory = await usedDirectory();
  const read: Disk['read'] = (path) =>
    path.endsWith('identity') ? Promise.reject(systemError('EIO')) : systemDisk.read(path);
  await expect(WalLevel.open({ directory, disk: { ...systemDisk, read } })).rejects.toMatchObject({ code: 'io' });
});

describe('the format', () => {
  test('is read only from a file named format-N, with any number of digits', async () => {
    const directory = await temporaryDirectory();
    const log = await openLog(directory);
    await log.raiseFormat();
    await close(log);
    for (const stray of ['format-9.bak', 'old-format-9']) await writeFile(join(directory, 'identity', stray), '');
    await close(await openLog(directory));
    await writeFile(join(directory, 'identity', 'format-12'), '');
    await expect(openLog(directory)).rejects.toMatchObject({
      code: 'newer-format',
      message: `${directory} has format 12, and this release opens up to 6: start a later release`,
    });
  });

  test('is not raised after the log is closed', async () => {
    const directory = await temporaryDirectory();
    const log = await WalLevel.open({ directory }, { identity: MEMBER });
    await log[Symbol.asyncDispose]();
    await expect(log.raiseFormat()).rejects.toMatchObject({ code: 'closed', message: `${directory} is closed` });
    expect((await openLog(directory)).format).toBe(1);
  });

  test('is left unchanged by raiseFormat on a full disk', async () => {
    const directory = await usedDirectory();
    const makeFolder: Disk['makeFolder'] = (path) =>
      path.endsWith('identity.new') ? Promise.reject(systemError('ENOSPC')) : systemDisk.makeFolder(path);
    const log = await WalLevel.open({ directory, disk: { ...systemDisk, makeFolder } });
    const message = `raise the format of ${directory}: no`;
    await expect(log.raiseFormat()).rejects.toMatchObject({ code: 'full', message });
    expect(log.format).toBe(1);
    await close(log);
  });
});
