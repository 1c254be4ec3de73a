/** Fetches, snapshots and compactions that meet other writes. */
import type { LogWrite } from '@understudy/raft-node';
import type { Done } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import type { LogStore } from '../src/index.js';
import { MAX_HASH_BYTES } from '../src/records/snapshot-record.js';
import {
  appendOf,
  entriesFrom,
  hardStateOf,
  MemoryDisk,
  MemoryProcess,
  readWhole,
  reopened,
  snapshotAt,
  writeOf,
} from './memory-log.js';

const ALL = 1 << 30;
const ignore: Done = () => {};

/** Entries 1 to 100 of term 1, of which the first 30 are not in memory. */
function filled(disk = new MemoryDisk()): MemoryProcess {
  const process = new MemoryProcess(disk).open({ tailBytes: 64 * 1024 });
  process.append(writeOf({ entries: entriesFrom(1, 100, 1, 1000), hardState: hardStateOf(1, 0, 0) }));
  return process;
}

describe('a fetch', () => {
  /** Entries 5 to 8 are read before the write, and arrive after it. */
  function fetchAround(write: LogWrite): MemoryProcess {
    const process = filled();
    const { log, store, queue } = process;
    const cursor = store.cursor.bind(store);
    const arrivals: (() => void)[] = [];
    const slow: LogStore['cursor'] = (range) => {
      const real = cursor(range);
      return {
        next: (count, done) => real.next(count, (error, records) => arrivals.push(() => done(error, records))),
        close: () => real.close(),
      };
    };
    const outcomes: (Error | null)[] = [];
    Object.assign(store, { cursor: slow });
    log.fetch(5, 9, ALL, (error) => outcomes.push(error));
    queue.drain();
    Object.assign(store, { cursor });
    process.append(write);
    for (const arrive of arrivals) arrive();
    expect(outcomes).toEqual([null]);
    return process;
  }

  test('keeps its entries if the log has only grown meanwhile', () => {
    expect(fetchAround(appendOf(101, 1)).log.entries(5, 9, ALL)).toEqual(entriesFrom(5, 4, 1, 1000));
  });

  const others = entriesFrom(5, 100, 1, 999);

  test.each([
    ['an append', writeOf({ entries: others })],
    ['a snapshot', writeOf({ snapshot: snapshotAt(4, 1), entries: others })],
  ])('drops entries that %s has replaced meanwhile, even with others of the same term', (_name, write) => {
    const process = fetchAround(write);
    expect(process.log.entries(5, 9, ALL)).toBe('pending');
    process.log.fetch(5, 9, ALL, ignore);
    process.queue.drain();
    expect(process.log.entries(5, 9, ALL)).toEqual(others.slice(0, 4));
  });
});

describe('a snapshot', () => {
  test.each([4, 200])('at %i leaves nothing of the old log in memory, and stays when entries follow', (index) => {
    const process = filled();
    const { log, queue } = process;
    log.fetch(5, 9, ALL, ignore);
    queue.drain();
    process.append(writeOf({ snapshot: snapshotAt(index, 2), hardState: hardStateOf(2, 0, index) }));
    expect(log.statistics()).toMatchObject({ tailBytes: 0, readCacheBytes: 0 });
    process.append(appendOf(index + 1, 2, 2));
    expect([log.snapshot, readWhole(process)]).toEqual([snapshotAt(index, 2), entriesFrom(index + 1, 2, 2)]);
  });

  test('install with the longest allowed hash stays pending across appends and a restart', () => {
    const disk = new MemoryDisk();
    const process = filled(disk);
    const intent = { ...snapshotAt(200, 1), hash: 'a'.repeat(MAX_HASH_BYTES) };
    process.log.beginInstall(intent, ignore);
    process.queue.drain();
    process.append(appendOf(101, 1));
    expect([process.log.pendingInstall, reopened(disk, process).log.pendingInstall]).toEqual([intent, intent]);
  });
});

describe('a compaction', () => {
  test.each([55, 60])('at %i is harmless if a queued snapshot covers it, also among queued entries', (index) => {
    const { log, queue } = filled();
    const outcomes: (Error | null)[] = [];
    log.append({ ...appendOf(50, 5, 2), hardState: hardStateOf(2, 0, 0) }, ignore);
    log.append(writeOf({ snapshot: snapshotAt(60, 2) }), ignore);
    log.compact(index, (error) => outcomes.push(error));
    queue.drain();
    expect([outcomes, log.firstIndex(), log.lastIndex()]).toEqual([[null], 61, 60]);
  });

  test('is refused at the call if the batch that is being written removes its entry', () => {
    const { log, queue, store } = filled();
    Object.assign(store, { batch: () => {} });
    log.append({ ...appendOf(50, 1, 2), hardState: hardStateOf(2, 0, 0) }, ignore);
    queue.drain();
    expect(() => log.compact(80, ignore)).toThrow('compaction at 80, but the log ends at 50');
  });

  test('lets all remaining entries be replaced, although the record before them is deleted', () => {
    const disk = new MemoryDisk();
    const process = filled(disk);
    process.log.compact(90, ignore);
    process.queue.drain();
    process.append({ ...appendOf(91, 2, 2), hardState: hardStateOf(2, 0, 90) });
    expect(readWhole(reopened(disk, process))).toEqual(entriesFrom(91, 2, 2));
  });
});

test('appendAgeMs is 0 for a write of only the commit index', () => {
  const process = filled();
  const { log, queue } = process;
  const ages: number[] = [];
  log.append(writeOf({ hardState: hardStateOf(1, 0, 9), mustSync: false }), () => ages.push(log.appendAgeMs()));
  process.nowMs += 7;
  queue.drain();
  expect(ages).toEqual([0]);
});
