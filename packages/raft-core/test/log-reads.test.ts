import { describe, expect, it } from 'vitest';
import { EMPTY_CONF_STATE, type Entry, EntryType, entrySize, NO_LIMIT, type Snapshot } from '../src/index.js';
import { RaftLog, UNKNOWN_TERM } from '../src/raft-log.js';
import { bootstrappedLog, type MemoryLog } from '../src/testing/index.js';
import { UnstableTail } from '../src/unstable-tail.js';

const entry = (index: number, term = 2): Entry => ({ index, term, type: EntryType.Normal, data: new Uint8Array(2) });
const snapshot = (index: number): Snapshot => ({
  index,
  term: 3,
  confState: EMPTY_CONF_STATE,
  data: new Uint8Array(0),
});
const SIZE = entrySize(entry(11));

/** A snapshot at 10 of term 1; entries of term 2, of which 11 and 12 are durable and 13 to 15 are not. */
function halfDurable(maxApplyingBytes = NO_LIMIT): { log: RaftLog; disk: MemoryLog } {
  const disk = bootstrappedLog(EMPTY_CONF_STATE, 10, 1);
  disk.append([entry(11), entry(12)]);
  const log = new RaftLog(disk, maxApplyingBytes);
  log.append([entry(13), entry(14), entry(15)]);
  return { log, disk };
}

function indexes(read: readonly Entry[] | string): number[] | string {
  return typeof read === 'string' ? read : read.map(({ index }) => index);
}

describe('reading a log that is partly durable', () => {
  it.each([
    [11, 16, NO_LIMIT, [11, 12, 13, 14, 15]],
    [11, 16, 4 * SIZE, [11, 12, 13, 14]],
    [11, 16, 4 * SIZE - 1, [11, 12, 13]],
    [11, 16, 3 * SIZE, [11, 12, 13]],
    [11, 16, 3 * SIZE - 1, [11, 12]],
    [11, 16, 2 * SIZE - 1, [11]],
    [13, 16, 2 * SIZE, [13, 14]],
    [13, 16, 1, [13]],
    [10, 16, NO_LIMIT, 'compacted'],
  ])('[%i, %i) within %i bytes is %j', (lo, hi, maxBytes, expected) => {
    expect(indexes(halfDurable().log.slice(lo, hi, maxBytes))).toEqual(expected);
  });

  it('stops at a durable entry that exceeds the byte limit, even if a later one would fit', () => {
    const { disk, log } = halfDurable();
    disk.append([{ ...entry(12), data: new Uint8Array(100) }]);
    expect(indexes(log.slice(11, 16, 3 * SIZE))).toEqual([11]);
  });

  it('returns "pending" for durable entries that were evicted from memory', () => {
    const { disk, log } = halfDurable();
    disk.evict(12);
    expect(log.slice(11, 16, NO_LIMIT)).toBe('pending');
  });

  it('a repeated read is not stale after its upper bound changes or entries are replaced', () => {
    const { log } = halfDurable();
    expect(indexes(log.slice(13, 16, NO_LIMIT))).toEqual([13, 14, 15]);
    expect(indexes(log.slice(13, 15, NO_LIMIT))).toEqual([13, 14]);
    log.appendBehind(13, 2, [entry(14, 3)], 0);
    expect(log.slice(13, 15, NO_LIMIT)).toEqual([entry(13), entry(14, 3)]);
  });

  it('a snapshot hides the durable log before it is written', () => {
    const { log } = halfDurable();
    log.restore(snapshot(20));
    expect([log.firstIndex(), log.lastIndex()]).toEqual([21, 20]);
    expect([12, 19, 20, 21].map((at) => log.term(at))).toEqual([UNKNOWN_TERM, UNKNOWN_TERM, 3, UNKNOWN_TERM]);
    expect(log.slice(11, 13, NO_LIMIT)).toBe('compacted');
  });

  it('replaced entries have no term, though they are still on disk', () => {
    const { log } = halfDurable();
    log.appendBehind(10, 1, [entry(11, 3)], 0);
    expect([log.term(11), log.term(12)]).toEqual([3, UNKNOWN_TERM]);
  });

  it('a longer log of an earlier term is not up to date', () => {
    expect(halfDurable().log.isUpToDate(99, 1)).toBe(false);
  });

  it('the search for a conflict skips the entries of later terms', () => {
    const { log } = halfDurable();
    expect([log.findConflict(14, 2), log.findConflict(14, 1)]).toEqual([14, 10]);
  });
});

