import { expect, it } from 'vitest';
import { SnapshotBackoff } from '../src/snapshots/snapshot-backoff.js';

const PEER = 2;

it('retries a snapshot as soon as the fault of its peer ends, once for each streak of failures', () => {
  const backoff = new SnapshotBackoff();
  const waitsAfterFault = (): boolean => {
    backoff.failed(PEER);
    backoff.failed(PEER);
    backoff.faultEnded(PEER);
    return backoff.isWaiting(PEER);
  };
  expect([waitsAfterFault(), waitsAfterFault()]).toEqual([false, true]);
  backoff.succeeded(PEER);
  expect(waitsAfterFault()).toBe(false);
});
