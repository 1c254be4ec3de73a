/** The plan of a releases run. Each round deploys one more feature of a typed app. Plain data. */
import { Random } from '../../random.js';
import type { PlannedRound } from '../../runs/simulator.js';
import { FAULTS, type FaultKind, type ReplicasSetup, replicasPlanOf } from '../plan.js';

export const PLACES = ['top-level', 'nested'] as const;
export const RULES = ['same-version', 'new-version', 'conversion'] as const;
export const ROLLOUTS = [
  'rolling',
  'all-at-once',
  'canary-rolled-back',
  'canary-corrected',
  'rollback',
  'old-standby',
  'skipped-release',
  'half-skipped-release',
] as const;

/** The last release of a run. `rename` is correct, and shows that a slip is needed to stop a deploy. */
export const SLIPS = [
  'rename',
  'new-shape-only',
  'forgotten-version',
  'changed-rule',
  'field-used-early',
  'forgotten-step',
  'misspelled-step',
] as const;
export type Slip = (typeof SLIPS)[number];

export interface Round extends PlannedRound {
  /** Where the feature's field is. */
  readonly place: (typeof PLACES)[number];
  readonly rules: (typeof RULES)[number];
  readonly rollout: (typeof ROLLOUTS)[number];
  readonly faults: readonly FaultKind[];
}

export interface ReleasesPlan {
  readonly setup: ReplicasSetup & { readonly slip: Slip };
  readonly faults: readonly Round[];
}

const ROUNDS = 4;

export function releasesPlanOf(seed: number): ReleasesPlan {
  const random = Random.of(seed, 'releases');
  const rounds = Array.from({ length: ROUNDS }, (_, at) => ({
    at,
    seed: random.word(),
    place: random.pick(PLACES),
    rules: random.chance(0.25) ? ('same-version' as const) : random.pick(RULES),
    rollout: random.pick(ROLLOUTS),
    faults: random.shuffled(FAULTS).slice(0, random.below(3)),
  }));
  const slip = SLIPS[seed % SLIPS.length] as Slip;
  return { setup: { ...replicasPlanOf(seed).setup, voters: 3, spareLearners: false, slip }, faults: rounds };
}
