/** How much memory this process has for its state: half of what is left beside the server itself. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Memory } from '@understudy/mvcc';

const MIB = 1024 * 1024;
/** The memory use of an empty server under load, including caches. */
const SERVER = { heapBytes: 24 * MIB, totalBytes: 160 * MIB };
/** Even the smallest member can store something. */
const MINIMUM = { heapBytes: 2 * MIB, totalBytes: 16 * MIB };
/** The young generation has three times the size of a semi-space, which V8 makes no larger than this by itself. */
const MAX_SEMI_SPACE_BYTES = 64 * MIB;

export interface ProcessMemory {
  /** V8's heap limit, for both generations. */
  readonly heapBytes: number;
  /** The machine's memory, or the container's limit if that is lower. */
  readonly totalBytes: number;
  /** Node's command-line options. The last occurrence wins. */
  readonly options: string;
}

export function processMemory(): ProcessMemory {
  return {
    heapBytes: getHeapStatistics().heap_size_limit,
    totalBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
    options: [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' '),
  };
}

export function memoryLimitOf({ heapBytes, totalBytes, options }: ProcessMemory): Memory {
  // The state is in the old generation, whose limit V8 does not report.
  const semiSpace = sizeOption(options, 'max-semi-space-size') ?? Math.min(MAX_SEMI_SPACE_BYTES, heapBytes / 12);
  const oldGeneration = Math.min(heapBytes, sizeOption(options, 'max-old-space-size') ?? heapBytes - 3 * semiSpace);
  return {
    heapBytes: Math.max(MINIMUM.heapBytes, Math.floor((oldGeneration - SERVER.heapBytes) / 2)),
    totalBytes: Math.max(MINIMUM.totalBytes, Math.floor((totalBytes - SERVER.totalBytes) / 2)),
  };
}

/** In bytes. Null if the option is not given, or is 0, which means the default. */
function sizeOption(options: string, name: string): number | null {
  const last = [...options.replaceAll('_', '-').matchAll(new RegExp(`--${name}=(\\d+)`, 'g'))].at(-1);
  return Number(last?.[1]) * MIB || null;
}
