/**
 * How much of its heap and of its file descriptors the process uses. The reads are synchronous, because a hung disk can
 * block all of Node's threads for file operations.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';

/** Throws if the system has no /proc, or if no descriptor is free. So does `descriptorLimit`. */
export function usedDescriptors(): number {
  return readdirSync('/proc/self/fd').length;
}

export function descriptorLimit(): number {
  return Number(/^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]);
}

/** Shares from 0 to 1; 0 if unknown. */
export function processUsage(): { heap: number; descriptors: number } {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return { heap: used / limit, descriptors: descriptorShare() };
}

function descriptorShare(): number {
  try {
    return usedDescriptors() / descriptorLimit() || 0;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EMFILE' ? 1 : 0;
  }
}
