import { expect, test } from 'vitest';
import { CrashDetector } from '../src/crash-detector.js';
import { answerToHello, paceOnLoss, paceOnRefusal, paceOnStart, saysGone } from '../src/dial-plan.js';
import { Liveness } from '../src/liveness.js';
import { LogLimit } from '../src/log-limit.js';
import { resolveOptions, type WsTransportOptions } from '../src/options.js';
import { TokenBucket } from '../src/token-bucket.js';

test('the lower id dials at once and refuses the other while its hello is unanswered; the higher always accepts', () => {
  expect([paceOnStart(1, 2), paceOnStart(2, 1)]).toEqual(['now', 'stagger']);
  expect(answerToHello(1, 2, 'hello-sent')).toBe('duplicate');
  expect(answerToHello(1, 2, 'connecting')).toBe('accept');
  expect(answerToHello(1, 2, 'none')).toBe('accept');
  expect(answerToHello(2, 1, 'hello-sent')).toBe('accept');
});

test('a stream is redialled without backoff only if the peer closed it and it was not short-lived', () => {
  expect(paceOnLoss('closed-by-peer', 100, 50)).toBe('now');
  expect(paceOnLoss('closed-by-peer', 10, 50)).toBe('backoff');
  for (const cause of ['ping-timeout', 'back-pressure', 'protocol-error', 'closed-by-us'] as const) {
    expect(paceOnLoss(cause, 100, 50)).toBe('backoff');
  }
});

test('a dial refused as removed is never retried, as duplicate with backoff, and otherwise slowly', () => {
  expect(paceOnRefusal('removed')).toBe('never');
  expect(paceOnRefusal('duplicate')).toBe('backoff');
  for (const reason of [
    'wrong-cluster',
    'wrong-member',
    'unknown-member',
    'wiped',
    'protocol-range',
    'busy',
  ] as const) {
    expect(paceOnRefusal(reason)).toBe('slow');
  }
});

test('a refused connection proves that no process listens; a time-out, a reset or an unknown name does not', () => {
  const error = (code: string) => Object.assign(new Error(code), { code });
  expect(saysGone(error('ECONNREFUSED'))).toBe(true);
  expect(saysGone(error('ECONNRESET'))).toBe(false);
  expect(saysGone(error('ETIMEDOUT'))).toBe(false);
  expect(saysGone(error('EHOSTUNREACH'))).toBe(false);
  expect(saysGone(error('ENOTFOUND'))).toBe(false);
  expect(saysGone(new Error('Unexpected server response: 404'))).toBe(false);
  expect(saysGone(new AggregateError([error('ECONNREFUSED'), error('ECONNREFUSED')]))).toBe(true);
  expect(saysGone(new AggregateError([error('ECONNREFUSED'), error('ETIMEDOUT')]))).toBe(false);
  expect(saysGone(null)).toBe(false);
});

function connectedWatch(): CrashDetector {
  const watch = new CrashDetector();
  watch.connected('control');
  watch.connected('bulk');
  return watch;
}

test('a peer is dead when it closed all its lanes and a dial was refused, and only once', () => {
  const watch = connectedWatch();
  watch.disconnected('control', 'closed-by-peer');
  expect(watch.foundNobody()).toBe(false);
  watch.disconnected('bulk', 'closed-by-peer');
  expect(watch.foundNobody()).toBe(true);
  expect(watch.foundNobody()).toBe(false);
});

test('a lane that the peer did not close itself prevents crash detection until it reconnects', () => {
  for (const cause of ['closed-by-us', 'ping-timeout', 'back-pressure', 'protocol-error'] as const) {
    const watch = connectedWatch();
    watch.disconnected('bulk', cause);
    watch.disconnected('control', 'closed-by-peer');
    expect(watch.foundNobody()).toBe(false);
    watch.connected('control');
    watch.disconnected('control', 'closed-by-peer');
    expect(watch.foundNobody()).toBe(true);
  }
});

test('a peer that never had a stream is not dead, and one with a single lane can be', () => {
  const watch = new CrashDetector();
  expect(watch.foundNobody()).toBe(false);
  watch.connected('control');
  expect(watch.foundNobody()).toBe(false);
  watch.disconnected('control', 'closed-by-peer');
  expect(watch.foundNobody()).toBe(true);
});

