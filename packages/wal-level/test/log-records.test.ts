import { describe, expect, test } from 'vitest';
import { CHAIN_START, RollingChain } from '../src/records/chain.js';
import { entryKey } from '../src/records/keys.js';
import { ENTRY_HEADER_BYTES, writeEntry } from '../src/records/record.js';
import {
  appendOf,
  entriesFrom,
  entryAt,
  hardStateOf,
  MemoryDisk,
  MemoryProcess,
  readWhole,
  reopened,
  snapshotAt,
  writeOf,
} from './memory-log.js';

function opened(options: Parameters<MemoryProcess['open']>[0] = {}) {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open(options);
  return { disk, process, log: process.log };
}

describe('memory', () => {
  test('a fetch that overlaps an in-flight truncation reports no damage', () => {
    const { disk, process, log } = opened({ tailBytes: 64 * 1024 });
    for (let first = 1; first < 2000; first += 100)
      process.append(writeOf({ entries: entriesFrom(first, 100, 1, 100) }));
    const records = () => disk.medium.view().length;
    const before = records();
    log.append(appendOf(500, 1, 2), () => {});
    while (records() === before) process.queue.step();
    expect(log.lastIndex()).toBe(2000);
    const outcomes: unknown[] = [];
    log.fetch(1, 1200, 1 << 20, (error) => outcomes.push(error));
    process.queue.drain();
    expect([outcomes, log.lastIndex()]).toEqual([[null], 500]);
    expect(readWhole(process).length).toBe(500);
  });

  test('a record that went bad on disk is found by the fetch', () => {
    const { disk, process, log } = opened({ tailBytes: 64 * 1024 });
    for (let first = 1; first < 2000; first += 100)
      process.append(writeOf({ entries: entriesFrom(first, 100, 1, 100) }));
    const record = disk.medium.view()[30];
    const value = record?.value.slice() ?? new Uint8Array();
    value[60] = (value[60] ?? 0) ^ 1;
    disk.medium.damage(record?.key ?? value, value);
    let error: Error | null = null;
    log.fetch(10, 100, 1 << 20, (failure) => {
      error = failure;
    });
    process.queue.drain();
    expect(error).toMatchObject({ code: 'damaged', damage: { what: 'unreadable', where: 'entry', index: 31 } });
  });
});

test('a fetch detects a record with a valid checksum that breaks the hash chain', () => {
  const { disk, process, log } = opened({ tailBytes: 64 * 1024 });
  for (let first = 1; first < 2000; first += 100) process.append(writeOf({ entries: entriesFrom(first, 100, 1, 100) }));
  const foreign = new Uint8Array(ENTRY_HEADER_BYTES + 100);
  writeEntry(foreign, 0, entryAt(31, 1, 100), new RollingChain(CHAIN_START));
  disk.medium.damage(entryKey(31), foreign);
  let error: Error | null = null;
  log.fetch(10, 100, 1 << 20, (failure) => {
    error = failure;
  });
  process.queue.drain();
  expect(error).toMatchObject({ code: 'damaged', damage: { what: 'broken-chain', where: 'entry', index: 31 } });
});

describe('compaction', () => {
  test('advances the first index, keeps the preceding term, and deletes the compacted records', () => {
    const { disk, process, log } = opened({ reclaimStepEntries: 16 });
    process.append(appendOf(1, 100));
    log.compact(70, () => {});
    process.queue.drain();
    expect([log.firstIndex(), log.term(70), log.term(69)]).toEqual([71, 1, 'compacted']);
    expect(log.entries(70, 72, 100)).toBe('compacted');
    expect(disk.medium.view().filter(({ key }) => key[0] === 0x10).length).toBe(30);
    const second = reopened(disk, process);
    expect(second.loaded?.verdict).toBe('clean');
    expect(readWhole(second)).toEqual(entriesFrom(71, 30));
    expect(second.log.term(70)).toBe(1);
  });

  test('a crash between its steps leaves a clean log, and the rest is deleted at the next start', () => {
    const { disk, process, log } = opened({ reclaimStepEntries: 16 });
    process.append(appendOf(1, 100));
    log.compact(90, () => {});
    const entryRecords = () => disk.medium.view().filter(({ key }) => key[0] === 0x10).length;
    while (entryRecords() === 100) process.queue.step();
    expect(entryRecords()).toBe(84);
    process.kill();
    disk.medium.crash();
    expect(entryRecords()).toBe(100);
    const second = new MemoryProcess(disk).open();
    expect([second.loaded?.verdict, second.log.firstIndex(), entryRecords()]).toEqual(['clean', 91, 10]);
  });
});

