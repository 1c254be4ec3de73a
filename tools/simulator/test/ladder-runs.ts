/** Runs the ladder's random runs for CI and the long tier. */
import { expect } from 'vitest';
import { buildLadder } from '../src/mutants/build.js';

/** Returns the kinds of actions that were planned. */
export async function expectCleanRuns(firstSeed: number, count: number): Promise<ReadonlySet<string>> {
  const { runLadder } = await buildLadder();
  const kinds = new Set<string>();
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const { actions, violation } = await runLadder(seed);
    expect(violation, `seed ${seed}`).toBeNull();
    for (const kind of actions) kinds.add(kind);
  }
  return kinds;
}
