/** What a start finds of terms and chains, and how it ends if a device or its caller fails. */
import { StoreError } from '@understudy/store';
import { runNow } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { type LoadDeps, loadLog, type WalError } from '../src/index.js';
import { CHAIN_START, chainAfterSnapshot } from '../src/records/chain.js';
import { STATE_KEY } from '../src/records/keys.js';
import { entryAt, hardStateOf, MemoryDisk, MemoryProcess, reopened, snapshotAt, writeOf } from './memory-log.js';
import { loadOptionsOf, WatchedDevices } from './watched-log.js';

const BROKEN = new StoreError('io', 'Input/output error');

test('reopening restores the term of every entry, even if each entry has a different term', () => {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open();
  const entries = [entryAt(1, 1), entryAt(2, 4), entryAt(3, 7)];
  process.append(writeOf({ entries, hardState: hardStateOf(7, 0, 0) }));
  const { log } = reopened(disk, process);
  expect(entries.map(({ index }) => log.term(index))).toEqual([1, 4, 7]);
});

test.each([
  ['that of a new log', 0, 0, CHAIN_START],
  ['the hash of its index and term', 10, 2, chainAfterSnapshot(10, 2)],
])('the chain begins with %s after a snapshot at %i', (_name, index, term, chain) => {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open();
  process.append(writeOf({ snapshot: snapshotAt(index, term), hardState: hardStateOf(term, 0, index) }));
  expect(reopened(disk, process).loaded?.state.anchor).toEqual({ index, term, chain });
});

test('a used log that looks new, since its state and high-water records are lost, is opened as recovering', () => {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open();
  process.store.batch([{ type: 'del', key: STATE_KEY }], { sync: true }, () => {});
  process.queue.drain();
  disk.highWater.content = null;
  const { loaded, log } = reopened(disk, process, { recover: true });
  expect([loaded?.verdict, log.recovering?.voteProven]).toEqual(['recovering', false]);
});

describe('a start', () => {
  function withFailingHighWater(): LoadDeps {
    const devices = new WatchedDevices(runNow);
    devices.faults.set('synced high-water', BROKEN);
    return devices;
  }

  function withFailingReads(): LoadDeps {
    const { store, highWater } = new WatchedDevices(runNow);
    const cursor: LoadDeps['store']['cursor'] = () => ({ next: (_count, done) => done(BROKEN, []), close: () => {} });
    return { store: { ...store, cursor }, highWater };
  }

  test.each([
    ['its high-water record cannot be written', withFailingHighWater],
    ['its entries cannot be read', withFailingReads],
  ])('fails with the cause if %s', (_name, newDeps) => {
    const outcomes: unknown[] = [];
    loadLog(newDeps(), loadOptionsOf(), (error, log) => outcomes.push({ error, log }));
    const error = { code: 'io', message: 'open log: Input/output error', cause: BROKEN };
    expect(outcomes).toMatchObject([{ error, log: null }]);
  });

  test.each([
    ['succeeds', () => new WatchedDevices(runNow), undefined],
    ['fails', withFailingHighWater, 'io'],
  ])('that %s calls back once, even if the callback throws', (_name, newDeps, code) => {
    const codes: (string | undefined)[] = [];
    const done = (error: WalError | null): never => {
      codes.push(error?.code);
      throw new Error('a fault of the caller');
    };
    expect(() => loadLog(newDeps(), loadOptionsOf(), done)).toThrow('a fault of the caller');
    expect(codes).toEqual([code]);
  });
});
