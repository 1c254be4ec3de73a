/** The ways in which disks and links are slow, and how the cluster may react. Each leaves a quorum responsive. */
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Random } from '../random.js';
import type { SlowdownKind } from './plan.js';

export interface Targets {
  readonly fleet: Fleet;
  readonly random: Random;
  readonly leader: Machine;
  readonly follower: Machine;
  /** Aborted when the slowdown ends. */
  readonly signal: AbortSignal;
}

export interface Slowdown {
  readonly leader: 'stays' | 'hands-over' | 'may-change';
  /** The leader is of no use: its reads may fail, and it may be replaced. */
  readonly disablesLeader?: true;
  /** Returns a description. */
  begin(targets: Targets): string;
}

export const SLOWDOWN_MS = 40_000;

const SLOW_SYNC_MS = 400;
const STEPS_PER_SYNC = 2;

export const SLOWDOWNS: Readonly<Record<SlowdownKind, Slowdown>> = {
  'leader-disk': { leader: 'hands-over', begin: ({ leader }) => slowDisks([leader], SLOW_SYNC_MS) },
  'leader-disk-hangs': {
    leader: 'hands-over',
    disablesLeader: true,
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
};

export function restoreSpeed({ machines, net }: Fleet): void {
  for (const { drive } of machines) drive.heal();
  net.lags.clear();
}

function slowDisks(machines: readonly Machine[], syncMs: number): string {
  for (const { drive } of machines) drive.slowness = syncMs / STEPS_PER_SYNC / drive.stepMs;
  return `syncs of ${machines.map(({ name }) => name)} take ${syncMs} ms`;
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
