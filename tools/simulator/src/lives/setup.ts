/** The parameters of a life, drawn from its seed: machines, their flags, the policy, and clients. Plain data. */

import type { RaftNodeOptions } from '@understudy/raft-node';
import { DISASTER_NAMES, type DisasterName } from '../disasters/disasters.js';
import { FOUNDINGS, type Founding } from '../machines/first-flags.js';
import { COMMON_CLOCKS } from '../machines/virtual-process.js';
import { Random } from '../random.js';
import { PROMOTE_MAX_LAG } from '../setup.js';
import { type Age, drawAge, drawEpochMs } from './age.js';
import { LAST_RELEASE_VERSION } from './version-gate.js';

/** Options of `raft-node` without a flag. With small ones, a few small requests take the paths of many large ones. */
export type NodeLimits = Pick<RaftNodeOptions, 'applyTurnEntries' | 'maxAppendBytes' | 'maxInflightMessages'>;

export interface LifeSetup {
  readonly seed: number;
  /** Machines that vote from the beginning on. */
  readonly voters: number;
  /** Machines that stand by. */
  readonly spares: number;
  readonly flags: readonly string[];
  readonly limits: NodeLimits;
  /** Each drive takes up to so long for a step. */
  readonly diskMs: number;
  readonly clients: number;
  readonly keys: number;
  /** How long faults are injected, simulated milliseconds. */
  readonly safetyMs: number;
  /** One voter is down while all the others are replaced. */
  readonly generations: boolean;
  /** It has only the faults of `wear.ts`, with time between them. */
  readonly calm: boolean;
  /** Null unless the cluster is lost in this life. */
  readonly disaster: DisasterName | null;
  /** Its machines are numbered replicas, which an orchestrator scales. */
  readonly numbered?: boolean;
  readonly founding: Founding;
  /** Null if the life begins with the founding. */
  readonly age: Age | null;
  /** The time of day at the beginning, milliseconds since 1970. */
  readonly epochMs: number;
  /** The slots of the machines that begin with an earlier release, and the version of that release. */
  readonly former: { readonly slots: readonly number[]; readonly version: number };
}

export const ELECTION_TIMEOUT_MS = 1_000;

/** Longer than any timer of Node. */
const A_MONTH = '720h';

export function lifeSetupOf(seed: number): LifeSetup {
  const random = Random.of(seed, 'past');
  const kind = random.unit();
  const disaster = kind < 0.12 ? random.pick(DISASTER_NAMES) : null;
  const calm = disaster === null && kind < 0.3;
  const fleet = fleetOf(seed, calm || disaster !== null ? random.pick([3, 3, 3, 5]) : null);
  const isMixed = disaster === null && random.chance(0.25);
  const slots = Array.from({ length: fleet.voters + fleet.spares }, (_, slot) => slot);
  return {
    ...fleet,
    calm,
    disaster,
    founding: random.pick(FOUNDINGS),
    age: random.chance(0.35) ? drawAge(random) : null,
    // A restore takes its revision from the clock, so the machines must have the time of the operator's commands.
    epochMs: disaster === null ? drawEpochMs(random) : COMMON_CLOCKS.epochMs,
    former: drawFormer(random, isMixed ? slots : []),
  };
}

/** Only the last release runs beside this one. A cluster has a lower version only if all its machines are held at it. */
function drawFormer(random: Random, slots: readonly number[]): LifeSetup['former'] {
  const most = slots.filter(() => random.chance(0.8));
  const version = random.pick([1, 3, LAST_RELEASE_VERSION]);
  return { slots: version === LAST_RELEASE_VERSION ? most : slots, version };
}

/** With `size`, it has so many voters, and no generations. */
function fleetOf(seed: number, size: number | null) {
  const random = Random.of(seed, 'setup');
  const generations = random.chance(0.1) && size === null;
  const voters = size ?? (generations ? 3 : random.pick([1, 1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 7]));
  const failoverAfter = generations ? '2s' : random.pick(['2s', '5s', '15s', '1h']);
  const catchUpEntries = random.pick([1, 5, 50]);
  const policy = [
    `promoteMaxLag=${Math.min(catchUpEntries, PROMOTE_MAX_LAG)}`,
    `failoverAfter=${failoverAfter}`,
    `stabilizationTime=${random.pick(['1s', '3s'])}`,
    `removeDelay=${failoverAfter === '1h' ? A_MONTH : random.pick(generations ? ['30m'] : ['20s', '30m'])}`,
    `maxAutoRemovals=${random.pick(generations ? [5] : [1, 5])}`,
    // Two voters are never a wanted size, since neither could continue without the other.
    ...(voters !== 2 && random.chance(0.5) ? [`activeSize=${voters}`] : []),
  ];
  return {
    seed,
    voters,
    spares: generations ? 4 : random.integer(voters === 7 ? 0 : 1, 3),
    flags: [
      `--policy=${policy.join(' ')}`,
      // Fewer heartbeats make a life cheaper, but only the default timing replaces a silent leader early.
      ...(Random.of(seed, 'timing').chance(0.25)
        ? []
        : [`--heartbeat-interval=${ELECTION_TIMEOUT_MS / 5}`, `--election-timeout=${ELECTION_TIMEOUT_MS}`]),
      `--snapshot-count=${random.pick([20, 60, 10_000])}`,
      `--snapshot-catchup-entries=${catchUpEntries}`,
      '--auto-compaction-mode=periodic',
      `--auto-compaction-retention=${random.pick(['5s', '30s', A_MONTH])}`,
      '--ballast-bytes=4096',
      '--cluster-version-delay=3s',
    ],
    limits: random.chance(0.5)
      ? {}
      : { applyTurnEntries: 2, maxAppendBytes: 100, maxInflightMessages: random.pick([2, 8]) },
    diskMs: random.pick([1, 3, 8]),
    keys: random.pick([4, 12]),
    clients: random.integer(1, 3),
    safetyMs: generations ? 50_000 : random.integer(20, 60) * 1_000,
    generations,
  };
}
