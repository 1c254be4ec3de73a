/** The plan of an operations run: a deployment, and rounds of one ordinary operation with one fault. Plain data. */

import { Random } from '../random.js';
import type { PlannedRound } from '../runs/simulator.js';

/** With `first-alone`, one machine starts without any bootstrap flag, and the others join it. */
export const BOOTSTRAPS = ['initial-cluster', 'bootstrap-expect', 'dns', 'first-alone'] as const;
export type Bootstrap = (typeof BOOTSTRAPS)[number];

const FOR_ANY_SIZE = ['move', 'old-host-boots', 'test-copy', 'renumber', 'change-settings', 'cold-start'] as const;
/** These take a voter's disk away, which an only voter would not survive. */
const FOR_SEVERAL_VOTERS = ['smaller-machines', 'larger-machines', 'default-standby', 'address-reused'] as const;
export const OPERATIONS = [...FOR_ANY_SIZE, ...FOR_SEVERAL_VOTERS] as const;
export type Operation = (typeof OPERATIONS)[number];

export const FAULTS = ['crash', 'power-cut', 'pause', 'isolate', 'reset', 'slow-disk'] as const;
export type FaultKind = (typeof FAULTS)[number];

export interface OperationsSetup {
  readonly seed: number;
  readonly voters: number;
  readonly standbys: number;
  readonly bootstrap: Bootstrap;
  readonly leavesOnStop: boolean;
  readonly standbyMode: 'redirect' | 'forward';
}

export interface Round extends PlannedRound {
  readonly operation: Operation;
  readonly fault: FaultKind;
}

export interface OperationsPlan {
  readonly setup: OperationsSetup;
  readonly faults: readonly Round[];
}

const ROUNDS = 4;

export function operationsPlanOf(seed: number): OperationsPlan {
  const random = Random.of(seed, 'operations');
  const voters = random.pick([1, 1, 1, 3, 3, 3, 3, 3, 3, 5]);
  const setup: OperationsSetup = {
    seed,
    voters,
    standbys: random.pick([0, 0, 1]),
    bootstrap: random.pick(BOOTSTRAPS),
    leavesOnStop: voters > 1 && random.chance(0.4),
    standbyMode: random.pick(['redirect', 'forward'] as const),
  };
  const rounds = Array.from({ length: ROUNDS }, (_, at) => ({
    at,
    seed: random.word(),
    operation: random.pick<Operation>(voters === 1 ? FOR_ANY_SIZE : OPERATIONS),
    fault: random.pick(FAULTS),
  }));
  return { setup, faults: rounds };
}
