import { type Entry, Message, MessageType, type RawNode, StateType } from '@understudy/raft-core';
import { describe, expect, test } from 'vitest';
import { LearnerLimiter } from '../src/learners/learner-limiter.js';

const TICK_MS = 100;
const MOST = 64_000_000;
const LEAST = 1_000_000;
const LEARNER = 4;
const limits = {
  learnerBytesPerSecond: MOST,
  learnerMinBytesPerSecond: LEAST,
  learnerCommitLatencyMs: 50,
  heartbeatIntervalMs: TICK_MS,
};

/** A leader whose commits take as long as the test says; it has one write at a time. */
class Leader {
  now = 1_000;
  feeding = false;
  silentVoter = false;
  readonly allowed: number[] = [];
  readonly raw = {
    state: StateType.Leader as StateType,
    lastIndex: 0,
    commitIndex: 0,
    status: () => ({ id: 1, progress: [1, 2, 3].map((id) => ({ id, isLearner: false })) }),
    allowCatchUp: (_id: number, bytes: number) => void this.allowed.push(bytes),
  };
  readonly limiter = new LearnerLimiter(
    {
      raw: this.raw as unknown as RawNode,
      learners: () => [LEARNER],
      isSending: () => this.feeding,
      shareOf: () => 1,
      isLive: (id) => id !== 3 || !this.silentVoter,
      now: () => this.now,
    },
    limits,
  );

  /** Returns the rate after each tick. */
  ticks(count: number, latencyOf: (rate: number, tick: number) => number, growth = 1): number[] {
    return Array.from({ length: count }, (_, tick) => {
      const latencyMs = latencyOf(this.limiter.rate, tick);
      if (latencyMs > 0) this.raw.lastIndex += growth;
      this.limiter.observe();
      this.now += latencyMs;
      this.raw.commitIndex = this.raw.lastIndex;
      this.limiter.observe();
      this.now += TICK_MS - latencyMs;
      this.limiter.tick();
      return this.limiter.rate;
    });
  }

  /** Its commits take so long while nothing is sent to learners; then a learner is sent a snapshot. */
  feedAfter(usualMs: number): this {
    this.ticks(50, () => usualMs);
    this.feeding = true;
    return this;
  }

  /** Entries that are committed before they are sent. */
  sendCommitted(count: number, bytes: number): void {
    const message = new Message(MessageType.App, LEARNER, 1, 1);
    message.entries = Array.from(
      { length: count },
      () => ({ index: 1, term: 1, data: new Uint8Array(bytes) }) as Entry,
    );
    this.limiter.onAppend(message);
  }
}

const meanOf = (rates: readonly number[]): number => rates.reduce((sum, rate) => sum + rate, 0) / rates.length;

