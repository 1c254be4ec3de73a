/**
 * Remaining times of leases, as the leader replicates them, so that the next leader need not start each lease anew.
 * Each record has the lease's id and the remaining seconds; 0 if it was renewed and has its full time again.
 */
import type { LeaseCheckpoint } from '@understudy/mvcc';

const CHECKPOINT_BYTES = 16;

export function encodeCheckpoints(checkpoints: readonly LeaseCheckpoint[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(checkpoints.length * CHECKPOINT_BYTES));
  checkpoints.forEach(({ id, remainingTtl }, position) => {
    view.setBigInt64(position * CHECKPOINT_BYTES, id);
    view.setFloat64(position * CHECKPOINT_BYTES + 8, remainingTtl);
  });
  return new Uint8Array(view.buffer);
}

export function decodeCheckpoints(bytes: Uint8Array): LeaseCheckpoint[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const checkpoints: LeaseCheckpoint[] = [];
  for (let at = 0; at < bytes.length; at += CHECKPOINT_BYTES) {
    checkpoints.push({ id: view.getBigInt64(at), remainingTtl: view.getFloat64(at + 8) });
  }
  return checkpoints;
}
