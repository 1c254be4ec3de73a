/**
 * Episodes: a few faults that together bring a fleet into a situation in which Raft is known to be difficult. Independent
 * faults get there too, but need many more lives. Times count from the beginning of the episode.
 */
import { LOG_DAMAGES } from '../disk/damage.js';
import type { Random } from '../random.js';
import type { AimedFault, LifeFault, Target } from './fault.js';
import { STATE_DAMAGES } from './file-damage.js';
import type { Moment } from './moments.js';
import type { LifeSetup } from './setup.js';

type Size = Pick<LifeSetup, 'spares' | 'voters'>;
type Episode = (random: Random, size: Size) => LifeFault[];

/** All messages reach the leader late, including those of the next leader. */
const lateHandOver: Episode = (random) => [
  { at: 0, kind: 'lag', target: 'leader', ways: 'in', byMs: random.integer(200, 600), share: 1, ms: 2_000 },
  rush(0, 'leader', 12, 1_500),
  { at: 100, kind: 'touch', target: 'leader' },
  { at: 310, kind: 'touch', target: 'leader' },
  { at: 700, kind: 'transfer', target: 'follower' },
];

/** The leader and one follower still hear each other, but nothing of the next leader. Needs five voters. */
const staleMinority: Episode = () => [
  { at: 0, kind: 'transfer', target: 0 },
  { at: 600, kind: 'silence', side: [0, 1], ways: 'in', ms: 1_500 },
  { at: 600, kind: 'transfer', target: 2 },
  rush(700, 1, 20, 500),
];

/** Leadership moves on while requests, and on some connections the old leader's messages, are on their way. */
const busyHandOver: Episode = (random, { voters }) => [
  {
    at: 0,
    kind: 'lag',
    target: random.pick(['leader', 'follower']),
    ways: 'out',
    byMs: random.integer(50, 500),
    share: 0.5,
    ms: 1_000,
  },
  rush(0, 'follower', 15, 300),
  { at: 150, kind: 'transfer', target: random.below(voters) },
  { at: 300, kind: 'transfer', target: random.below(voters) },
  trap('elected', { at: 0, kind: 'touch', target: 'leader' }),
];

/** A leader that is cut off appends entries that will be replaced. */
const divergence: Episode = (random) => {
  const ms = random.integer(1_800, 3_000);
  return [
    { at: 0, kind: 'isolate', target: 'leader', ways: 'both', ms },
    rush(0, 'leader', 25, 400),
    { at: 450, kind: 'reset', target: 'leader' },
    random.pick<LifeFault>([
      { at: 0, kind: 'stall', target: 'leader', ms: ms + 1_500 },
      trap('elected', crash(random, random.pick([5, 40, 80]), 3_000)),
      trap('truncates', crash(random, random.integer(5, 20))),
    ]),
  ];
};

/** The leader ends under load, and the election is slow enough for several candidates. */
const contest: Episode = (random, { voters }) => [
  ...Array.from({ length: voters }, (_, target): LifeFault => {
    return { at: 0, kind: 'lag', target, ways: 'out', byMs: random.integer(100, 350), share: 1, ms: 3_500 };
  }),
  rush(0, 'leader', 15, 600),
  { at: 600, kind: 'reset', target: 'leader' },
  crash(random, 600),
  random.pick([trap('votes', crash(random, 20)), trap('elected', { at: 0, kind: 'touch', target: 'leader' })]),
];

/** All machines end under load, so that no member knows what was committed last. */
const blackout: Episode = (random, { spares, voters }) => [
  rush(0, 'leader', 6, 200),
  ...Array.from({ length: voters + spares }, (_, target) => ({ ...crash(random, 220), target })),
  trap('elected', { at: 0, kind: 'stall', target: 'leader', ms: 200 }),
];

