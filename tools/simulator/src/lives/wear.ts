/**
 * The ordinary life of a cluster, as episodes: disks are lost, hang and fill up, leaders sleep and change, and releases
 * come and go. Times count from the beginning of the episode.
 */
import type { Random } from '../random.js';
import type { LifeFault, Target } from './fault.js';
import type { LifeSetup } from './setup.js';

type Episode = (random: Random, setup: LifeSetup) => LifeFault[];

const VOTERS: readonly Target[] = ['leader', 'follower', 'follower'];
/** With this much space, a member reports a full disk but keeps running, since its writes still fit. */
const LAST_FREE_BYTES = 256 * 1024;

/** A machine comes back empty: to its cluster, to silence, or before all others. */
const lostDisk: Episode = (random, { spares, voters }) => {
  const target = random.below(voters);
  const ms = random.integer(3_000, 6_000);
  const others = Array.from({ length: voters + spares }, (_, slot) => slot).filter((slot) => slot !== target);
  const meanwhile = random.pick<LifeFault[]>([
    [],
    [{ at: 10, kind: 'isolate', target, ways: 'both', ms }],
    others.map((other) => ({ at: 10, kind: 'kill', target: other, power: true, ms: ms + random.below(2_000) })),
  ]);
  return [{ at: 0, kind: 'wipe', target, ms: random.pick([50, 500]) }, ...meanwhile];
};

const hungDisk: Episode = (random) => [
  { at: 0, kind: 'stall', target: random.pick(VOTERS), ms: random.integer(14_000, 20_000) },
];

/** Half of the time, the state must be written at once. */
const fullDisk: Episode = (random, { voters }) => {
  const target = random.below(voters);
  const [ms, freeBytes] = random.pick([
    [3_000, 0],
    [16_000, 0],
    [16_000, LAST_FREE_BYTES],
  ] as const);
  const full: LifeFault = { at: 0, kind: 'full-disk', target, ms, freeBytes };
  return random.chance(0.5) ? [full] : [full, { at: 500, kind: 'compact-log', target }];
};

/**
 * A leader wakes up after the next one was elected, and finds the renewal of a lease that has time left at both. Half of
 * the time, it hears of its successor only after it has handled the renewal.
 */
const sleepingLeader: Episode = (random) => {
  const ms = random.integer(4_000, 7_000);
  const cutOff: LifeFault = { at: 200, kind: 'isolate', target: 'leader', ways: 'both', ms: ms + 500 };
  return [
    { at: 0, kind: 'lease', ttl: 8, renewsAfterMs: ms },
    ...(random.chance(0.5) ? [cutOff] : []),
    { at: 200, kind: 'pause', target: 'leader', ms },
  ];
};

/** No member leads for as long as a lease lasts. */
const restlessLeaders: Episode = (random) => {
  const ttl = random.integer(2, 5);
  const everyMs = Math.round(random.between(300, 900) * ttl);
  const transfers = Array.from({ length: Math.ceil((4_000 * ttl + 2_000) / everyMs) }, (_, number): LifeFault => {
    return { at: (number + 1) * everyMs, kind: 'transfer', target: 'follower' };
  });
  return [{ at: 0, kind: 'lease', ttl, renewsAfterMs: null }, ...transfers];
};

const EPISODES = [lostDisk, lostDisk, hungDisk, fullDisk, sleepingLeader, restlessLeaders];

/** One episode after the other, from `fromMs` on. */
export function wear(random: Random, setup: LifeSetup, fromMs: number): LifeFault[] {
  const faults: LifeFault[] = [];
  for (let at = fromMs; at < setup.safetyMs;) {
    const episode = random
      .pick(EPISODES)(random, setup)
      .map((fault) => ({ ...fault, at: at + fault.at }));
    faults.push(...episode);
    at = Math.max(...episode.map((fault) => fault.at + ('ms' in fault ? fault.ms : 0))) + random.integer(2_000, 5_000);
  }
  return faults;
}

/** Most machines are upgraded within the time of the faults, and some go back for a while. */
export function releases(random: Random, { former, safetyMs }: LifeSetup, fromMs: number): LifeFault[] {
  return former.slots.flatMap((target): LifeFault[] => {
    const kinds = random.chance(0.3) ? (['upgrade', 'roll-back', 'upgrade'] as const) : (['upgrade'] as const);
    const times = kinds.map(() => random.integer(fromMs, safetyMs)).sort((a, b) => a - b);
    return kinds.map((kind, at) => ({ at: times[at] as number, kind, target, ms: random.pick([50, 1_000]) }));
  });
}
