/** Delays an entry, and all later ones with it, without holding the event loop. */
import { LongApply } from '@understudy/raft-node';

/** Calls `start` once `ready` has resolved, and then runs the steps that it returns. */
export function applyAfter<Result>(
  ready: Promise<unknown>,
  start: () => Result | LongApply<Result>,
): LongApply<Result> {
  let isReady = false;
  let steps: LongApply<Result> | null = null;
  const apply: LongApply<Result> = new LongApply(() => {
    if (!isReady) return null;
    if (steps === null) {
      const begun = start();
      if (!(begun instanceof LongApply)) return { result: begun };
      steps = begun;
    }
    const done = steps.step();
    apply.isWaiting = steps.isWaiting === true;
    return done;
  });
  apply.isWaiting = true;
  void ready.then(() => {
    isReady = true;
    apply.isWaiting = false;
  });
  return apply;
}
