/** The plan of a replicas run: a cluster of the library, and rounds of one incident with some faults. Plain data. */
import { Random } from '../random.js';
import type { PlannedRound } from '../runs/simulator.js';

export const INCIDENTS = [
  'none',
  'blackout',
  'wipe',
  'lose-voter',
  'leave',
  'remove',
  'swap-voter',
  'resize',
  'switch-spares',
  'deploy',
] as const;
export type Incident = (typeof INCIDENTS)[number];

export const FAULTS = [
  'crash',
  'power-cut',
  'stop',
  'pause',
  'isolate',
  'partition',
  'lag',
  'reset',
  'stall',
  'slow-disk',
  'write-error',
] as const;
export type FaultKind = (typeof FAULTS)[number];

export interface ReplicasSetup {
  readonly seed: number;
  readonly voters: number;
  /** Added to each direction of every link. */
  readonly latencyMs: number;
  readonly snapshotEntries: number;
  readonly spareLearners: boolean;
  /** The version of the app before the first deploy. */
  readonly version: number;
}

export interface Round extends PlannedRound {
  readonly incident: Incident;
  readonly faults: readonly FaultKind[];
}

export interface ReplicasPlan {
  readonly setup: ReplicasSetup;
  readonly faults: readonly Round[];
}

const ROUNDS = 4;

export function replicasPlanOf(seed: number): ReplicasPlan {
  const random = Random.of(seed, 'replicas');
  const setup = {
    seed,
    voters: random.pick([3, 3, 3, 5]),
    latencyMs: random.pick([0, 10, 40]),
    snapshotEntries: random.pick([20, 20, 10_000]),
    spareLearners: random.chance(0.5),
    version: random.below(2),
  };
  const rounds = Array.from({ length: ROUNDS }, (_, at) => ({
    at,
    seed: random.word(),
    incident: random.pick(INCIDENTS),
    faults: random.shuffled(FAULTS).slice(0, random.integer(1, 3)),
  }));
  return { setup, faults: rounds };
}
