/**
 * How a machine that could vote falls short of the voters: less capacity for growth, lower limits, no compaction, or
 * other timing. A shortfall ranks candidates, warns, and guides rebalancing. It must never leave a place empty.
 */
import { type ClusterView, MemberRole, type MemberView } from '../view/cluster-view.js';
import type { MachineProfile, StateSize } from '../view/inspection.js';
import type { StandbyView } from '../view/standby-view.js';
import { capacityReasons, inMib, RESOURCES, SAME_SIZE, usedBytes } from './capacity.js';

type Machine = MemberView | StandbyView;

interface Shortfall {
  /** What it has, divided by what it should have. 0 <= share < 1 */
  readonly share: number;
  readonly text: string;
  readonly remedy: string;
}

interface Comparison {
  readonly own: MachineProfile;
  /** Never empty. */
  readonly others: readonly MachineProfile[];
  readonly state: StateSize;
}

/** Selects the voter's value to compare with: `Math.min` or `Math.max`. */
type Baseline = (...values: number[]) => number;

/** The memory that a state with typical keys and values takes, as a share of its size. */
const MEMORY_SHARE = 1 / 8;
/** A follower that gets fewer heartbeats in an election timeout keeps starting elections. */
const MIN_HEARTBEATS = 2;
/** A machine that does not compact ranks like one of half the size. */
const NO_COMPACTION_SHARE = 1 / 2;
const WORST_RANK = 64;

/** A voter with a lower value refuses requests that the others accept. */
const LIMITS = [
  ['quotaBytes', '--quota-backend-bytes'],
  ['maxRequestBytes', '--max-request-bytes'],
  ['maxTxnOps', '--max-txn-ops'],
] as const;

/**
 * The ways in which a machine has less capacity or other limits than the voters. Compares with the largest voter, so
 * that one small voter does not hide the next. Empty if the machine was not inspected.
 */
export function shortfallsOf(view: ClusterView, machine: Machine): Shortfall[] {
  const voters = view.members.filter(({ role }) => role === MemberRole.Voter);
  return shortfalls(compare(view, machine, voters), Math.max);
}

/** 0 without a shortfall, and one more for each halving, so that machines of one kind usually tie. */
export function shortfallRank(view: ClusterView, machine: Machine): number {
  const share = Math.min(1, ...shortfallsOf(view, machine).map((shortfall) => shortfall.share));
  return Math.min(WORST_RANK, Math.ceil(Math.log2(1 / share)));
}

/** True if it falls short of even the smallest of these voters. */
export function isWeakest(view: ClusterView, machine: Machine, voters: readonly Machine[]): boolean {
  return shortfalls(compare(view, machine, voters), Math.min).length > 0;
}

/**
 * True if the machine's vote should move, since it would be full long before the others. `voters` may include the
 * machine.
 */
export function isUndersized(view: ClusterView, machine: Machine, voters: readonly Machine[]): boolean {
  const comparison = compare(view, machine, voters);
  if (comparison === undefined) return false;
  const { own, others, state } = comparison;
  // An operator changes the quota of one voter after another, so the automation only revises its own choices.
  const isOwnChoice = !('origin' in machine) || machine.origin === 'automation';
  if (isOwnChoice && own.quotaBytes < Math.min(2 * state.bytes, ...others.map((one) => one.quotaBytes))) return true;
  const isTooSmall = capacityReasons(own, others, state).some(({ code }) => code !== 'setting');
  return isTooSmall || growthShortfalls(comparison, Math.min).length > 0;
}

function compare({ stateSize }: ClusterView, machine: Machine, voters: readonly Machine[]): Comparison | undefined {
  const own = machine.inspection?.profile;
  if (own == null || stateSize === undefined) return undefined;
  const others = voters.flatMap((voter) => (voter === machine ? [] : (voter.inspection?.profile ?? [])));
  return others.length === 0 ? undefined : { own, others, state: stateSize };
}

function shortfalls(comparison: Comparison | undefined, baseline: Baseline): Shortfall[] {
  if (comparison === undefined) return [];
  return [
    ...growthShortfalls(comparison, baseline),
    ...limitShortfalls(comparison, baseline),
    ...compactionShortfalls(comparison, baseline),
    ...timingShortfalls(comparison),
  ];
}

function growthShortfalls({ own, others, state }: Comparison, baseline: Baseline): Shortfall[] {
  if (state.staysSmall) return [];
  const quotaBytes = Math.min(...others.map((voter) => voter.quotaBytes));
  return RESOURCES.flatMap(({ field, name, remedy }) => {
    const has = own[field] ?? Number.POSITIVE_INFINITY;
    const voterHas = baseline(...others.map((voter) => voter[field] ?? Number.POSITIVE_INFINITY));
    const atQuota = field === 'diskBytes' ? quotaBytes : MEMORY_SHARE * quotaBytes;
    const wanted = Math.min(Math.max(atQuota, 2 * usedBytes(state, field)), SAME_SIZE * voterHas);
    if (has >= wanted) return [];
    const text = `it has ${inMib(has)} of ${name} for the state, and should have ${inMib(wanted)} for growth`;
    return { share: has / wanted, text, remedy };
  });
}

function limitShortfalls({ own, others }: Comparison, baseline: Baseline): Shortfall[] {
  return LIMITS.flatMap(([field, flag]) => {
    const wanted = baseline(...others.map((voter) => voter[field]));
    if (own[field] >= wanted) return [];
    const text = `its ${flag} is ${own[field]}, and a voter has ${wanted}`;
    return { share: own[field] / wanted, text, remedy: `Give all machines the same ${flag}.` };
  });
}

function compactionShortfalls({ own, others }: Comparison, baseline: Baseline): Shortfall[] {
  const isWanted = baseline(...others.map(({ compacts }) => (compacts ? 1 : 0))) === 1;
  if (!isWanted || own.compacts !== false) return [];
  const text = 'it has no --auto-compaction-retention, so history is not compacted while it leads';
  return [{ share: NO_COMPACTION_SHARE, text, remedy: 'Give all machines the same --auto-compaction-retention.' }];
}

function timingShortfalls({ own, others }: Comparison): Shortfall[] {
  if (others.some((voter) => canFollow(own, voter) && canFollow(voter, own))) return [];
  const timing = `heartbeat interval of ${own.heartbeatIntervalMs} ms and election timeout of ${own.electionTimeoutMs} ms`;
  const remedy = 'Give all machines the same --heartbeat-interval and --election-timeout.';
  return [{ share: 0, text: `its ${timing} can cause elections`, remedy }];
}

function canFollow(follower: MachineProfile, leader: MachineProfile): boolean {
  return follower.electionTimeoutMs >= MIN_HEARTBEATS * leader.heartbeatIntervalMs;
}
