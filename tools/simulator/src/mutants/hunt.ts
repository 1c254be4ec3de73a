/**
 * Looks for each mutant with the seeds and invariants of an ordinary campaign. A seed has found a mutant only if the
 * unchanged sources pass it.
 */

import { campaignInThreads } from '../runs/campaign-in-threads.js';
import type { RunKind } from '../runs/kinds.js';
import type { Broken } from '../violation.js';
import { type Bundle, bundleWorker, SOUND } from './build.js';
import { lastSeed, storeLastSeed } from './last-seeds.js';
import type { Mutant } from './mutant.js';

interface Finding extends Broken {
  readonly seed: number;
}

export interface Kill {
  readonly mutant: Mutant;
  /** Null if it was not found. */
  readonly found: Finding | null;
}

export interface HuntOptions {
  /** Seeds to look through at most. */
  readonly maxSeeds: number;
  /** Mutants to look for at the same time. */
  readonly threads: number;
}

export const HEADING = '| mutant | the mistake | seed | found by |\n|---|---|---|---|';

/** `clusters 7`: runs that the unchanged sources have passed. Many mutants are found by the same few. */
const passed = new Set<`${RunKind} ${number}`>();

/** Tries the seed that found it last, then the seeds from 1 on. Rejects if a seed also fails without the mutant. */
export async function hunt(mutant: Mutant, maxSeeds: number): Promise<Kill> {
  const { runs = 'clusters' } = mutant;
  const last = lastSeed(mutant);
  const bundle = await bundleWorker(mutant, runs);
  try {
    const again = last === undefined ? null : await firstFailure(bundle, last, 1);
    const found = again ?? (await firstFailure(bundle, 1, maxSeeds));
    if (found !== null) await confirmSound(runs, found.seed);
    return { mutant, found };
  } finally {
    bundle.dispose();
  }
}

async function confirmSound(runs: RunKind, seed: number): Promise<void> {
  if (passed.has(`${runs} ${seed}`)) return;
  const bundle = await bundleWorker(SOUND, runs);
  const broken = await firstFailure(bundle, seed, 1).finally(bundle.dispose);
  if (broken !== null)
    throw new Error(`seed ${seed} of ${runs} breaks ${broken.invariant} without a mutant: ${broken.message}`);
  passed.add(`${runs} ${seed}`);
}

async function firstFailure({ path }: Bundle, from: number, maxSeeds: number): Promise<Finding | null> {
  const limits = { from, maxSeeds, maxSimulatedMs: Number.POSITIVE_INFINITY };
  const { failures } = await campaignInThreads(path, { ...limits, threads: 1, maxFailures: 1, cases: [] });
  const result = failures[0]?.result;
  return result?.violation == null ? null : { ...result.violation, seed: result.seed };
}

/** Starts the hunts in the order of the list. One that fails does not affect the others. */
export function huntEach(mutants: readonly Mutant[], { maxSeeds, threads }: HuntOptions): Promise<Kill>[] {
  const waiting: (() => void)[] = [];
  const startNext = (): void => waiting.shift()?.();
  return mutants.map((mutant, at) => {
    const turn = at < threads ? Promise.resolve() : new Promise<void>((start) => waiting.push(start));
    const kill = turn.then(() => hunt(mutant, maxSeeds));
    kill.then(startNext, startNext);
    return kill;
  });
}

/** Prints the table. True if all of them were found. With `record`, the next hunt begins with the seeds that found them. */
export async function huntAll(chosen: readonly Mutant[], options: HuntOptions, record: boolean): Promise<boolean> {
  let alive = 0;
  console.log(HEADING);
  for (const [at, hunted] of huntEach(chosen, options).entries()) {
    try {
      const kill = await hunted;
      if (kill.found === null) alive++;
      else if (record) storeLastSeed(kill.mutant, kill.found.seed);
      console.log(rowOf(kill, options.maxSeeds));
    } catch (error) {
      alive++;
      console.error(`the hunt for ${chosen[at]?.name} has failed: ${(error as Error).message}`);
    }
  }
  console.log(`\n${chosen.length - alive} of ${chosen.length} mutants found`);
  return alive === 0;
}

export function rowOf({ found, mutant }: Kill, maxSeeds: number): string {
  const outcome = found === null ? `not in ${maxSeeds} | nothing` : `${found.seed} | \`${found.invariant}\``;
  return `| \`${mutant.name}\` | ${mutant.mistake} | ${outcome} |`;
}
