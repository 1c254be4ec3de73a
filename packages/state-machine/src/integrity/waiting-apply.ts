/**
 * Applies an entry that may need a corrupt record. Every member must reach the same result, so the entry can neither fail
 * nor be skipped: it waits for the repair, and all later entries with it.
 */
import { isDamagedRecord } from '@understudy/mvcc';
import { LongApply } from '@understudy/raft-node';
import type { Findings } from './findings.js';

/** `start` is retried after a corrupt record, and so is each step of what it returns. */
export function waitingApply<Result>(start: () => Result | LongApply<Result>, findings: Findings): LongApply<Result> {
  let steps: LongApply<Result> | null = null;
  const step = (): { readonly result: Result } | null => {
    if (steps !== null) return steps.step();
    const begun = start();
    if (!(begun instanceof LongApply)) return { result: begun };
    steps = begun;
    return null;
  };
  const apply: LongApply<Result> = new LongApply(() => {
    apply.isWaiting = false;
    try {
      return step();
    } catch (error) {
      if (!isDamagedRecord(error)) throw error;
      apply.isWaiting = true;
      return null;
    } finally {
      findings.blocksApply = apply.isWaiting;
    }
  });
  return apply;
}
