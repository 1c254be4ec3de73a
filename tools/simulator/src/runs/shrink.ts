/**
 * Makes a failing run small: removes faults from its schedule as long as the same invariant breaks, half of them at a
 * time, then fewer. The result is a short list of timed faults; setup and seed do not change.
 */
import type { RunResult } from '../run.js';
import type { AnyPlan, Simulator } from './simulator.js';

export interface Shrunk<P extends AnyPlan> {
  readonly plan: P;
  readonly result: RunResult;
  readonly runs: number;
}

export interface ShrinkOptions {
  /** The most runs to spend. */
  readonly maxRuns: number;
}

/** `first` is the result of `plan`, and broke an invariant. */
export async function shrink<P extends AnyPlan>(
  plan: P,
  first: RunResult,
  run: Simulator<P>['run'],
  { maxRuns }: ShrinkOptions,
): Promise<Shrunk<P>> {
  const invariant = first.violation?.invariant;
  let best: Shrunk<P> = { plan, result: first, runs: 0 };
  let runs = 0;
  const attempt = async (candidate: P): Promise<boolean> => {
    runs++;
    const result = await run(candidate);
    if (result.violation?.invariant !== invariant) return false;
    best = { plan: candidate, result, runs };
    return true;
  };
  await attempt(endingWith(plan, first));
  let size = Math.max(1, best.plan.faults.length >> 1);
  while (size >= 1 && runs < maxRuns) {
    let removed = false;
    for (let from = 0; from < best.plan.faults.length && runs < maxRuns;) {
      const faults = without(best.plan.faults, from, size);
      if (await attempt({ ...best.plan, faults })) removed = true;
      else from += size;
    }
    if (size === 1 && !removed) break;
    if (size > 1) size >>= 1;
  }
  return { ...best, runs };
}

/** Without the faults after the violation. */
function endingWith<P extends AnyPlan>(plan: P, { simulatedMs }: RunResult): P {
  return { ...plan, faults: plan.faults.filter(({ at }) => at <= simulatedMs) };
}

function without<F>(faults: readonly F[], from: number, count: number): F[] {
  return [...faults.slice(0, from), ...faults.slice(from + count)];
}
