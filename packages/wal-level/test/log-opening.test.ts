/** What a start says about damage, what it keeps, and what it writes. */
import { StoreError, type StoreWrite } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import type { LogStore } from '../src/index.js';
import { decodeHighWater, encodeHighWater, type HighWater, SLOT_BYTES } from '../src/records/high-water.js';
import { entryKey, INSTALL_KEY, SNAPSHOT_KEY, STATE_KEY } from '../src/records/keys.js';
import { encodeSnapshot } from '../src/records/snapshot-record.js';
import {
  appendOf,
  entriesFrom,
  hardStateOf,
  MEMBER,
  MemoryDisk,
  MemoryProcess,
  readWhole,
  reopened,
  snapshotAt,
  writeOf,
} from './memory-log.js';

const INTENT = { ...snapshotAt(30, 3), hash: 'beef' };
const GARBAGE = new Uint8Array(40);
const put = (key: Uint8Array, value: Uint8Array): StoreWrite => ({ type: 'put', key, value });
const del = (key: Uint8Array): StoreWrite => ({ type: 'del', key });

/** Three batches: the start; a snapshot at 10, entries 11 to 15 and a vote; an announced install. Then `changes`. */
function written(...changes: StoreWrite[]): [MemoryDisk, MemoryProcess] {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open();
  const entries = entriesFrom(11, 5, 2);
  process.append(writeOf({ snapshot: snapshotAt(10, 2), entries, hardState: hardStateOf(2, 5, 10) }));
  process.log.beginInstall(INTENT, () => {});
  process.queue.drain();
  if (changes.length > 0) process.store.batch(changes, { sync: true }, () => {});
  process.queue.drain();
  return [disk, process];
}

function slotsOf({ highWater }: MemoryDisk): (HighWater | null)[] {
  return [0, SLOT_BYTES].map((at) => {
    const read = decodeHighWater(highWater.content?.subarray(at, at + SLOT_BYTES) ?? GARBAGE);
    return read.ok ? read.value : null;
  });
}

describe('a refusal names', () => {
  test.each<[string, ...StoreWrite[]]>([
    ['missing entry at index 13: entries go on to 15', del(entryKey(13))],
    ['missing entry at index 15: entries go on to 15', del(entryKey(15)), put(entryKey(16), GARBAGE)],
    ['resurrected entry at index 16: the log ends at 15', put(entryKey(16), GARBAGE)],
    ['unreadable entry at index 13: the record of 40 bytes has a wrong checksum', put(entryKey(13), GARBAGE)],
    ['unreadable entry at index 13: a key is not that of an entry', put(Uint8Array.of(...entryKey(12), 0), GARBAGE)],
    ['unreadable state: the state record has a wrong checksum', put(STATE_KEY, GARBAGE)],
    ['missing state at index 1: there is no state record; batch 3 with index 15 was acknowledged', del(STATE_KEY)],
    ['unreadable state: the state record belongs in another place', put(STATE_KEY, encodeSnapshot(snapshotAt(8, 2)))],
    ['missing snapshot at index 10: the state record refers to it', del(SNAPSHOT_KEY)],
    ['unreadable install at index 30: the record has a wrong checksum', put(INSTALL_KEY, GARBAGE)],
    [
      'contradiction snapshot at index 10: the record is of index 8',
      put(SNAPSHOT_KEY, encodeSnapshot(snapshotAt(8, 2))),
    ],
  ])('%s', (text, ...changes) => {
    expect(reopened(...written(...changes)).error).toMatchObject({ code: 'damaged', message: `log: ${text}` });
  });

  test.each<[string, Partial<HighWater>]>([
    [
      'lost-tail entry at index 16: the log is at batch 3 and ends at 15; batch 4 with index 20 was acknowledged',
      { counter: 4, lastIndex: 20 },
    ],
    ['contradiction state: term 2 with vote 5, after term 2 with vote 6', { vote: 6 }],
    ['contradiction high-water at index 14: batch 3 ends at 15; it was acknowledged at 14', { lastIndex: 14 }],
  ])('%s', (text, change) => {
    const [disk, process] = written();
    const newest = slotsOf(disk).find((slot) => slot?.counter === 3) as HighWater;
    for (const at of [0, SLOT_BYTES]) disk.highWater.content?.set(encodeHighWater({ ...newest, ...change }), at);
    expect(reopened(disk, process).error?.message).toBe(`log: ${text}`);
  });

  test.each([
    ['missing high-water: neither high-water.0 nor high-water.1 is there; the log is at batch 3', null],
    ['unreadable high-water: neither high-water.0 nor high-water.1 is intact', new Uint8Array(2 * SLOT_BYTES)],
  ])('%s', (text, content) => {
    const [disk, process] = written();
    disk.highWater.content = content;
    expect(reopened(disk, process).error?.message).toBe(`log: ${text}`);
  });

  test.each<[string, StoreWrite[]]>([
    ['there are entries up to 15', []],
    ['the log is empty after start 1 of this directory', [11, 12, 13, 14, 15].map((index) => del(entryKey(index)))],
  ])('a log without state and high-water record: %s', (text, changes) => {
    const [disk, process] = written(del(STATE_KEY), ...changes);
    disk.highWater.content = null;
    expect(reopened(disk, process).error?.message).toBe(`log: missing state at index 1: ${text}`);
  });
});