describe('a snapshot', () => {
  const intent = { ...snapshotAt(2 ** 33, 7), hash: 'beef' };

  test('replaces the log, ends the announced install, and survives restarts', () => {
    const { disk, process, log } = opened();
    process.append(appendOf(1, 20));
    log.beginInstall(intent, () => {});
    process.queue.drain();
    expect(log.pendingInstall).toEqual(intent);
    const second = reopened(disk, process);
    expect(second.log.pendingInstall).toEqual(intent);
    const snapshot = snapshotAt(2 ** 33, 7);
    second.append(
      writeOf({ snapshot, hardState: hardStateOf(7, 0, 2 ** 33), entries: entriesFrom(2 ** 33 + 1, 2, 7) }),
    );
    const third = reopened(disk, second);
    for (const { log } of [second, third]) {
      expect([log.firstIndex(), log.lastIndex(), log.term(2 ** 33)]).toEqual([2 ** 33 + 1, 2 ** 33 + 2, 7]);
      expect([log.pendingInstall, log.snapshot]).toEqual([null, snapshot]);
      expect(log.term(20)).toBe('compacted');
    }
    expect(third.loaded?.verdict).toBe('clean');
    expect(readWhole(third)).toEqual(entriesFrom(2 ** 33 + 1, 2, 7));
    expect(disk.medium.view().filter(({ key }) => key[0] === 0x10).length).toBe(2);
  });

  test.each([
    ['snapshot', 0x21],
    ['install', 0x22],
  ])('whose %s record is lost, or damaged, is damage', (where, key) => {
    const { disk, process, log } = opened();
    process.append(writeOf({ snapshot: snapshotAt(12, 2) }));
    log.beginInstall(intent, () => {});
    process.queue.drain();
    const record = disk.medium.get(Uint8Array.of(key))?.slice() ?? new Uint8Array();
    record[20] = (record[20] ?? 0) ^ 1;
    disk.medium.damage(Uint8Array.of(key), record);
    const second = reopened(disk, process);
    expect(second.error).toMatchObject({ code: 'damaged', damage: { what: 'unreadable', where } });
    disk.medium.damage(Uint8Array.of(key), null);
    const third = reopened(disk, second);
    expect(third.error).toMatchObject({ code: 'damaged', damage: { what: 'missing', where } });
  });
});

describe('a broken last batch that was never acknowledged', () => {
  function tornAfter(first: number) {
    const { disk, process, log } = opened();
    process.append(appendOf(1, 5));
    const before = disk.medium.view().length;
    log.append(writeOf({ entries: entriesFrom(first, 4, 2), hardState: hardStateOf(2, 5, 5) }), () => {});
    while (disk.medium.view().length === before) process.queue.step();
    process.kill();
    disk.medium.damage(entryKey(7), null);
    return disk;
  }

  test('is dropped at the next start, and the log continues without it', () => {
    const disk = tornAfter(6);
    const process = new MemoryProcess(disk).open();
    expect([process.loaded?.verdict, process.log.lastIndex()]).toEqual(['torn-tail-dropped', 5]);
    expect(process.log.hardState).toEqual(hardStateOf(2, 5, 5));
    expect(readWhole(process)).toEqual(entriesFrom(1, 5));
    process.append(appendOf(6, 1, 3));
    const next = reopened(disk, process);
    expect([next.loaded?.verdict, next.log.lastIndex()]).toEqual(['clean', 6]);
  });

  test('is damage if it replaced what was acknowledged', () => {
    expect(new MemoryProcess(tornAfter(4)).open().error).toMatchObject({ code: 'damaged' });
  });
});

describe('a power cut that takes the last acknowledged batch from the store', () => {
  /** The store is as it was one batch before; the high-water record is what was synced of it. */
  function afterPowerCut(paranoid: boolean): MemoryProcess {
    const { disk, process } = opened({ paranoid });
    process.append(appendOf(1, 5));
    const medium = disk.medium.clone();
    process.append(appendOf(6, 1));
    disk.highWater.crash();
    return new MemoryProcess(new MemoryDisk(medium, disk.highWater)).open({ rebooted: true });
  }

  test('is detected with the paranoid option', () => {
    expect(afterPowerCut(true).error).toMatchObject({ code: 'damaged', damage: { what: 'lost-tail', index: 6 } });
  });

  test('goes undetected without the paranoid option while the high-water record lags', () => {
    const { error, log } = afterPowerCut(false);
    expect([error, log.lastIndex()]).toEqual([null, 5]);
  });
});
