/** The memory of this process that no file backs. The kernel ends the process if that exceeds the limit of its container. */
import { existsSync, readFileSync } from 'node:fs';

const STATUS_FILE = '/proc/self/status';
const HAS_STATUS_FILE = existsSync(STATUS_FILE);
/** What is kept free for small calls, for peers and for garbage. */
const RESERVED_BYTES = 128 * 1024 * 1024;
/** A measurement is used for this long. */
const FRESH_MS = 10;

/** 0 on other systems than Linux. They have no containers, and swap instead of ending a process. */
export function anonymousBytes(): number {
  return HAS_STATUS_FILE ? 1024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(STATUS_FILE, 'latin1'))?.[1] ?? 0) : 0;
}

/** Returns a function that measures what large calls may still take of `limitBytes`. */
export function freeMemoryOf(limitBytes: number): () => number {
  let [freeBytes, measuredAtMs] = [0, Number.NEGATIVE_INFINITY];
  return () => {
    if (performance.now() - measuredAtMs >= FRESH_MS) {
      freeBytes = limitBytes - RESERVED_BYTES - anonymousBytes();
      measuredAtMs = performance.now();
    }
    return freeBytes;
  };
}
