import { expect, it } from 'vitest';
import { SnapshotBackoff } from '../src/snapshots/snapshot-backoff.js';

const PEER = 2;

it('retries a snapshot as soon as the fault of its peer ends, once for each streak of failures', () => {
  const backoff = new SnapshotBackoff();
  const waitsAfterFault = (): boolean => {
    backoff.failed(PEER, 'disk full', 0);
    backoff.failed(PEER, 'disk full', 0);
    backoff.faultEnded(PEER);
    return backoff.isWaiting(PEER);
  };
  expect([waitsAfterFault(), waitsAfterFault()]).toEqual([false, true]);
  backoff.succeeded(PEER);
  expect(waitsAfterFault()).toBe(false);
});

it('names the last cause from the second failure in a row, until a snapshot succeeds', () => {
  const backoff = new SnapshotBackoff();
  backoff.failed(PEER, 'restarted', 0);
  expect(backoff.repeatedFailure(PEER, 0)).toBeNull();
  backoff.failed(PEER, 'disk full', 0);
  expect(backoff.repeatedFailure(PEER, 0)).toBe('disk full');
  backoff.succeeded(PEER);
  expect(backoff.repeatedFailure(PEER, 0)).toBeNull();
});

it('names no cause while a snapshot has got over twice as far as the failed ones', () => {
  const backoff = new SnapshotBackoff();
  backoff.failed(PEER, 'cut off', 100);
  backoff.failed(PEER, 'cut off', 10);
  expect([101, 200, 201].map((sent) => backoff.repeatedFailure(PEER, sent))).toEqual(['cut off', 'cut off', null]);
});