describe('the rate of learners', () => {
  test('begins at the highest, also if it was lowered for the previous learner', () => {
    const leader = new Leader().feedAfter(5);
    expect(leader.ticks(2, () => 30)).toEqual([MOST / 2, MOST / 4]);
    leader.feeding = false;
    expect(leader.ticks(1, () => 5)).toEqual([MOST]);
  });

  test('rises from a quarter to the highest in two seconds if commits are as fast as usual', () => {
    const leader = new Leader().feedAfter(5);
    expect(leader.ticks(2, () => 30).at(-1)).toBe(MOST / 4);
    expect(leader.ticks(20, () => 5).at(-1)).toBe(MOST);
  });

  test('is as high as commits allow that may take twice as long as usual', () => {
    // Each 2 MB/s cost a millisecond, beside the 16 that a commit takes anyhow.
    const rates = new Leader().feedAfter(16).ticks(500, (rate) => 16 + rate / 2_000_000);
    expect(meanOf(rates.slice(-200))).toBeGreaterThan(20_000_000);
    expect(meanOf(rates.slice(-200))).toBeLessThan(32_000_000);
  });

  test('is not lowered by commits under a quarter of a tick, however fast they usually are', () => {
    const leader = new Leader().feedAfter(1);
    expect(Math.min(...leader.ticks(20, () => TICK_MS / 4 - 1))).toBe(MOST);
    expect(leader.ticks(1, () => TICK_MS / 4)).toEqual([MOST / 2]);
  });

  test.each([5, 10])('is not held down by one slow commit in %i', (every) => {
    const rates = new Leader().feedAfter(5).ticks(500, (_rate, tick) => (tick % every === 0 ? 30 : 5));
    expect(meanOf(rates.slice(-200))).toBeGreaterThan(MOST / 2);
  });

  test('recovers if commits have become slow for another reason', () => {
    const rates = new Leader().feedAfter(5).ticks(300, () => 30);
    expect(Math.min(...rates)).toBe(LEAST);
    expect(rates.at(-1)).toBe(MOST);
  });

  test('is halved by each commit over the absolute limit, down to the least', () => {
    const rates = new Leader().feedAfter(40).ticks(10, () => 60);
    expect(rates.slice(0, 2)).toEqual([MOST / 2, MOST / 4]);
    expect(rates.at(-1)).toBe(LEAST);
  });

  test('depends on the absolute limit alone while a voter is silent', () => {
    const leader = new Leader().feedAfter(5);
    leader.silentVoter = true;
    expect(leader.ticks(20, () => 30).at(-1)).toBe(MOST);
    expect(leader.ticks(10, () => 60).at(-1)).toBe(LEAST);
  });

  test('is twice what the log grows by while a learner catches up, however slow commits are', () => {
    const leader = new Leader().feedAfter(5);
    const rates = Array.from({ length: 30 }, () => {
      leader.sendCommitted(10, 2_000);
      return leader.ticks(1, () => 60, 100)[0] as number;
    });
    // 200 kB and more each tick.
    expect(rates.at(-1)).toBeGreaterThan(4_000_000);
    expect(rates.at(-1)).toBeLessThan(4_200_000);
  });

  test('is twice what the log grows by while a learner is sent a snapshot, too', () => {
    const leader = new Leader().feedAfter(5);
    leader.sendCommitted(1, 2_000);
    expect(leader.ticks(30, () => 60, 100).at(-1)).toBeGreaterThan(4_000_000);
  });

  test('is that of the leader on a voter that sends in its place', () => {
    const source = new Leader();
    source.raw.state = StateType.Follower;
    for (const [told, rate] of [
      [2_000_000, 2_000_000],
      [1, 64 * 1024],
      [2 * MOST, MOST],
    ] as const) {
      source.limiter.follow(told);
      expect(source.ticks(3, () => 60)).toEqual([rate, rate, rate]);
    }
  });
});

describe('what is sent to learners', () => {
  test('is paid for by waiting, and what was not used is lost after a tick', () => {
    const { limiter } = new Leader();
    limiter.follow(1_000_000);
    // A tenth of a second is free.
    expect(limiter.spend(500_000)).toBe(400);
    expect(limiter.spend(100_000)).toBe(500);
  });

  test('by log goes in pieces at turns while there are writes, and at once if there are none', () => {
    const leader = new Leader();
    leader.ticks(1, () => 5);
    leader.sendCommitted(1, 1_000);
    leader.allowed.length = 0;
    leader.ticks(1, () => 5);
    expect(new Set(leader.allowed)).toEqual(new Set([32 * 1024]));
    leader.ticks(1, () => 0);
    expect(leader.allowed.at(-1)).toBe(MOST / 10);
  });

  test('by log is a quarter while a snapshot takes the whole rate', () => {
    const leader = new Leader().feedAfter(0);
    leader.limiter.spend(MOST);
    leader.ticks(1, () => 0);
    expect(leader.allowed.at(-1)).toBe(Math.ceil((leader.limiter.rate * TICK_MS) / 1_000 / 4));
  });
});
