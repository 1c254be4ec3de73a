/** Reads that fail, come too late, or find an intact record with a number that is too large. */
import { StoreError } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import type { LogStore } from '../src/index.js';
import { decodeHighWater, newHighWaterFile, SLOT_BYTES } from '../src/records/high-water.js';
import { decodeIdentity, encodeIdentity } from '../src/records/identity.js';
import { ENTRIES_END, entryKey } from '../src/records/keys.js';
import { decodeState, encodeState, NEW_LOG_STATE } from '../src/records/log-state.js';
import { frameRecord, type RecordKind, type RecordRead, unframeRecord } from '../src/records/record.js';
import { decodeInstall, decodeSnapshot, encodeInstall, encodeSnapshot } from '../src/records/snapshot-record.js';
import { appendOf, MEMBER, MEMORY_ENGINES, MemoryProcess, reopened, snapshotAt } from './memory-log.js';

/** The read of a cursor with this number fails. */
function failingAt(read: number, store: LogStore): LogStore {
  let reads = 0;
  return {
    getSync: (key) => store.getSync(key),
    batch: (writes, options, done) => store.batch(writes, options, done),
    clear: (range, done) => store.clear(range, done),
    close: (done) => store.close(done),
    cursor: (range) => {
      const cursor = store.cursor(range);
      return {
        next: (count, done) => {
          if (++reads === read) done(new StoreError('io', 'Input/output error'), []);
          else cursor.next(count, done);
        },
        close: () => cursor.close(),
      };
    },
  };
}

describe.each(MEMORY_ENGINES)('on %s', (_name, newDisk) => {
  test('a failed read during open is an io error, not damage, even with recover', () => {
    const disk = newDisk();
    let process = new MemoryProcess(disk).open();
    process.append(appendOf(1, 600));
    let read = 0;
    do {
      process.kill();
      read += 1;
      process = new MemoryProcess(disk, (store) => failingAt(read, store)).open({ recover: true });
      if (process.error !== null) expect(process.error.code).toBe('io');
    } while (process.error !== null);
    // Two steps of entries, their end, and the search for compacted ones.
    expect(read).toBeGreaterThan(4);
    const { log } = reopened(disk, process);
    expect([log.recovering, log.lastIndex(), log.bootCount]).toEqual([null, 600, 3]);
  });

  test('a closed store gives no cursor', () => {
    const { log, store, queue } = new MemoryProcess(newDisk()).open();
    log.close(() => {});
    queue.drain();
    expect(() => store.cursor({ gte: entryKey(1), lt: ENTRIES_END })).toThrow(
      expect.objectContaining({ code: 'closed' }),
    );
  });
});

const identity = encodeIdentity({ ...MEMBER, directoryId: 'ab'.repeat(16), bootCount: 1, formerClusterId: 0 });
const snapshot = snapshotAt(9, 2);
/** Index, term, and the ids in the four lists. */
const OF_A_SNAPSHOT = [0, 8, 24, 32, 40, 52, 64, 76];

test.each<[string, Uint8Array, (bytes: Uint8Array) => RecordRead<unknown>, number[]]>([
  ['identity', identity, decodeIdentity, [0, 8, 16, 24]],
  ['state', encodeState(NEW_LOG_STATE), decodeState, [0, 8, 16, 24, 32, 40, 56, 64, 80, 88]],
  ['high-water', newHighWaterFile().subarray(0, SLOT_BYTES), decodeHighWater, [0, 8, 24, 32, 40]],
  ['snapshot', encodeSnapshot(snapshot), decodeSnapshot, OF_A_SNAPSHOT],
  ['install', encodeInstall({ ...snapshot, hash: 'beef' }), decodeInstall, OF_A_SNAPSHOT],
])('no number in the %s record may be 2^53', (_name, record, decode, offsets) => {
  const kind = record[1] as RecordKind;
  const intact = unframeRecord(kind, record);
  expect(decode(record).ok).toBe(true);
  for (const at of offsets) {
    const body = Buffer.from(intact.ok ? intact.value : []);
    body.writeBigUInt64LE(2n ** 53n, at);
    expect(decode(frameRecord(kind, body)), `at byte ${at}`).toEqual({ ok: false, reason: 'field' });
  }
});