/** A follower needs a snapshot, and ends while it installs it, or takes so long that more entries arrive. */
const snapshot: Episode = (random) => [
  { at: 0, kind: 'isolate', target: 'follower', ways: 'both', ms: 1_500 },
  { at: 0, kind: 'reset', target: 'follower' },
  rush(0, 'leader', 10, 1_000),
  { at: 1_400, kind: 'compact-log', target: 'leader' },
  random.chance(0.7)
    ? trap(random.pick(['installs', 'installed']), crash(random, random.pick([0, 0, 5])))
    : trap('installs', { at: 0, kind: 'stall', target: 'follower', ms: 1_500 }),
];

/** A member has lost entries, and the others need it before it has them again. */
const recovery: Episode = (random) => [
  rush(0, 'leader', 15, 1_500),
  { at: 200, kind: 'damage', target: 'follower', how: random.pick(['flip', 'flip', ...LOG_DAMAGES]), ms: 5 },
  random.pick<LifeFault>([
    crash(random, random.integer(210, 600)),
    { at: 150, kind: 'slow-disk', target: 'leader', ms: 2_000 },
    { ...crash(random, random.integer(400, 1_200)), target: 'follower' },
  ]),
];

/** The log no longer has what a damaged state lacks. */
const lostState: Episode = (random, { voters }) => {
  const target = random.below(voters);
  return [
    { at: 0, kind: 'compact-log', target },
    { at: 100, kind: 'damage-state', target, how: random.pick(['flip', 'flip', 'lose', ...STATE_DAMAGES]), ms: 5 },
  ];
};

/** A write fails, and the process ends soon, if it has not ended by itself. */
const failedWrite: Episode = (random, { voters }) => {
  const target = random.below(voters);
  return [
    { at: 0, kind: 'write-error', target, file: 'log' },
    rush(0, target, 5, 200),
    { ...crash(random, 300), target },
  ];
};

/** The operator wants to promote a learner that has fallen behind. */
const slowLearner: Episode = (random, { spares, voters }) => [
  { at: 0, kind: 'add-learner', target: voters + random.below(spares) },
  { at: 2_000, kind: 'stall', target: 'learner', ms: 1_000 },
  rush(2_000, 'leader', 35, 500),
  { at: 2_600, kind: 'promote', target: 'learner' },
];

/** The voters change, and the leader is cut off as it proposes that. */
const brokenChange: Episode = (random, { voters }) => [
  trap(
    voters === 1 ? 'promotes' : random.pick(['promotes', 'proposes-change']),
    { at: 0, kind: 'isolate', target: 'leader', ways: 'out', ms: 1_500 },
    crash(random, random.pick([60, 500])),
  ),
  voters > 1 && random.chance(0.5)
    ? { at: 0, kind: 'replace', target: 'follower' }
    : { at: 0, kind: 'resize', voters: random.pick([3, 5]) },
];

const EPISODES = [
  lateHandOver,
  busyHandOver,
  divergence,
  divergence,
  contest,
  blackout,
  snapshot,
  recovery,
  lostState,
  failedWrite,
  slowLearner,
  brokenChange,
];

/** A fleet of one or two voters grows in its first episodes: the others need three. */
const GROWTH_MS = 5_000;

export function episodeAt(at: number, random: Random, size: Size): LifeFault[] {
  const episode = pickEpisode(at, random, size);
  return episode(random, size).map((fault) => ({ ...fault, at: at + fault.at }));
}

function pickEpisode(at: number, random: Random, { voters }: Size): Episode {
  if (voters < 3 && at < GROWTH_MS) return brokenChange;
  return voters >= 5 && random.chance(0.2) ? staleMinority : random.pick(EPISODES);
}

function rush(at: number, target: Target, requests: number, ms: number): LifeFault {
  return { at, kind: 'rush', target, requests, ms };
}

function crash(random: Random, at: number, ms = random.pick([5, 500])): AimedFault {
  return { at, kind: 'kill', target: 'leader', power: random.chance(0.5), ms };
}

function trap(moment: Moment, ...faults: AimedFault[]): LifeFault {
  return { at: 0, kind: 'trap', moment, faults };
}
