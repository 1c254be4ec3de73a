/** A log stays on its engine, or is moved to the other on request, whatever interrupts it. */
import { cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Disk, type Done, openLevelStore, type StoreRange, systemDisk } from '@understudy/store';
import { completed, readRange } from '@understudy/store/testing';
import { expect, test } from 'vitest';
import { WalLevel } from '../src/index.js';
import { closedLog, outcomeOf } from './closed-log.js';
import { appendOf, MEMBER, snapshotAt, writeOf } from './memory-log.js';
import { append, close, ENGINES, openLog, temporaryDirectory } from './wal-directory.js';

async function recordsInLevel(directory: string): Promise<number> {
  const store = await openLevelStore(join(directory, 'log'));
  const { length } = await readRange(store);
  await completed((done) => store.close(done));
  return length;
}

const CONVERT = { identity: MEMBER, convert: true };
const TO_LEVEL = { ...CONVERT, engine: 'level' } as const;

test('a start leaves a log in LevelDB where it is', async () => {
  const directory = await closedLog('level');
  const log = await openLog(directory);
  expect([log.engine, log.format]).toEqual(['level', 1]);
  await close(log);
  expect(await readdir(directory)).not.toContain('segments');
  expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
});

test('a log in LevelDB is converted completely, and LevelDB keeps one record', async () => {
  const directory = await closedLog('level');
  await close(await openLog(directory, CONVERT));
  expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
  expect(await readdir(directory)).toContain('segments');
  expect(await recordsInLevel(directory)).toBe(1);
  expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
});

test('a log in segments is converted completely, and the segments are deleted', async () => {
  const directory = await closedLog('segments');
  const log = await openLog(directory, TO_LEVEL);
  expect([log.engine, log.format]).toEqual(['level', 1]);
  await close(log);
  expect((await readdir(directory)).filter((name) => name.startsWith('segments'))).toEqual([]);
  expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
});

test('open deletes segments left by a conversion to LevelDB, so they are never mistaken for the log', async () => {
  const directory = await closedLog('segments');
  const kept = await temporaryDirectory();
  await cp(join(directory, 'segments'), kept, { recursive: true });
  await close(await openLog(directory, TO_LEVEL));
  await cp(kept, join(directory, 'segments'), { recursive: true });
  expect(await outcomeOf(directory)).toEqual({ error: null, same: true });
  expect(await readdir(directory)).not.toContain('segments');
});

test('without disk space for a conversion, the log stays in segments', async () => {
  const directory = await closedLog('segments');
  const log = await WalLevel.open({ directory, disk: { ...systemDisk, freeBytes: async () => 300_000 } }, TO_LEVEL);
  await append(log, appendOf(121, 1));
  await close(log);
  expect([log.engine, await recordsInLevel(directory)]).toEqual(['segments', 1]);
});

test.each(ENGINES)('a conversion to %s keeps the snapshot and the pending install', async (engine) => {
  const directory = await temporaryDirectory();
  const first = await openLog(directory, { engine: engine === 'level' ? 'segments' : 'level' });
  await append(first, writeOf({ snapshot: snapshotAt(500, 3) }));
  await append(first, appendOf(501, 3, 3));
  const intent = { ...snapshotAt(900, 3), hash: new Uint8Array([1, 2]) };
  await completed((done) => first.beginInstall(intent as never, done));
  await close(first);
  const moved = await openLog(directory, { engine, convert: true });
  expect(moved.engine).toBe(engine);
  await close(moved);
  const log = await openLog(directory);
  expect([log.firstIndex(), log.lastIndex(), log.snapshot?.index, log.pendingInstall?.index]).toEqual([
    501, 503, 500, 900,
  ]);
});

/** Every change of a file fails from the given one on, as if the process had ended there. */
function endingDisk(changes: number): Disk {
  let left = changes;
  const step = (): void => {
    left -= 1;
    if (left < 0) throw new Error('the process has ended');
  };
  const guarded = ['allocate', 'rename', 'remove', 'makeFolder'] as const;
  const disk = { ...systemDisk };
  for (const name of guarded) {
    const work = systemDisk[name] as (...given: unknown[]) => Promise<never>;
    Object.assign(disk, {
      [name]: async (...given: unknown[]) => {
        step();
        return work(...given);
      },
    });
  }
  disk.openStore = async (path, options) => {
    const store = await systemDisk.openStore(path, options);
    const { batch, clear, reclaim } = store;
    const counted =
      <Given extends unknown[]>(call: (...given: Given) => void) =>
      (...given: Given): void => {
        try {
          step();
        } catch (error) {
          (given.at(-1) as (error: unknown) => void)(error);
          return;
        }
        call.apply(store, given);
      };
    return Object.assign(store, { batch: counted(batch), clear: counted(clear), reclaim: counted(reclaim) });
  };
  return disk;
}

test('a conversion that is interrupted at any step loses nothing, and can be retried', {
  tags: 'campaign',
}, async () => {
  const former = await closedLog('level');
  let finished = false;
  for (let changes = 0; !finished; changes += 1) {
    const directory = await temporaryDirectory();
    await cp(former, directory, { recursive: true });
    finished = await WalLevel.open({ directory, disk: endingDisk(changes) }, CONVERT).then(
      async (log) => {
        await close(log);
        return true;
      },
      () => false,
    );
    expect(await outcomeOf(directory), `after ${changes} changes`).toEqual({ error: null, same: true });
    await close(await openLog(directory, CONVERT));
    expect(await outcomeOf(directory), `after ${changes} changes`).toEqual({ error: null, same: true });
    expect(await recordsInLevel(directory), `after ${changes} changes`).toBe(1);
    expect(changes).toBeLessThan(40);
  }
});

test('if open is interrupted before it frees the space of a converted log, the next open frees it', async () => {
  const directory = await closedLog('level');
  let calls = 0;
  const openStore: Disk['openStore'] = async (path, options) => {
    const store = await systemDisk.openStore(path, options);
    const reclaim = store.reclaim.bind(store);
    return Object.assign(store, {
      reclaim: (range: StoreRange, done: Done) => {
        calls += 1;
        if (calls === 1) done(new Error('the process has ended'));
        else reclaim(range, done);
      },
    });
  };
  const disk = { ...systemDisk, openStore };
  await expect(WalLevel.open({ directory, disk }, CONVERT)).rejects.toThrow('the process has ended');
  for (let start = 0; start < 2; start++) await close(await WalLevel.open({ directory, disk }, CONVERT));
  expect(calls).toBe(2);
  expect(await recordsInLevel(directory)).toBe(1);
});

test('without disk space for a conversion, the log stays in LevelDB, and can be converted later', async () => {
  const directory = await closedLog('level');
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  const openLogFile: Disk['openLog'] = async (path, options) => {
    const file = await systemDisk.openLog(path, options);
    return { ...file, write: (_position, _bytes, done) => done(full) };
  };
  const disk = { ...systemDisk, openLog: openLogFile };
  // As after a move that ended before LevelDB's state record was deleted.
  await cp(join(await closedLog('segments'), 'segments'), join(directory, 'segments'), { recursive: true });
  const log = await WalLevel.open({ directory, disk }, CONVERT);
  await append(log, appendOf(121, 1));
  await close(log);
  expect((await readdir(directory)).filter((name) => name.startsWith('segments'))).toEqual([]);
  const moved = await openLog(directory, CONVERT);
  expect([moved.verdict, moved.lastIndex()]).toEqual(['clean', 121]);
  expect(await readdir(directory)).toContain('segments');
});
