/** The plan of a claims run: a fleet, and rounds that each add some hazards and then test one kind of claim. Plain data. */

import { Random } from '../random.js';
import type { PlannedRound } from '../runs/simulator.js';

/** What makes a machine unable to vote. */
export const DEFECTS = ['small-memory', 'small-disk', 'small-quota', 'other-secret'] as const;
export type Defect = (typeof DEFECTS)[number];

const LINK_FAULTS = ['cut-link', 'one-way-link', 'firewall'] as const;
export type LinkFault = (typeof LINK_FAULTS)[number];

export const HAZARDS = [...DEFECTS, ...LINK_FAULTS, 'disk-fills', 'machine-down'] as const;
export type Hazard = (typeof HAZARDS)[number];

export type TrialKind =
  'tolerance' | 'healthy' | 'zone' | 'takeover' | 'removal' | 'rollout' | 'recovery' | 'clone' | 'address-reuse';

export interface ClaimsSetup {
  readonly seed: number;
  readonly voters: number;
  readonly standbys: number;
  /** Machines are placed in these in turn. An empty name is no zone. */
  readonly zones: readonly string[];
  /** `autoscaled` machines have `--leave-on-stop`; `replicas` have ordinals. Readiness holds the rollouts of both. */
  readonly deployment: 'static' | 'autoscaled' | 'replicas';
  /** The cluster starts with one voter, whose disk is kept as an image. */
  readonly startsAlone: boolean;
  readonly flags: readonly string[];
}

export interface Round extends PlannedRound {
  readonly hazards: readonly Hazard[];
  readonly trial: TrialKind;
}

export interface ClaimsPlan {
  readonly setup: ClaimsSetup;
  readonly faults: readonly Round[];
}

const ROUNDS = 12;
const THREE_ZONES = ['a', 'b', 'c'];

export function claimsPlanOf(seed: number): ClaimsPlan {
  const random = Random.of(seed, 'claims');
  const setup = drawSetup(seed, random);
  return { setup, faults: Array.from({ length: ROUNDS }, (_, at) => drawRound(at, setup, random)) };
}

function drawSetup(seed: number, random: Random): ClaimsSetup {
  const deployment = random.pick(['static', 'autoscaled', 'autoscaled', 'replicas'] as const);
  const voters = deployment === 'replicas' ? 3 : random.pick([3, 3, 3, 3, 4, 5, 5]);
  const policy = [
    ...(deployment === 'replicas' ? [] : [`activeSize=${voters}`]),
    ...(random.chance(0.2) ? [] : ['failoverAfter=5s', 'stabilizationTime=2s']),
    `warmReserve=${random.chance(0.2)}`,
    // A run has far more failures than the default budget of removals is meant for.
    'maxAutoRemovals=9 removalWindow=10s',
  ];
  return {
    seed,
    voters,
    standbys: random.pick([0, 1, 2, 2, 3]),
    zones: random.pick([[''], ['a', 'b'], THREE_ZONES, THREE_ZONES, THREE_ZONES]),
    deployment,
    startsAlone: random.chance(0.5),
    flags: [
      `--policy=${policy.join(' ')}`,
      // Fewer heartbeats make a run cheaper. The ages of claims depend only on the election timeout.
      ...(random.chance(0.15) ? [] : ['--heartbeat-interval=200']),
      ...(random.chance(0.5) ? [] : ['--snapshot-count=40', '--snapshot-catchup-entries=20']),
      `--standby-mode=${random.pick(['redirect', 'forward'])}`,
      ...(deployment === 'autoscaled' ? ['--leave-on-stop'] : []),
    ],
  };
}

function drawRound(at: number, { deployment, standbys, zones }: ClaimsSetup, random: Random): Round {
  const weights: [TrialKind, number][] = [
    ['tolerance', 3],
    ['healthy', 1],
    ['zone', zones.length > 1 ? 3 : 0],
    ['takeover', standbys > 0 ? 4 : 0],
    ['removal', deployment === 'replicas' ? 0 : 2],
    ['rollout', deployment === 'static' ? 0 : 3],
    ['recovery', 2],
    ['clone', 2],
    ['address-reuse', standbys > 0 ? 1 : 0],
  ];
  const trial = random.pick(weights.flatMap(([kind, weight]) => Array<TrialKind>(weight).fill(kind)));
  // A clone is only promised to be recognized while its cluster can be reached. A removal brings its own failures.
  const count = trial === 'clone' || trial === 'removal' ? 0 : random.pick([0, 1, 1, 1, 2, 3]);
  const hazards = Array.from({ length: count }, () => random.pick(random.chance(0.3) ? LINK_FAULTS : HAZARDS));
  return { at, seed: random.word(), hazards, trial };
}
