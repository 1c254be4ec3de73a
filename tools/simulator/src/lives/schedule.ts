/** Draws what happens to a fleet, before anything runs. */

import { LOG_DAMAGES } from '../disk/damage.js';
import { Random } from '../random.js';
import { episodeAt } from './episodes.js';
import { LIFE_FAULTS, type LifeFault } from './fault.js';
import { STATE_DAMAGES } from './file-damage.js';
import type { LifeSetup } from './setup.js';
import { releases, wear } from './wear.js';

/** Time for the first voters to form a cluster. */
const QUIET_MS = 3_000;
const LEAST_GAP_MS = 500;

/** In a disaster, its steps alone decide which processes run. */
const BESIDE_A_DISASTER = ['pause', 'silence', 'lag', 'reset'] as const;
const DISASTER_MS = 20_000;

export function lifeScheduleOf(setup: LifeSetup): LifeFault[] {
  const { calm, disaster, safetyMs, seed, spares, voters } = setup;
  const random = Random.of(seed, 'wear');
  if (disaster !== null) {
    return Array.from({ length: random.below(4) }, () =>
      drawn(random, random.pick(BESIDE_A_DISASTER), random.below(DISASTER_MS), voters + spares),
    );
  }
  const upgrades = releases(random, setup, QUIET_MS);
  if (calm) return [...upgrades, ...wear(random, setup, QUIET_MS)];
  const worn = random.chance(0.25) ? wear(random, setup, random.integer(QUIET_MS, safetyMs)) : [];
  return [...upgrades, ...worn, ...storm(setup)];
}

function storm({ generations, safetyMs, seed, spares, voters }: LifeSetup): LifeFault[] {
  if (generations) return newGeneration(safetyMs, voters);
  const random = Random.of(seed, 'episodes');
  if (random.chance(0.55)) return episodes(random, safetyMs, voters, spares);
  return [...drawnFaults(seed, safetyMs, voters + spares), ...ambushOf(seed, safetyMs, voters)];
}

function episodes(random: Random, safetyMs: number, voters: number, spares: number): LifeFault[] {
  const faults: LifeFault[] = [];
  for (let at = QUIET_MS; at < safetyMs; at += random.integer(2_000, 5_000)) {
    faults.push(...episodeAt(at, random, { voters, spares }));
  }
  return faults;
}

/** Together with a change from three voters to one, which is a joint step that takes out two that run. */
function ambushOf(seed: number, safetyMs: number, voters: number): LifeFault[] {
  const random = Random.of(seed, 'ambush');
  if (voters !== 3 || !random.chance(0.5)) return [];
  const at = Math.round(random.between(QUIET_MS, 0.6 * safetyMs));
  const ms = Math.round(random.pick([2_000, 20_000]) * random.between(0.5, 1.5));
  return [
    { at, kind: 'ambush', power: random.chance(0.5), ms },
    { at, kind: 'resize', voters: 1 },
  ];
}

function drawnFaults(seed: number, safetyMs: number, machines: number): LifeFault[] {
  const random = Random.of(seed, 'schedule');
  // Each life has only some kinds, so that these occur often.
  const kinds = LIFE_FAULTS.filter(() => random.chance(0.5));
  if (kinds.length === 0) return [];
  const meanGapMs = random.pick([700, 2_000, 5_000]);
  const faults: LifeFault[] = [];
  // One machine is down while everything changes.
  if (random.chance(0.3)) {
    const ms = random.between(0.5, 0.9) * safetyMs;
    faults.push({ at: QUIET_MS, kind: 'kill', target: random.below(machines), power: random.chance(0.5), ms });
  }
  for (let at = QUIET_MS; at < safetyMs; at += LEAST_GAP_MS + random.between(0, 2 * meanGapMs)) {
    faults.push(drawn(random, random.pick(kinds), Math.round(at), machines));
  }
  return faults;
}

/** The last voter is down, and comes back to machines that it does not know, except one that still votes. */
function newGeneration(safetyMs: number, voters: number): LifeFault[] {
  const away: LifeFault = { at: QUIET_MS, kind: 'kill', target: voters - 1, power: true, ms: safetyMs - QUIET_MS };
  const others = Array.from({ length: voters - 1 }, (_, target): LifeFault => {
    return { at: (safetyMs * (target + 1)) / (voters + 1), kind: 'replace', target };
  });
  return [away, ...others, { at: 0.8 * safetyMs, kind: 'resize', voters: 1 }];
}

export function drawn(random: Random, kind: (typeof LIFE_FAULTS)[number], at: number, machines: number): LifeFault {
  const target = random.chance(0.3) ? 'leader' : random.below(machines);
  const ms = Math.round(random.pick([300, 2_000, 8_000, 20_000]) * random.between(0.5, 1.5));
  switch (kind) {
    case 'kill':
      return { at, kind, target, power: random.chance(0.7), ms };
    case 'silence': {
      const side = Array.from({ length: machines }, (_, slot) => slot).filter(() => random.chance(0.4));
      return { at, kind, side, ways: random.pick(['in', 'out', 'both', 'both']), ms };
    }
    case 'resize':
      return { at, kind, voters: random.pick([1, 3, 3, 5]) };
    case 'lag':
      return {
        at,
        kind,
        target,
        ways: random.pick(['in', 'out', 'both']),
        byMs: random.pick([30, 300, 1_500]),
        share: random.pick([0.5, 1]),
        ms,
      };
    case 'write-error':
      return { at, kind, target, file: random.pick(['log', 'log', 'state']) };
    case 'damage':
      return { at, kind, target, how: random.pick(LOG_DAMAGES), ms };
    case 'damage-state':
      return { at, kind, target, how: random.pick(STATE_DAMAGES), ms };
    case 'stall':
    case 'slow-disk':
    case 'stop':
    case 'pause':
    case 'exhaust':
    case 'move':
      return { at, kind, target, ms };
    default:
      return { at, kind, target };
  }
}
