/** The plan of a slowness run: a cluster, and rounds in which disks or links are slow. Plain data. */

import { Random } from '../random.js';
import type { PlannedRound } from '../runs/simulator.js';

export const SLOWDOWN_KINDS = [
  'leader-disk',
  'leader-disk-hangs',
  'every-leader-disk',
  'follower-disk',
  'all-disks',
  'short-stall',
  'distant-voter',
  'all-links',
  'distant-crash',
  'crawling-follower',
  'crawling-quorum',
  'crawling-cluster',
  'crawling-crash',
] as const;
export type SlowdownKind = (typeof SLOWDOWN_KINDS)[number];

export const COPY_KINDS = [
  'dropping-link',
  'other-copies',
  'outpaced-learner',
  'write-burst',
  'narrow-uplinks',
] as const;
export type CopyKind = (typeof COPY_KINDS)[number];

export interface SlownessSetup {
  readonly seed: number;
  readonly voters: number;
  /** The leases of the client that holds the most. */
  readonly leases: number;
  readonly putEveryMs: number;
}

export interface Round extends PlannedRound {
  readonly kind: SlowdownKind | CopyKind;
}

export interface SlownessPlan {
  readonly setup: SlownessSetup;
  readonly faults: readonly Round[];
}

const ROUNDS = 3;
/** The share of the runs that have one round with copies over narrow links, in place of the slowdowns. */
const WITH_COPIES = 1 / 3;

export function slownessPlanOf(seed: number): SlownessPlan {
  const random = Random.of(seed, 'slowness');
  const setup = {
    seed,
    voters: random.pick([3, 3, 3, 5]),
    leases: random.pick([50, 1_000]),
    putEveryMs: random.pick([100, 250, 1_000]),
  };
  if (Random.of(seed, 'copies').chance(WITH_COPIES))
    return { setup: { ...setup, leases: 50 }, faults: [{ at: 0, seed: random.word(), kind: random.pick(COPY_KINDS) }] };
  const kinds = random.shuffled([...SLOWDOWN_KINDS]).slice(0, ROUNDS);
  // It comes last, since it uses up the handovers that the cluster allows itself in ten minutes.
  kinds.sort((a, b) => Number(a === 'every-leader-disk') - Number(b === 'every-leader-disk'));
  return { setup, faults: kinds.map((kind, at) => ({ at, seed: random.word(), kind })) };
}
