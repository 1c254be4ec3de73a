/** What opening and moving a log ask of the disk: room, the order of writes, and that files and locks are given back. */
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Disk, type Done, type Store, StoreError, systemDisk } from '@understudy/store';
import { expect, test } from 'vitest';
import { type WalEngine, WalLevel } from '../src/index.js';
import { entryKey, IDENTITY_KEY, STATE_KEY } from '../src/records/keys.js';
import { entriesFrom, hardStateOf, writeOf } from './memory-log.js';
import { append, close, compact, openLog, temporaryDirectory } from './wal-directory.js';

const TO_LEVEL = { engine: 'level', convert: true } as const;

/** A closed log with entries 4 to 5; those before are compacted. */
async function smallLog(engine: WalEngine): Promise<string> {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { engine });
  await append(log, writeOf({ entries: entriesFrom(1, 5), hardState: hardStateOf(1, 0, 5) }));
  await compact(log, 3);
  await close(log);
  return directory;
}

function diskWithStore(replace: (store: Store) => Partial<Store>): Disk {
  const openStore: Disk['openStore'] = async (path, options) => {
    const store = await systemDisk.openStore(path, options);
    return Object.assign(store, replace(store));
  };
  return { ...systemDisk, openStore };
}

test.each<[string, WalEngine, number]>([
  ['twice the size of the segments', 'level', 0],
  ['one byte less than twice their size', 'segments', 1],
])('with %s free, a conversion to LevelDB leaves the log on %s', async (_room, engine, lacking) => {
  const directory = await smallLog('segments');
  const folder = join(directory, 'segments');
  const freeBytes = async (): Promise<number> => {
    const names = (await readdir(folder)).filter((name) => name.endsWith('.segment'));
    const files = await Promise.all(names.map((name) => stat(join(folder, name))));
    return 2 * files.reduce((sum, { size }) => sum + size, 0) - lacking;
  };
  await using log = await WalLevel.open({ directory, disk: { ...systemDisk, freeBytes } }, TO_LEVEL);
  expect(log.engine).toBe(engine);
});

test('a disk that cannot report its free space is assumed to have enough', async () => {
  const directory = await smallLog('segments');
  const { freeBytes: _free, sizeOf: _size, reserve: _reserve, ...disk } = systemDisk;
  await using log = await WalLevel.open({ directory, disk }, TO_LEVEL);
  expect([log.engine, log.lastIndex()]).toEqual(['level', 5]);
});

test('a conversion skips compacted entries, and copies the state record last', async () => {
  const directory = await smallLog('segments');
  const copied: number[][] = [];
  const disk = diskWithStore((store) => {
    const batch = store.batch.bind(store);
    return {
      batch: (writes, options, done) => {
        for (const { type, key } of writes) if (type === 'put') copied.push([...key]);
        batch(writes, options, done);
      },
    };
  });
  await close(await WalLevel.open({ directory, disk }, TO_LEVEL));
  expect(copied).toEqual([entryKey(4), entryKey(5), IDENTITY_KEY, STATE_KEY].map((key) => [...key]));
});

test('no segment file stays open after a log is converted to segments and closed', async () => {
  const directory = await smallLog('level');
  const files = { opened: 0, closed: 0 };
  const openFile: Disk['openLog'] = async (path, options) => {
    const file = await systemDisk.openLog(path, options);
    files.opened += 1;
    const closeFile = (done: Done): void => {
      files.closed += 1;
      file.close(done);
    };
    return { ...file, close: closeFile };
  };
  await close(await WalLevel.open({ directory, disk: { ...systemDisk, openLog: openFile } }, { convert: true }));
  expect(files.opened).toBeGreaterThan(0);
  expect(files.closed).toBe(files.opened);
});

test('closing segments fails if their lock cannot be closed', async () => {
  const directory = await smallLog('segments');
  const disk = diskWithStore((store) => {
    const closeStore = store.close.bind(store);
    return { close: (done) => closeStore(() => done(new StoreError('io', 'Input/output error'))) };
  });
  await expect(close(await WalLevel.open({ directory, disk }))).rejects.toThrow('Input/output error');
});

test('LevelDB is opened without compression and with 1 MiB of cache', async () => {
  const given: unknown[] = [];
  const openStore: Disk['openStore'] = (path, options) => {
    given.push(options);
    return systemDisk.openStore(path, options);
  };
  await close(await WalLevel.open({ directory: await smallLog('level'), disk: { ...systemDisk, openStore } }));
  expect(given).toEqual([{ compression: false, cacheBytes: 1024 * 1024 }]);
});

test('a LevelDB that does not open is set aside under its lock, which is then released', async () => {
  const directory = await smallLog('level');
  await writeFile(join(directory, 'log', 'CURRENT'), 'nonsense');
  const steps: string[] = [];
  const note = async (step: string): Promise<void> => {
    steps.push(`${step} ${(await readdir(directory)).includes('log.damaged') ? 'after' : 'before'}`);
  };
  const lockStore: Disk['lockStore'] = async () => {
    await note('locked');
    return () => note('released');
  };
  await close(await WalLevel.open({ directory, disk: { ...systemDisk, lockStore } }, { recover: true }));
  expect(steps).toEqual(['locked before', 'released after']);
});

test('a LevelDB with the only copy of the identity is not set aside, and its error is the cause of the refusal', async () => {
  const directory = await smallLog('level');
  await writeFile(join(directory, 'log', 'CURRENT'), 'nonsense');
  await rm(join(directory, 'identity'));
  const refusal = { code: 'identity-lost', cause: { code: 'corrupted' } };
  await expect(openLog(directory, { recover: true })).rejects.toMatchObject(refusal);
  expect(await readdir(directory)).not.toContain('log.damaged');
});

test('a deleted LevelDB is reported as damage, without naming a faulty file', async () => {
  const directory = await smallLog('level');
  await rm(join(directory, 'log'), { recursive: true });
  const detail = expect.stringMatching(/index 5 was acknowledged$/);
  await expect(openLog(directory)).rejects.toMatchObject({ code: 'damaged', damage: { detail } });
});
