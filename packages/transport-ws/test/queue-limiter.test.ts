import { EventEmitter } from 'node:events';
import { VirtualTime } from '@understudy/raft-node/testing';
import { expect, test } from 'vitest';
import { Liveness } from '../src/liveness.js';
import { QueueLimiter } from '../src/queue-limiter.js';
import { MAX_FRAGMENTS } from '../src/socket.js';

const MESSAGE = Buffer.alloc(256 * 1024);
const RUN_MS = 60_000;

/** A link with an endless queue, on virtual time. */
class Link {
  readonly time = new VirtualTime();
  longestQueueMs = 0;
  carriedBytes = 0;
  mostFragments = 0;
  #freeAtMs = 0;

  constructor(
    readonly bytesPerSecond: number,
    public roundTripMs: number,
  ) {}

  /** Starts a stream that always has a message to send. */
  fill(maxDelayMs: number): void {
    const { time } = this;
    let fragments = 0;
    const ws = Object.assign(new EventEmitter(), {
      send: ({ length }: Buffer, { fin }: { fin: boolean }) => {
        this.#freeAtMs = Math.max(this.#freeAtMs, time.now) + (1000 * length) / this.bytesPerSecond;
        this.longestQueueMs = Math.max(this.longestQueueMs, this.#freeAtMs - time.now);
        this.carriedBytes += length;
        this.mostFragments = Math.max(this.mostFragments, ++fragments);
        if (fin) fragments = 0;
      },
      ping: (payload: Buffer) =>
        time.after(Math.max(0, this.#freeAtMs - time.now) + this.roundTripMs, () => ws.emit('pong', payload)),
    });
    const limiter = new QueueLimiter({ ws: ws as never, now: () => time.now, maxDelayMs: () => maxDelayMs });
    const next = (): void => limiter.send(MESSAGE, () => time.after(0, next));
    next();
  }

  /** Returns the share of that time in which the link was busy. */
  run(ms: number): number {
    const before = this.carriedBytes;
    this.time.run(ms);
    return (1000 * (this.carriedBytes - before)) / this.bytesPerSecond / ms;
  }
}

test.each([
  [1, 2],
  [5, 2],
  [5, 80],
  [100, 80],
  [100, 300],
])(
  'a copy at %d Mbit/s with a round trip of %d ms keeps the link busy and its queue short',
  (megabits, roundTripMs) => {
    const link = new Link(megabits * 125_000, roundTripMs);
    link.fill(100);
    expect(link.run(RUN_MS)).toBeGreaterThan(0.8);
    expect(link.longestQueueMs).toBeLessThan(300 + roundTripMs);
    expect(link.mostFragments).toBeLessThanOrEqual(MAX_FRAGMENTS);
  },
);

test('copies on one link do not mistake the queue of another for the round trip', () => {
  const link = new Link(625_000, 2);
  for (let copies = 0; copies < 4; copies++) {
    link.fill(100);
    link.run(13_000);
  }
  link.longestQueueMs = 0;
  link.run(10 * RUN_MS);
  expect(link.longestQueueMs).toBeLessThan(4 * 150);
});

test('a copy gets its speed back after its round trip has grown', () => {
  const link = new Link(625_000, 2);
  link.fill(100);
  link.run(5_000);
  link.roundTripMs = 300;
  link.run(15_000);
  expect(link.run(RUN_MS)).toBeGreaterThan(0.8);
});

test.each([
  [0, 3],
  [20, 20],
  [200, 60],
])('a snapshot stream that has worked for %d ticks may be silent for %d', (worked, silent) => {
  const liveness = new Liveness(3, 9, 60);
  for (let tick = 0; tick < worked; tick++) liveness.tick(0, 0, false) === 'alive' && liveness.heard();
  let ticks = 0;
  while (liveness.tick(0, 0, false) === 'alive') ticks++;
  expect(ticks).toBe(silent);
});
