/**
 * Lives of numbered replicas: an orchestrator scales them up and down, at times does not answer, and an operator has
 * members leave. In half of the lives, processes and links fail meanwhile.
 */
import { Random } from '../random.js';
import type { LifeFault } from './fault.js';
import type { LifePlan } from './life.js';
import { drawn } from './schedule.js';
import { lifeSetupOf } from './setup.js';

const [VOTERS, MACHINES] = [3, 7];
/** Time for the first voters to form a cluster and to raise its version. */
const QUIET_MS = 8_000;
const SAFETY_MS = 60_000;
const MISHAPS = ['stop', 'kill', 'pause', 'silence', 'lag', 'reset', 'transfer'] as const;

export function scaledLifeOf(seed: number): LifePlan {
  const random = Random.of(seed, 'scaling');
  const calm = random.chance(0.5);
  const setup = {
    ...lifeSetupOf(seed),
    ...{ voters: VOTERS, spares: MACHINES - VOTERS, numbered: true, calm, safetyMs: SAFETY_MS },
    ...{ disaster: null, generations: false, age: null, former: { slots: [], version: 1 } },
  };
  const faults: LifeFault[] = [];
  for (let at = QUIET_MS; at < SAFETY_MS; at += random.pick([300, 2_000, 6_000, 12_000])) {
    const roll = random.unit();
    if (roll < 0.7) faults.push({ at, kind: 'scale', replicas: random.pick([1, 1, 2, 3, 3, 4, 5, 7]) });
    else if (roll < 0.9 || calm) faults.push({ at, kind: 'leave', target: random.pick(['leader', 'follower']) });
    else faults.push({ at, kind: 'scale', replicas: null });
    if (!calm) faults.push(drawn(random, random.pick(MISHAPS), at + random.below(2_500), MACHINES));
  }
  return { setup, faults };
}
