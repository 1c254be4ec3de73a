/** The children of a process, on Linux. */
import { readFileSync } from 'node:fs';
import { waitUntil } from '@understudy/testbed';

export function childrenOf(pid: number): number[] {
  return (readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []).map(Number);
}

/** Resolves as soon as the process has exactly one. */
export function childOf(pid: number): Promise<number> {
  return waitUntil(`process ${pid} has one child`, () => {
    const [child = null, ...others] = childrenOf(pid);
    return others.length === 0 && child;
  });
}
