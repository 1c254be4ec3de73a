import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import { KeepAlive } from '../src/keep-alive.js';

/** A socket that the test feeds, and intervals that it ends. */
function setup(pingTimeoutMs: number) {
  const sent: string[] = [];
  const socket = { writableLength: 0, bytesRead: 0, bytesWritten: 0 };
  const ws = Object.assign(new EventEmitter(), {
    readyState: 1,
    OPEN: 1,
    ping: (payload: Buffer) => {
      sent.push('ping');
      last = payload;
      socket.bytesWritten += 6;
    },
    pong: () => {
      sent.push('pong');
      socket.bytesWritten += 2;
    },
  });
  let last: Buffer = Buffer.alloc(0);
  let look = (): void => undefined;
  const pings = {
    add: (callback: () => void) => {
      look = callback;
      return () => undefined;
    },
  };
  const options = { pingIntervalMs: 1000, pingTimeoutMs, backPressureTimeoutMs: 5000 };
  const handlers = { heard: () => undefined, isFull: () => false, dead: (cause: string) => sent.push(cause) };
  const env = { options, pings, clock: { now: () => 0 } };
  const keepAlive = new KeepAlive(env as never, { ws, socket, hello: { stream: 'control' } } as never, handlers);
  return {
    keepAlive,
    answer: () => {
      socket.bytesRead += 6;
      ws.emit('pong', last);
    },
    read: (bytes: number) => {
      socket.bytesRead += bytes;
    },
    write: (bytes: number) => {
      socket.bytesWritten += bytes;
    },
    /** What was sent since the last call, with the end of an interval. */
    interval: (): string[] => {
      look();
      return sent.splice(0);
    },
  };
}

test('a socket is pinged after an interval without incoming data, and times out without a pong', () => {
  const { answer, interval } = setup(5000);
  answer();
  expect(interval()).toEqual(['ping']);
  expect(interval()).toEqual(['ping']);
  answer();
  expect(interval()).toEqual([]);
  expect(interval()).toEqual(['ping']);
  expect([interval(), interval(), interval(), interval()].flat()).toEqual(['ping-timeout']);
});

test('a busy socket is pinged every tenth interval, to measure the round trip', () => {
  const { answer, interval, keepAlive, read, write } = setup(5000);
  answer();
  interval();
  let pings = 0;
  for (let i = 0; i < 40; i++) {
    read(100);
    write(100);
    keepAlive.heard();
    const sent = interval();
    pings += sent.length;
    if (sent.length > 0) answer();
  }
  expect(pings).toBe(4);
});

test('with a timeout of one interval, a ping is sent in every interval', () => {
  const { answer, interval } = setup(1000);
  for (let i = 0; i < 5; i++) {
    answer();
    expect(interval().at(-1)).toBe('ping');
  }
});

test('while a long message arrives, its sender gets a pong in each interval', () => {
  const { answer, interval, read } = setup(5000);
  answer();
  interval();
  for (let i = 0; i < 8; i++) {
    read(1000);
    expect(interval()).toEqual(['pong']);
  }
});

test.each([
  [5000, 2],
  [1000, 1],
])('with a timeout of %i ms, a side that only receives sends something in %i intervals', (pingTimeoutMs, intervals) => {
  const { interval, keepAlive, read } = setup(pingTimeoutMs);
  interval();
  let silent = 0;
  for (let i = 0; i < 40; i++) {
    read(1000);
    keepAlive.heard();
    silent = interval().length > 0 ? 0 : silent + 1;
    expect(silent).toBeLessThan(intervals);
  }
});
