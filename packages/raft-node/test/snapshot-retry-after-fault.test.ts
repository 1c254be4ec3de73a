import { expect, it } from 'vitest';
import { SnapshotBackoff } from '../src/snapshots/snapshot-backoff.js';

const PEER = 2;

it('retries a snapshot as soon as the fault of its peer ends, once for each streak of failures', () => {
  const backoff = new SnapshotBackoff();
  const waitsAfterFault = (): boolean => {
    backoff.failed(PEER, 'disk full');
    backoff.failed(PEER, 'disk full');
    backoff.faultEnded(PEER);
    return backoff.isWaiting(PEER);
  };
  expect([waitsAfterFault(), waitsAfterFault()]).toEqual([false, true]);
  backoff.succeeded(PEER);
  expect(waitsAfterFault()).toBe(false);
});

it('names the last cause from the third failure in a row, until a snapshot succeeds', () => {
  const backoff = new SnapshotBackoff();
  backoff.failed(PEER, 'restarted');
  backoff.failed(PEER, 'restarted');
  expect(backoff.repeatedFailure(PEER)).toBeNull();
  backoff.failed(PEER, 'disk full');
  expect(backoff.repeatedFailure(PEER)).toBe('disk full');
  backoff.succeeded(PEER);
  expect(backoff.repeatedFailure(PEER)).toBeNull();
});

it('retries a snapshot as soon as its peer has connected again, after each failure', () => {
  const backoff = new SnapshotBackoff();
  for (let failures = 1; failures < 10; failures++) {
    backoff.failed(PEER, 'cut off');
    backoff.peerReturned(PEER);
    expect([backoff.isWaiting(PEER), backoff.failures(PEER)]).toEqual([false, failures]);
  }
});
