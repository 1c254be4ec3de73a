/** What `open` makes of its arguments, what it leaves after a failure, and the steps of raising a format. */
import { basename, join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { Level } from 'level';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WalLevel } from '../src/index.js';
import { MEMBER } from './memory-log.js';
import { close, openLog, temporaryDirectory } from './wal-directory.js';

const NEW = { identity: MEMBER };
const failing = () => Promise.reject(new Error('EIO'));

async function database(): Promise<Level> {
  const db = new Level(await temporaryDirectory());
  onTestFinished(() => db.close());
  return db;
}

describe('WalLevel.open', () => {
  test('treats db: undefined as no database', async () => {
    const deps = { directory: await temporaryDirectory(), db: undefined };
    await using log = await WalLevel.open(deps, NEW);
    expect([log.engine, log.format]).toEqual(['level', 1]);
  });

  test('passes the option level to the LevelDB', async () => {
    await expect(openLog(await temporaryDirectory(), { level: { maxOpenFiles: 1 } })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringContaining('maxOpenFiles is 1'),
    });
  });

  test.each(['makeFolder', 'write'])('names the directory and releases the db if "%s" fails', async (call) => {
    const deps = { db: await database(), directory: join(await temporaryDirectory(), 'witnesses') };
    await expect(WalLevel.open({ ...deps, disk: { ...systemDisk, [call]: failing } }, NEW)).rejects.toMatchObject({
      code: 'io',
      message: `open ${deps.directory}: EIO`,
    });
    await using log = await WalLevel.open(deps, NEW);
    expect(log.bootCount).toBe(1);
  });

  test('has a name for a log without a directory', async () => {
    await expect(WalLevel.open({ db: await database() })).rejects.toThrow('the log in a database');
  });
});

describe('raising the format', () => {
  /** A new log, and its renames and removals since the opening. */
  async function watchedLog(): Promise<{ log: WalLevel; steps: string[] }> {
    const steps: string[] = [];
    const disk: Disk = {
      ...systemDisk,
      rename(from, to) {
        steps.push(`rename ${basename(from)} to ${basename(to)}`);
        return systemDisk.rename(from, to);
      },
      remove(path) {
        steps.push(`remove ${basename(path)}`);
        return systemDisk.remove(path);
      },
    };
    const log = await WalLevel.open({ directory: await temporaryDirectory(), disk }, NEW);
    steps.length = 0;
    return { log, steps };
  }

  test('serializes calls, does each step once, and goes from 3 to 4 by one rename', async () => {
    const { log, steps } = await watchedLog();
    await Promise.all([3, 3, 4, 4].map((to) => log.raiseFormat(to)));
    await close(log);
    expect(log.format).toBe(4);
    expect(steps).toEqual([
      'remove identity.new',
      'remove identity',
      'rename identity.new to identity',
      'rename format-3 to format-4',
    ]);
  });

  test('to an unknown one is refused, and the error names the valid range', async () => {
    const log = await openLog(await temporaryDirectory());
    await expect(log.raiseFormat(2)).rejects.toThrow('a format is raised to a number from 3 to 6, not to 2');
  });
});
