/** The steps of a batch and of the closing, and what remains of them if a device fails. */
import { StoreError } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import { ENTRY_KEY_BYTES } from '../src/records/keys.js';
import { encodeState, NEW_LOG_STATE } from '../src/records/log-state.js';
import { ENTRY_HEADER_BYTES } from '../src/records/record.js';
import { appendOf, entryAt, hardStateOf, writeOf } from './memory-log.js';
import { type Call, watchedLog } from './watched-log.js';

const BROKEN = new StoreError('io', 'Input/output error');
const FULL = new StoreError('full', 'No space left');
const FAILED = { code: 'failed', message: 'the log failed, and takes nothing more: log: Input/output error' };
const HALF_BATCH = 32 * 1024;

const halfBatchAt = (index: number) => writeOf({ entries: [entryAt(index, 1, HALF_BATCH)] });

describe('a batch', () => {
  test.each<[string, number, number, Call]>([
    ['a new term', 2, 0, 'synced high-water'],
    ['a vote in the same term', 1, 5, 'synced high-water'],
    ['the same term and vote', 1, 0, 'high-water'],
  ])('with %s (%i, %i) ends with a %s record, and the next needs no second sync', (_name, term, vote, call) => {
    const { log, queue, calls, note } = watchedLog();
    for (const hardState of [hardStateOf(1, 0, 0), hardStateOf(term, vote, 0), hardStateOf(term, vote, 0)]) {
      log.append(writeOf({ hardState }), note);
      queue.drain();
    }
    expect(calls).toEqual(['batch', 'synced high-water', 'batch', call, 'batch', 'high-water']);
  });

  test('is reported with the bytes of its entries and its state record', () => {
    const { log, queue, syncedBytes, note } = watchedLog();
    log.append(appendOf(1, 3), note);
    queue.drain();
    const bytes = 3 * (ENTRY_KEY_BYTES + ENTRY_HEADER_BYTES + 20) + encodeState(NEW_LOG_STATE).length;
    expect([syncedBytes, log.statistics().bytes]).toEqual([[bytes], bytes]);
  });

  test('is filled up to its limit exactly, and the rest waits', () => {
    const { log, note, runUntil } = watchedLog({ maxBatchBytes: 2 * HALF_BATCH });
    for (const index of [1, 2, 3]) log.append(halfBatchAt(index), note);
    runUntil('batch');
    expect(log.statistics()).toMatchObject({ queuedWrites: 1, queuedBytes: HALF_BATCH });
  });
});

describe('a failure', () => {
  test('of a batch fails each write once, with its cause, and is not reported as a sync', () => {
    const { log, queue, devices, calls, syncedBytes, outcomes, note } = watchedLog({ maxBatchBytes: 2 * HALF_BATCH });
    devices.faults.set('batch', BROKEN);
    for (const index of [1, 2, 3]) log.append(halfBatchAt(index), note);
    queue.drain();
    expect(outcomes).toMatchObject([FAILED, FAILED, FAILED]);
    expect(log.failure).toMatchObject({ damage: null, cause: { code: 'io', cause: BROKEN } });
    expect([calls, syncedBytes]).toEqual([['batch'], []]);
  });

  test('of the high-water record leaves a vote and its entries unacknowledged and unreadable', () => {
    const { log, queue, devices, outcomes, note } = watchedLog();
    devices.faults.set('synced high-water', BROKEN);
    log.append({ ...appendOf(1, 3), hardState: hardStateOf(1, 5, 0) }, note);
    queue.drain();
    expect(outcomes).toMatchObject([FAILED]);
    expect([log.lastIndex(), log.hardState]).toEqual([0, hardStateOf(0, 0, 0)]);
  });

  test.each<[Call, Call[]]>([
    ['batch', ['batch']],
    ['high-water', ['batch', 'high-water']],
  ])('in the background ends a write whose %s is under way, and no further step is taken', (call, expected) => {
    const { log, queue, devices, calls, outcomes, note, runUntil } = watchedLog();
    log.append(appendOf(1, 3), note);
    runUntil(call);
    devices.failInBackground(BROKEN);
    queue.drain();
    expect(outcomes).toMatchObject([FAILED]);
    expect([calls, log.lastIndex()]).toEqual([expected, 0]);
  });

  test('is not replaced by a later one', () => {
    const { log, queue, devices, note, runUntil } = watchedLog();
    devices.faults.set('batch', FULL);
    log.append(appendOf(1, 3), note);
    runUntil('batch');
    devices.failInBackground(BROKEN);
    queue.drain();
    expect(log.failure).toMatchObject(FAILED);
  });
});

describe('close', () => {
  test('closes nothing before a queued write is acknowledged', () => {
    const { log, queue, calls, outcomes, note } = watchedLog();
    log.append(appendOf(1, 3), note);
    log.close(note);
    queue.drain();
    expect(calls).toEqual(['batch', 'high-water', 'close high-water', 'close store']);
    expect(outcomes).toEqual([null, null]);
  });

  test('after a failure writes nothing, closes everything once, and ends with the failure', () => {
    const { log, queue, devices, calls, outcomes, note } = watchedLog();
    log.append(appendOf(1, 3), note);
    devices.failInBackground(BROKEN);
    log.close(note);
    queue.drain();
    expect(calls).toEqual(['close high-water', 'close store']);
    expect(outcomes).toMatchObject([FAILED, FAILED]);
  });

  test.each<Call>(['close high-water', 'close store'])('closes everything, and reports a failed "%s"', (call) => {
    const { log, queue, devices, calls, outcomes, note } = watchedLog();
    devices.faults.set(call, BROKEN);
    log.close(note);
    queue.drain();
    expect(calls).toEqual(['close high-water', 'close store']);
    expect(outcomes).toMatchObject([{ code: 'io', message: 'close log: Input/output error' }]);
  });
});