test('silence for all allowed ticks is a ping timeout; any byte starts the count over', () => {
  const liveness = new Liveness(2, 9);
  expect(liveness.tick(0, 0, false)).toBe('alive');
  expect(liveness.tick(0, 0, false)).toBe('alive');
  liveness.heard();
  expect(liveness.tick(0, 0, false)).toBe('alive');
  expect(liveness.tick(0, 0, false)).toBe('alive');
  expect(liveness.tick(0, 0, false)).toBe('ping-timeout');
});

test('write progress proves liveness on a congested socket, but not on an idle one', () => {
  const congested = new Liveness(1, 9);
  for (let flushed = 0; flushed < 10; flushed += 1) expect(congested.tick(1000, flushed, false)).toBe('alive');
  const idle = new Liveness(1, 9);
  expect(idle.tick(0, 1, false)).toBe('alive');
  expect(idle.tick(0, 2, false)).toBe('ping-timeout');
});

test('a queue that stays full is back-pressure; one that was emptied in between is not', () => {
  const liveness = new Liveness(99, 2);
  const verdicts = [true, true, false, true, true, true].map((full) => liveness.tick(0, 0, full));
  expect(verdicts).toEqual(['alive', 'alive', 'alive', 'alive', 'alive', 'back-pressure']);
});

test('round trips are smoothed', () => {
  const liveness = new Liveness(9, 9);
  expect(liveness.rttMs).toBeNull();
  liveness.sample(8);
  liveness.sample(16);
  expect(liveness.rttMs).toBe(9);
});

test('the token bucket delays sends while overdrawn, and allows a burst of at most 100 ms', () => {
  const bucket = new TokenBucket(1000, 0);
  expect(bucket.waitMs(0)).toBe(0);
  bucket.take(500);
  expect(bucket.waitMs(0)).toBe(500);
  expect(bucket.waitMs(400)).toBe(100);
  expect(bucket.waitMs(60_000)).toBe(0);
  bucket.take(600);
  expect(bucket.waitMs(60_000)).toBe(500);
  bucket.setRate(0, 60_000);
  bucket.take(1e9);
  expect(bucket.waitMs(60_000)).toBe(0);
  bucket.setRate(10, 60_000);
  expect(bucket.waitMs(60_000)).toBe(0);
});

test('the log limit allows one line per key and interval, and keeps a bounded number of keys', () => {
  const limit = new LogLimit(100);
  expect([limit.allows('a', 0), limit.allows('a', 99), limit.allows('b', 99), limit.allows('a', 100)]).toEqual([
    true,
    false,
    true,
    true,
  ]);
  for (let i = 0; i < 5000; i += 1) limit.allows(`stranger ${i}`, 100);
  expect(limit.allows('a', 101)).toBe(true);
});

const wrong: readonly (readonly [WsTransportOptions, string])[] = [
  [{ pingIntervalMs: 0 }, 'pingIntervalMs'],
  [{ pingIntervalMs: 1.5 }, 'pingIntervalMs'],
  [{ pingIntervalMs: 10_000 }, 'pingTimeoutMs'],
  [{ backoffMinMs: 5000 }, 'backoffMaxMs'],
  [{ snapshotChunkBytes: 1e9 }, 'snapshotChunkBytes'],
  [{ path: 'no-slash' }, 'path'],
  [{ path: '/ends/' }, 'path'],
  [{ tls: { key: 'k' } }, 'tls.cert'],
  [{ pingMs: 5 } as WsTransportOptions, 'pingMs'],
];

for (const [options, field] of wrong) {
  test(`the options ${JSON.stringify(options)} are refused, naming ${field}`, () => {
    expect(() => resolveOptions(options)).toThrow(
      expect.objectContaining({ code: 'invalid-options', message: expect.stringContaining(field) }),
    );
  });
}

test('an option that is undefined has its default', () => {
  expect(resolveOptions({ secret: 'any', path: undefined } as unknown as WsTransportOptions).path).toBe(
    '/understudy/peer',
  );
});
