/**
 * Measures how noisy the machine is: the processor time that its host takes away, and how long its idle disk takes to
 * sync a few bytes. Linux only.
 */
import { mkdtemp, open, rm } from 'node:fs/promises';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { summarize } from './latencies.js';
import { machineStolenMs } from './process-usage.js';

const SYNC_BYTES = 4096;
const SYNC_EVERY_MS = 5;

/** Measures the share of all processors that the host takes, in percent, until the returned function is called. */
export function stolenShare(): () => number {
  const beganMs = performance.now();
  const before = machineStolenMs();
  return () => ((machineStolenMs() - before) * 100) / ((performance.now() - beganMs) * cpus().length);
}

/**
 * The 99th percentile of the wait for a sync on the clusters' disk, in milliseconds, for a writer with one sync every
 * few milliseconds. Syncs that are due while the disk stalls are counted as waiting until the stall ends, each from its
 * due time: the few syncs that were actually sent would hide the length of the stall.
 */
export async function idleSyncP99Ms(forMs: number): Promise<number> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-sync-'));
  try {
    const file = await open(join(directory, 'file'), 'w');
    const samples: number[] = [];
    const bytes = new Uint8Array(SYNC_BYTES);
    const beganMs = performance.now();
    for (let due = 0; due < forMs;) {
      await file.write(bytes);
      await file.datasync();
      const sinceMs = performance.now() - beganMs;
      for (; due < Math.min(sinceMs, forMs); due += SYNC_EVERY_MS) samples.push(sinceMs - due);
      await delay(Math.max(0, due - sinceMs));
    }
    await file.close();
    return summarize(Float64Array.from(samples)).p99Ms;
  } finally {
    await rm(directory, { recursive: true });
  }
}