describe('a log that is committed up to 12 throws', () => {
  it.each<[string, (log: RaftLog, disk: MemoryLog) => unknown]>([
    ['entry 12 would replace a committed one; committed is 12', (log) => log.appendBehind(11, 2, [entry(12, 3)], 0)],
    ['append at 17 to a tail that ends at 16', (log) => log.append([entry(17)])],
    ['read [13, 17) of a log that ends at 15', (log) => log.slice(13, 17, NO_LIMIT)],
    ['slice [13, 17) of a tail [13, 16)', (log) => log.unstable.slice(13, 17)],
    ['applying 13 beyond the commit index, 12', (log) => log.acceptApplying([entry(13)], true)],
    ['applied 13 beyond the commit index, 12', (log) => log.appliedTo(13, 0)],
    ['applied 9 after 10', (log) => log.appliedTo(9, 0)],
    [
      'durable entries [11, 13) are missing; the log ends at 12',
      (log, disk) => {
        disk.truncate(11);
        log.nextCommitted(true);
      },
    ],
    [
      'entry 11 is to be applied and compacted; the log begins at 12',
      (log, disk) => {
        disk.compact(11);
        log.nextCommitted(true);
      },
    ],
  ])('with "%s"', (text, misuse) => {
    const { disk, log } = halfDurable();
    log.commitTo(12);
    expect(() => misuse(log, disk)).toThrow(text);
  });
});

describe('the byte limit on entries being applied', () => {
  function handOut(log: RaftLog, commit: number): number[] | string {
    log.commitTo(commit);
    const entries = log.nextCommitted(true);
    if (entries.length > 0) log.acceptApplying(entries, true);
    return indexes(entries);
  }

  it('counts all that is handed out, until it is applied', () => {
    const { log } = halfDurable(2 * SIZE);
    expect([handOut(log, 11), handOut(log, 12), handOut(log, 15)]).toEqual([[11], [12], []]);
    log.appliedTo(10, 0);
    expect(handOut(log, 15)).toEqual([]);
    log.appliedTo(11, SIZE);
    expect(handOut(log, 15)).toEqual([13]);
  });

  it('is reached when the next entry does not fit', () => {
    const { log } = halfDurable(2 * SIZE + 1);
    expect([handOut(log, 15), handOut(log, 15)]).toEqual([[11, 12], []]);
  });
});

describe('the unstable tail', () => {
  it('keeps its last entries when thousands before them become durable', () => {
    const tail = new UnstableTail(1);
    const entries = Array.from({ length: 3000 }, (_, i) => entry(i + 1));
    tail.append(entries, 0);
    tail.stableTo(2998, 2);
    expect(tail.slice(tail.offset, tail.end)).toEqual([entry(2999), entry(3000)]);
  });

  it('ignores a write completion for entries that it does not hold', () => {
    const { log } = halfDurable();
    log.unstable.stableTo(16, 2);
    expect(indexes(log.nextUnstable())).toEqual([13, 14, 15]);
  });

  it('keeps a snapshot until the write of that same snapshot completes', () => {
    const tail = new UnstableTail(1);
    tail.restore(snapshot(30));
    tail.stableSnapshotTo(20);
    expect(tail.snapshot).toEqual(snapshot(30));
    tail.stableSnapshotTo(30);
    tail.stableSnapshotTo(30);
    expect(tail.snapshot).toBeNull();
  });
});
