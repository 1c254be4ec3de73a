/**
 * Collects garbage before it fills the container. V8 knows only the limit of its heap, and lets dead buffers pile up in
 * proportion to the live ones. Far from the limit, V8 decides alone, since its own collections do not stop the process.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { anonymousBytes } from './anonymous-memory.js';
import { trimAllocator } from './trim-allocator.js';

const MIB = 1024 * 1024;
/** The process is near its limit if less is free than this, or than the share. */
const LEAST_FREE_BYTES = 200 * MIB;
const LEAST_FREE_SHARE = 1 / 5;
/** Near the limit, a collection follows each growth by this share of the limit. */
const GROWTH_SHARE = 1 / 32;

export interface GarbageLimitDeps {
  /** The bytes of V8's heap and buffers, live or dead. */
  readonly heldBytes: () => number;
  /** The memory of the process that the system cannot reclaim. */
  readonly anonymousBytes: () => number;
  readonly collect: () => void;
}

/** Returns the check, which is to be called whenever some megabytes have been allocated. */
export function garbageCheck({ heldBytes, anonymousBytes, collect }: GarbageLimitDeps, limitBytes: number): () => void {
  const nearBytes = limitBytes - Math.max(LEAST_FREE_BYTES, LEAST_FREE_SHARE * limitBytes);
  let leastBytes = Number.POSITIVE_INFINITY;
  return () => {
    const bytes = heldBytes();
    leastBytes = Math.min(leastBytes, bytes);
    if (bytes - leastBytes < GROWTH_SHARE * limitBytes || anonymousBytes() < nearBytes) return;
    collect();
    leastBytes = heldBytes();
  };
}

/** For the program, not for the library: it changes a flag of V8. */
export function limitGarbage(limitBytes: number): void {
  setFlagsFromString('--expose-gc');
  const gc = runInNewContext('gc') as () => void;
  const collect = (): void => {
    gc();
    trimAllocator();
  };
  const check = garbageCheck({ heldBytes, anonymousBytes, collect }, limitBytes);
  // The young generation is collected after each few megabytes, and never while the process is idle.
  new PerformanceObserver(check).observe({ type: 'gc' });
}

function heldBytes(): number {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  return heap + buffers;
}
