/** The plan of a generations run: the copies of an app, and one incident after another. Plain data. */

import { Random } from '../random.js';
import type { PlannedRound } from '../runs/simulator.js';

const REPEATABLE = [
  'majority-lost',
  'members-lost',
  'lost-in-handover',
  'restart-of-all',
  'partition',
  'name-lapses',
  'voters-return',
  'quorum-hidden',
  'minority-hidden',
  'restart-while-hidden',
  'restart-in-turn',
  'split-start',
  'image',
  'load-balancer',
] as const;
export const INCIDENTS = [...REPEATABLE, 'crash-loop', 'survivor-hidden'] as const;
export type Incident = (typeof INCIDENTS)[number];

export interface GenerationsSetup {
  readonly seed: number;
  readonly copies: number;
  readonly isAutomatic: boolean;
  readonly goneAfterMs: number;
  readonly ttlSeconds: number;
}

export interface Round extends PlannedRound {
  readonly incident: Incident;
}

export interface GenerationsPlan {
  readonly setup: GenerationsSetup;
  readonly faults: readonly Round[];
}

const ROUNDS = 5;
/** The chance that the last round is a crash loop. There is at most one, since it starts many machines. */
const CRASH_LOOP = 0.4;

export function generationsPlanOf(seed: number): GenerationsPlan {
  const random = Random.of(seed, 'generations');
  const setup = {
    seed,
    copies: random.pick([3, 4, 5]),
    isAutomatic: random.chance(0.75),
    goneAfterMs: random.pick([10_000, 30_000]),
    ttlSeconds: random.pick([3, 10, 30]),
  };
  const faults: Round[] = Array.from({ length: ROUNDS }, (_, at) => ({
    at,
    seed: random.word(),
    incident: random.pick([...REPEATABLE, 'majority-lost'] as const),
  }));
  const last = random.chance(CRASH_LOOP) ? 'crash-loop' : 'survivor-hidden';
  faults.push({ at: ROUNDS, seed: random.word(), incident: last });
  return { setup, faults };
}
