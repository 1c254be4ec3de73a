/** The size of the log: by its options, by the room on its volume, and across restarts. */
import { expect, test } from 'vitest';
import type { RaftLog, StateMachine } from '../src/index.js';
import { type CompactionLimits, LogCompaction } from '../src/log/log-compaction.js';

const MIB = 1024 * 1024;

const LIMITS: CompactionLimits = {
  flushEntries: 1000,
  flushBytes: MIB,
  flushTicks: 50,
  flushPhase: 0,
  snapshotEntries: 10_000,
  keepEntries: 5000,
  maxLogBytes: 256 * MIB,
  maxHeldBytes: 256 * MIB,
};

/** A log of entries of 1 MiB, which are flushed at once. All sizes are in MiB. */
class Volume {
  first = 1;
  last = 0;
  longest = 0;
  isFlushDue = true;
  heldFrom = Number.POSITIVE_INFINITY;

  constructor(public capacity = Number.POSITIVE_INFINITY) {}

  get length(): number {
    return this.last - this.first + 1;
  }

  /** One process that applies so many entries. */
  run(entries: number, limits: Partial<CompactionLimits> = {}): void {
    const log: Partial<RaftLog> = {
      sizesAtOpen: Array.from({ length: this.length }, (_, at) => ({ lastIndex: this.first + at, bytes: MIB })),
      firstIndex: () => this.first,
      lastIndex: () => this.last,
      compact: (index, done) => {
        this.first = index + 1;
        done(null);
      },
    };
    const durable = { index: this.last };
    const flush = (done: (error: null) => void): void => {
      durable.index = this.last;
      done(null);
    };
    const deps = {
      log: log as RaftLog,
      stateMachine: { durable, flush, isFlushDue: () => this.isFlushDue } as unknown as StateMachine,
      heldFrom: () => this.heldFrom,
      snapshotBytes: () => 0,
      freeBytes: () => (this.capacity - this.length) * MIB,
      fail: (error: Error) => expect.unreachable(error.message),
    };
    const compaction = new LogCompaction(deps, { ...LIMITS, ...limits });
    for (let entry = 0; entry < entries; entry++) {
      this.last += 1;
      this.longest = Math.max(this.longest, this.length);
      compaction.onApplied(1, MIB);
    }
  }
}

test('the limit holds although each process writes less than it', () => {
  const volume = new Volume();
  for (let start = 0; start < 30; start++) volume.run(7, { maxLogBytes: 20 * MIB });
  expect(volume.longest).toBe(20);
  expect(volume.length).toBeGreaterThanOrEqual(10);
});

test('a state machine that postpones its flush keeps the whole log until then', () => {
  const volume = new Volume();
  volume.isFlushDue = false;
  volume.run(50, { maxLogBytes: 20 * MIB });
  expect(volume.length).toBe(50);
  volume.isFlushDue = true;
  volume.run(1, { maxLogBytes: 20 * MIB });
  expect(volume.length).toBeLessThanOrEqual(20);
});

test('the log takes a quarter of its room, and gives way when other files take more', () => {
  const volume = new Volume(200);
  volume.run(500);
  expect(volume.longest).toBe(50);
  volume.capacity = 40;
  volume.run(1);
  expect(volume.length).toBeLessThanOrEqual(10);
});

test('a peer that catches up may hold half of the room, and no more', () => {
  const volume = new Volume(200);
  volume.heldFrom = 0;
  volume.run(500);
  expect(volume.longest).toBeGreaterThanOrEqual(100);
  expect(volume.longest).toBeLessThanOrEqual(101);
});

test('some entries are kept even without room', () => {
  const volume = new Volume(5);
  volume.run(50);
  expect(volume.length).toBeGreaterThanOrEqual(2);
  expect(volume.longest).toBe(4);
});
