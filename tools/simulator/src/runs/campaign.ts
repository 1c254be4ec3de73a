/** Many runs, one after the other: stored cases first, then seeds; one seed in a hundred twice, with equal hashes. */
import type { Plan, RunResult } from '../run.js';
import type { Case } from './cases.js';
import type { AnyPlan, Simulator } from './simulator.js';
import { Tally } from './tally.js';

const TWICE_EVERY = 100;

export interface Failure<P extends AnyPlan = Plan> {
  readonly plan: P;
  readonly result: RunResult;
}

export interface Campaign<P extends AnyPlan = Plan> {
  readonly tally: Tally;
  readonly failures: readonly Failure<P>[];
}

export interface CampaignOptions<P extends AnyPlan = Plan> {
  /** The seed to run next; null ends the campaign. */
  readonly nextSeed: () => number | null;
  /** The campaign ends after this many failures. */
  readonly maxFailures: number;
  readonly cases: readonly Pick<Case<P>, 'plan'>[];
  /** Called after each run. */
  readonly onRun?: (result: RunResult) => void;
}

export async function campaign<P extends AnyPlan>(
  options: CampaignOptions<P>,
  simulator: Simulator<P>,
): Promise<Campaign<P>> {
  const tally = new Tally();
  const failures: Failure<P>[] = [];
  const take = async (plan: P): Promise<void> => {
    const result = await simulator.run(plan);
    const twice = result.violation === null && plan.setup.seed % TWICE_EVERY === 0;
    const failed = twice ? await judgeRepeat(simulator, plan, result) : result;
    if (failed.violation !== null) failures.push({ plan, result: failed });
    tally.add(result, twice && failed.violation === null);
    options.onRun?.(result);
  };
  for (const { plan } of options.cases) await take(plan);
  while (failures.length < options.maxFailures) {
    const seed = options.nextSeed();
    if (seed === null) break;
    await take(simulator.planOf(seed));
  }
  return { tally, failures };
}

/** `count` seeds from `from` on. */
export function seedsFrom(from: number, count: number): () => number | null {
  let next = from;
  return () => (next < from + count ? next++ : null);
}

async function judgeRepeat<P extends AnyPlan>(simulator: Simulator<P>, plan: P, first: RunResult): Promise<RunResult> {
  const second = await simulator.run(plan);
  if (second.hash === first.hash) return second;
  const message = `seed ${plan.setup.seed} hashes to ${first.hash}, and then to ${second.hash}`;
  return { ...second, violation: { invariant: 'replay', message } };
}