test('a recovery keeps the entries before the damage, and forgets snapshot and install for good', () => {
  const [disk, process] = written(put(INSTALL_KEY, GARBAGE));
  const first = reopened(disk, process, { recover: true });
  expect([first.log.snapshot, first.log.term(15), readWhole(first)]).toEqual([null, 2, entriesFrom(11, 5, 2)]);
  expect(reopened(disk, first).error).toBeNull();
  expect(reopened(...written(del(SNAPSHOT_KEY)), { recover: true }).log.pendingInstall).toBeNull();
});

test('newClusterId ends the recovery, and the original cluster id is remembered', () => {
  const [disk, process] = written(del(entryKey(13)));
  const moved = reopened(disk, process, { recover: true, newClusterId: 8 });
  expect([moved.log.recovering, moved.log.lastIndex()]).toEqual([null, 12]);
  expect(moved.log.identity).toMatchObject({ clusterId: 8, formerClusterId: 7 });
  const again = reopened(disk, moved, { member: { ...MEMBER, clusterId: 8 }, newClusterId: 9 });
  expect(again.log.identity).toMatchObject({ clusterId: 9, formerClusterId: 7 });
});

test('a torn batch is dropped, and the snapshot and the install stay', () => {
  const [disk, process] = written();
  const before = disk.highWater.content?.slice() ?? null;
  process.append(appendOf(16, 2, 2));
  process.store.batch([del(entryKey(16))], { sync: true }, () => {});
  process.queue.drain();
  disk.highWater.content = before;
  const { loaded, log } = reopened(disk, process);
  expect([loaded?.verdict, log.lastIndex()]).toEqual(['torn-tail-dropped', 15]);
  expect([log.snapshot, log.pendingInstall]).toEqual([snapshotAt(10, 2), INTENT]);
});

describe('the high-water record', () => {
  const batches = (disk: MemoryDisk) => slotsOf(disk).map((slot) => slot?.counter ?? -1);

  test('of each start and each batch replaces the older slot, and survives a power cut after a start', () => {
    const [disk, first] = written();
    let process = first;
    for (const batch of [4, 5, 6]) {
      process = reopened(disk, process);
      disk.highWater.crash();
      expect(batches(disk).sort()).toEqual([batch - 1, batch]);
    }
    for (const batch of [7, 9]) {
      process.append(appendOf(16, 1, batch));
      expect(batches(disk).sort()).toEqual([batch - 1, batch]);
      process = reopened(disk, process);
    }
  });

  test.each([0, 1])('is written to both slots if slot %i was lost', (slot) => {
    const [disk, process] = written();
    disk.highWater.content?.fill(0, slot * SLOT_BYTES, (slot + 1) * SLOT_BYTES);
    reopened(disk, process);
    expect(batches(disk)).toEqual([4, 4]);
  });
});

test.each([
  ['its own batch', () => written()],
  ['the deletion of damaged entries', () => written(del(entryKey(13)))],
])('a start fails if %s fails', (_name, prepare) => {
  const [disk, before] = prepare();
  before.kill();
  const process = new MemoryProcess(disk);
  const { store } = process;
  const batch = store.batch.bind(store);
  const failOnce: LogStore['batch'] = (_writes, _options, done) => {
    Object.assign(store, { batch });
    done(new StoreError('full', 'No space left'));
  };
  Object.assign(store, { batch: failOnce });
  expect(process.open({ recover: true }).error).toMatchObject({ code: 'full', message: 'open log: No space left' });
});
