/** An open log: what is synced, what a fetch brings, and how compacted entries are deleted. */
import { entrySize } from '@understudy/raft-core';
import type { LogWrite } from '@understudy/raft-node';
import { type Done, StoreError } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import type { LogStore } from '../src/index.js';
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

const BROKEN = new StoreError('io', 'Input/output error');
const ALL = 1 << 30;
const ignore: Done = () => {};

/** Entries 1 to 400 of term 1, of which fewer than the last 70 are in memory. */
function filled(disk = new MemoryDisk()): MemoryProcess {
  const process = new MemoryProcess(disk).open({ tailBytes: 64 * 1024, reclaimStepEntries: 16 });
  process.append(writeOf({ entries: entriesFrom(1, 400, 1, 1000), hardState: hardStateOf(1, 0, 0) }));
  return process;
}

function outcomeOf({ queue }: MemoryProcess, call: (done: Done) => void): Error | null | undefined {
  let outcome: Error | null | undefined;
  call((error) => {
    outcome = error;
  });
  queue.drain();
  return outcome;
}

const fetch = (process: MemoryProcess, lo: number, hi: number, maxBytes = ALL) =>
  outcomeOf(process, (done) => process.log.fetch(lo, hi, maxBytes, done));
const compact = (process: MemoryProcess, index: number) =>
  outcomeOf(process, (done) => process.log.compact(index, done));
const replace = ({ store }: MemoryProcess, methods: Partial<LogStore>) => Object.assign(store, methods);

/** Gives entry 5 another record, or none. */
function spoil(process: MemoryProcess, value: Uint8Array | null): void {
  const key = entryKey(5);
  const write = value === null ? ({ type: 'del', key } as const) : ({ type: 'put', key, value } as const);
  outcomeOf(process, (done) => process.store.batch([write], { sync: true }, done));
}

describe('a write', () => {
  test.each<[string, Partial<LogWrite>]>([
    ['a new term', { hardState: hardStateOf(2, 0, 0) }],
    ['a vote', { hardState: hardStateOf(1, 5, 0) }],
    ['an entry', { entries: [entryAt(401)] }],
    ['a snapshot', { snapshot: snapshotAt(500, 1) }],
  ])('of %s is synced even if the caller does not ask for it', (_name, write) => {
    const process = filled();
    process.append(writeOf({ ...write, mustSync: false }));
    expect(process.log.statistics().batches).toBe(2);
  });

  test('of entries keeps a vote that shares its batch', () => {
    const process = filled();
    process.log.append(writeOf({ hardState: hardStateOf(2, 5, 0) }), ignore);
    process.append(appendOf(401, 1, 2));
    expect(process.log.hardState).toEqual(hardStateOf(2, 5, 0));
  });

  test('can replace the last entry alone', () => {
    const process = filled();
    process.append(appendOf(400, 1, 2));
    expect([process.log.term(400), process.log.entries(400, 401, ALL)]).toEqual([2, [entryAt(400, 2)]]);
  });

  test('of a snapshot at the beginning of the log replaces all entries', () => {
    const process = filled();
    compact(process, 10);
    process.append(writeOf({ snapshot: snapshotAt(10, 1), entries: entriesFrom(11, 2, 2) }));
    expect([process.log.term(11), readWhole(process)]).toEqual([2, entriesFrom(11, 2, 2)]);
  });

  test('of an install is refused if its hash is too long to be read back', () => {
    const { log } = filled();
    expect(() => log.beginInstall({ ...snapshotAt(500, 1), hash: 'a'.repeat(1025) }, ignore)).toThrow('too long');
    expect(log.pendingInstall).toBeNull();
  });

  test('of entries keeps a pending install, and abandonInstall is durable', () => {
    const disk = new MemoryDisk();
    const first = filled(disk);
    const intent = { ...snapshotAt(500, 1), hash: 'beef' };
    outcomeOf(first, (done) => first.log.beginInstall(intent, done));
    first.append(appendOf(401, 1));
    const second = reopened(disk, first);
    expect(second.log.pendingInstall).toEqual(intent);
    outcomeOf(second, (done) => second.log.abandonInstall(done));
    expect([second.log.pendingInstall, reopened(disk, second).log.pendingInstall]).toEqual([null, null]);
  });

  test.each([
    ['missing entry at index 5: the record is gone', null],
    ['unreadable entry at index 5: the record has a wrong checksum', new Uint8Array(40)],
  ])('fails the log if reading the preceding entry reports: %s', (text, record) => {
    const process = filled();
    spoil(process, record);
    expect(process.append(appendOf(6, 1, 2))).toMatchObject({
      code: 'damaged',
      message: `the log failed, and takes nothing more: log: ${text}`,
      damage: { index: 5 },
    });
  });

  test('is timed from the start of its sync', () => {
    const process = filled();
    process.log.append(appendOf(401, 1), ignore);
    process.queue.step();
    process.nowMs += 7;
    process.queue.drain();
    expect(process.log.statistics().lastSyncMs).toBe(7);
  });

  test('is skipped if it changes nothing', () => {
    const process = filled();
    expect(outcomeOf(process, (done) => process.log.endRecovery(done))).toBeNull();
    process.append(writeOf({ hardState: hardStateOf(1, 0, 0), mustSync: false }));
    outcomeOf(process, (done) => process.log.close(done));
    expect(process.log.statistics().batches).toBe(1);
    expect(fetch(process, 1, 2)).toMatchObject({ code: 'closed', message: 'log: the log is closed' });
  });

  test('of a commit index that is still queued is saved by close', () => {
    const disk = new MemoryDisk();
    const process = filled(disk);
    process.log.append(writeOf({ hardState: hardStateOf(1, 0, 9), mustSync: false }), ignore);
    outcomeOf(process, (done) => process.log.close(done));
    expect(reopened(disk, process).log.hardState.commit).toBe(9);
  });
});

