/** The size of the memory budget for clients: half of what the state leaves of the process's memory. */
import type { Memory } from '@understudy/mvcc';
import { ClientMemory } from '@understudy/rpc-server';
import type { Logger } from '../telemetry/logger.js';

/** With this many times the longest request, a few of them fit. */
const LEAST_REQUESTS = 16;
/** Even with a low `--max-request-bytes`, there is room for answers and for a thousand connections. */
const LEAST_BYTES = 24 * 1024 * 1024;
/** For a process without a limit. */
const UNLIMITED_BYTES = 2 ** 40;

export function clientMemoryBytes(limit: Memory | undefined, maxRequestBytes: number): number {
  const available = limit === undefined ? UNLIMITED_BYTES : Math.min(limit.totalBytes / 2, limit.heapBytes);
  return Math.floor(Math.max(available, LEAST_BYTES, LEAST_REQUESTS * maxRequestBytes));
}

export function newClientMemory(
  logger: Logger,
  { memoryLimit, freeMemoryBytes }: { readonly memoryLimit?: Memory; readonly freeMemoryBytes?: () => number },
  maxRequestBytes: number,
): ClientMemory {
  const bytes = clientMemoryBytes(memoryLimit, maxRequestBytes);
  return new ClientMemory({ logger, freeBytes: freeMemoryBytes }, { bytes });
}
