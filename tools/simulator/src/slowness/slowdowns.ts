/** The ways in which disks and links are slow, and how the cluster may react. Each leaves a quorum that can sync. */
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Random } from '../random.js';
import type { SlowdownKind } from './plan.js';

export interface Targets {
  readonly fleet: Fleet;
  readonly random: Random;
  readonly leader: Machine;
  readonly follower: Machine;
  /** In random order, beginning with `follower`. */
  readonly followers: readonly Machine[];
  /** Aborted when the slowdown ends. */
  readonly signal: AbortSignal;
}

type Subset = 'leader' | 'follower' | 'all';

export interface Slowdown {
  readonly leader: 'stays' | 'hands-over' | 'may-change';
  /** The voters that may lose their vote. A `follower` must. */
  readonly replaces?: Subset;
  /** The machines at which reads may time out. */
  readonly delaysReads?: Subset;
  /** An election may take longer than a TTL, so holders get no confirmation in time. */
  readonly delaysRenewals?: true;
  /** Returns a description. */
  begin(targets: Targets): string;
}

export const SLOWDOWN_MS = 40_000;

const SLOW_SYNC_MS = 400;
/** A disk crawls if a sync takes longer than an election timeout. The slowest one also counts as stalled. */
const CRAWLING_SYNC_MS = [1_200, 1_500, 3_000, 5_300];
const STEPS_PER_SYNC = 2;

export const SLOWDOWNS: Readonly<Record<SlowdownKind, Slowdown>> = {
  'leader-disk': { leader: 'hands-over', begin: ({ leader }) => slowDisks([leader], SLOW_SYNC_MS) },
  'leader-disk-hangs': {
    leader: 'hands-over',
    replaces: 'leader',
    delaysReads: 'leader',
    begin: (targets) => stallLeader(targets, SLOWDOWN_MS),
  },
  'every-leader-disk': { leader: 'may-change', begin: slowEveryLeader },
  'follower-disk': {
    leader: 'stays',
    begin: ({ follower, random }) => slowDisks([follower], random.integer(100, SLOW_SYNC_MS)),
  },
  'all-disks': {
    leader: 'stays',
    begin: ({ fleet, random }) => slowDisks(fleet.machines, random.integer(100, SLOW_SYNC_MS)),
  },
  'short-stall': { leader: 'stays', begin: (targets) => stallLeader(targets, targets.random.integer(200, 800)) },
  'distant-voter': {
    leader: 'stays',
    begin: ({ fleet, follower, leader, random }) =>
      slowLinks(fleet, [random.pick([follower, follower, leader])], random.pick([150, 300, 600])),
  },
  'all-links': {
    leader: 'stays',
    begin: ({ fleet, random }) => slowLinks(fleet, fleet.machines, random.integer(520, 700)),
  },
  'distant-crash': {
    leader: 'may-change',
    replaces: 'leader',
    delaysReads: 'all',
    begin: (targets) => {
      const { fleet, random } = targets;
      return `${slowLinks(fleet, fleet.machines, random.integer(150, 500))}; ${crashLeader(targets)}`;
    },
  },
  'crawling-follower': {
    leader: 'stays',
    replaces: 'follower',
    delaysReads: 'follower',
    begin: (targets) => crawl(targets, [targets.follower]),
  },
  'crawling-quorum': {
    leader: 'may-change',
    replaces: 'all',
    delaysReads: 'all',
    begin: (targets) => crawl(targets, [targets.leader, ...targets.followers.slice(targets.followers.length / 2)]),
  },
  'crawling-cluster': {
    leader: 'stays',
    delaysReads: 'all',
    begin: (targets) => crawl(targets, targets.random.shuffled(targets.fleet.machines)),
  },
  'crawling-crash': {
    leader: 'may-change',
    replaces: 'all',
    delaysReads: 'all',
    delaysRenewals: true,
    begin: (targets) => {
      const { followers, random } = targets;
      const slow = followers.slice(0, random.integer(followers.length / 2, followers.length));
      return `${slow.map((machine) => crawl(targets, [machine])).join('; ')}; ${crashLeader(targets)}`;
    },
  },
};

export function machinesIn(subset: Subset | undefined, targets: Targets): readonly Machine[] {
  if (subset === undefined) return [];
  return subset === 'all' ? targets.fleet.machines : [targets[subset]];
}

export function slowestSyncMs({ machines }: Fleet): number {
  return Math.max(...machines.map(({ drive }) => drive.slowness * drive.stepMs * STEPS_PER_SYNC));
}

export function restoreSpeed({ machines, net }: Fleet): void {
  for (const { drive } of machines) drive.heal();
  net.lags.clear();
}

function slowDisks(machines: readonly Machine[], syncMs: number): string {
  for (const { drive } of machines) drive.slowness = syncMs / STEPS_PER_SYNC / drive.stepMs;
  return `syncs of ${machines.map(({ name }) => name)} take ${syncMs} ms`;
}

/** The disks slow down one after the other, as on shared storage. */
function crawl({ fleet, random }: Targets, machines: readonly Machine[]): string {
  const syncMs = random.pick(CRAWLING_SYNC_MS);
  const gapMs = random.integer(0, 600);
  for (const [at, machine] of machines.entries()) {
    fleet.clock.after((at + 1) * gapMs, () => slowDisks([machine], syncMs));
  }
  return `syncs of ${machines.map(({ name }) => name)} take ${syncMs} ms, in steps of ${gapMs} ms`;
}

/** It restarts when the slowdown ends. */
function crashLeader({ fleet, leader, random }: Targets): string {
  const afterMs = random.integer(1_000, 8_000);
  const power = random.chance(0.5);
  fleet.clock.after(afterMs, () => leader.crash(SLOWDOWN_MS - afterMs, { power }));
  return `${leader.name} ${power ? 'crashes' : 'loses power'} after ${afterMs} ms`;
}

function stallLeader({ fleet, leader }: Targets, ms: number): string {
  leader.drive.stalledUntilMs = fleet.clock.now + ms;
  return `the disk of ${leader.name} stalls for ${ms} ms`;
}

/** Stands for work that comes with leadership, such as backups. No handover helps. */
function slowEveryLeader({ fleet, signal }: Targets): string {
  const follow = (): void => {
    restoreSpeed(fleet);
    if (fleet.leader !== null) slowDisks([fleet.leader], SLOW_SYNC_MS);
  };
  follow();
  fleet.on('leader', follow);
  signal.addEventListener('abort', () => fleet.off('leader', follow));
  return `syncs of whoever leads take ${SLOW_SYNC_MS} ms`;
}

function slowLinks({ net }: Fleet, machines: readonly Machine[], roundTripMs: number): string {
  const hosts = machines.map(({ name }) => name);
  net.lags.add((end) => ([end, end.other].some(({ process }) => hosts.includes(process.host)) ? roundTripMs / 2 : 0));
  return `round trips to ${hosts} take ${roundTripMs} ms`;
}