describe('a fetch', () => {
  test('reads a long range completely, within the byte limit', () => {
    const process = filled();
    fetch(process, 1, 301);
    expect(process.log.entries(1, 301, ALL)).toHaveLength(300);
    fetch(process, 301, 320, 2 * entrySize(entryAt(301, 1, 1000)));
    expect(process.log.statistics().fetchedEntries).toBe(302);
  });

  test('reads nothing that is compacted, cached, in memory or empty', () => {
    const process = filled();
    compact(process, 10);
    fetch(process, 11, 20);
    replace(process, { cursor: () => expect.unreachable() });
    const outcomes = [fetch(process, 5, 9), fetch(process, 11, 20), fetch(process, 399, 401), fetch(process, 30, 30)];
    expect(outcomes).toEqual([null, null, null, null]);
    expect(process.log.entries(399, 399, ALL)).toBe('unavailable');
  });

  const foreign = new Uint8Array(ENTRY_HEADER_BYTES + 20);
  writeEntry(foreign, 0, entryAt(5, 3), new RollingChain(CHAIN_START));

  test.each([
    ['missing entry at index 5: the record is gone', null, 6],
    ['missing entry at index 5: the record is gone', null, 9],
    ['unreadable entry at index 5: the record has a wrong checksum', new Uint8Array(40), 9],
    ['broken-chain entry at index 5: term 3 does not follow', foreign, 9],
  ])('reports %s', (text, record, hi) => {
    const process = filled();
    spoil(process, record);
    expect(fetch(process, 1, hi)).toMatchObject({ code: 'damaged', message: `log: ${text}` });
  });

  test('does not keep an intact record of another term', () => {
    const process = filled();
    spoil(process, foreign);
    fetch(process, 5, 6);
    expect(process.log.entries(5, 6, ALL)).toBe('pending');
  });

  test.each<[string, LogStore['cursor']]>([
    ['its read', () => ({ next: (_count, done) => done(BROKEN, []), close: () => {} })],
    [
      'its cursor',
      () => {
        throw BROKEN;
      },
    ],
  ])('fails with io if %s fails', (_name, cursor) => {
    const process = filled();
    replace(process, { cursor });
    expect(fetch(process, 1, 9)).toMatchObject({ code: 'io', message: 'fetch from log: Input/output error' });
  });

  test.each<[string, (process: MemoryProcess) => unknown]>([
    ['compacted', (process) => compact(process, 20)],
    ['replaced', (process) => process.append(appendOf(3, 1, 2))],
    ['being replaced', ({ log, queue }) => [log.append(appendOf(3, 1, 2), ignore), queue.step()]],
  ])('reports no damage for entries that are gone because they are %s', (_name, meanwhile) => {
    const process = filled();
    const reads: (() => void)[] = [];
    const outcomes: (Error | null)[] = [];
    replace(process, { cursor: () => ({ next: (_count, done) => reads.push(() => done(null, [])), close: () => {} }) });
    process.log.fetch(5, 9, ALL, (error) => outcomes.push(error));
    meanwhile(process);
    for (const read of reads) read();
    expect(outcomes).toEqual([null]);
  });
});

describe('a compaction', () => {
  test('frees the memory of its entries', () => {
    const process = filled();
    fetch(process, 1, 9);
    compact(process, 400);
    expect(process.log.statistics()).toMatchObject({ tailBytes: 0, readCacheBytes: 0 });
  });

  test('is refused at an entry that is about to be replaced', () => {
    const { log } = filled();
    log.append(appendOf(400, 1, 2), ignore);
    expect(() => log.compact(400, ignore)).toThrow('entries from 400 on are not durable yet');
  });

  test('of a single entry deletes its record, each time', () => {
    const process = filled();
    for (const index of [1, 2]) {
      compact(process, index);
      expect([process.log.firstIndex(), process.store.getSync(entryKey(index))]).toEqual([index + 1, undefined]);
    }
  });

  /** Entries up to 40 are compacted, and each step of their deletion waits for the test. */
  function reclaiming(): { process: MemoryProcess; steps: Done[] } {
    const process = filled();
    const steps: Done[] = [];
    replace(process, { clear: (_range, done) => steps.push(done) });
    compact(process, 40);
    return { process, steps };
  }

  test('extends a running deletion instead of starting a concurrent one', () => {
    const { process, steps } = reclaiming();
    compact(process, 50);
    expect([steps.length, process.log.statistics().unreclaimedEntries]).toEqual([1, 50]);
    steps[0]?.(null);
    expect([steps.length, process.log.statistics().unreclaimedEntries]).toEqual([2, 34]);
  });

  test('fails the log if a deletion fails', () => {
    const { process, steps } = reclaiming();
    steps[0]?.(BROKEN);
    expect(process.log.failure?.code).toBe('failed');
  });

  test.each([null, BROKEN])('stops deleting at close, and ignores the in-flight result (%s)', (outcome) => {
    const { process, steps } = reclaiming();
    process.log.close(ignore);
    steps[0]?.(outcome);
    expect([steps.length, process.log.failure]).toEqual([1, null]);
  });
});
