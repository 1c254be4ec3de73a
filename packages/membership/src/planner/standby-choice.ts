/**
 * Chooses the standby to activate: it must be wanted, and not unfit. Fewer failed activations come first, then the size,
 * then the zone, then the ordinal, then the later release.
 */
import { shortfallRank } from '../fitness/shortfall.js';
import { verdictOf } from '../fitness/verdict.js';
import type { ClusterView } from '../view/cluster-view.js';
import { isScaledAway, ordinalRank } from '../view/replicas.js';
import type { StandbyView } from '../view/standby-view.js';
import { compareRanks } from './over-size.js';
import type { Situation } from './situation.js';
import type { ZoneSpread } from './zone-spread.js';

const LABELS: Readonly<Record<string, string>> = {
  'not-approved': 'not approved',
  'not-connected': 'not connected',
  version: 'of another protocol',
};

/** Enough for two voters that fail together, in each of three zones. */
const CANDIDATES_PER_ZONE = 2;
const MAX_CANDIDATES = 6;

/** Covers the backoff of a standby that searched for a leader during an election. */
const ELECTION_TIMEOUTS_TO_RECONNECT = 10;

/** Until then, a missing connection does not show that the standby is down. */
export function reconnectDueAt({ electionTimeoutMs }: ClusterView, { lastSeenMs }: StandbyView): number {
  return lastSeenMs + ELECTION_TIMEOUTS_TO_RECONNECT * electionTimeoutMs;
}

/** Why a standby cannot be activated, in a few words; undefined if it can. */
export function whyIneligible({ view }: Pick<Situation, 'view'>, standby: StandbyView): string | undefined {
  if (standby.standbyOnly) return 'standby-only';
  if (standby.drained) return 'drained';
  if (isScaledAway(view, standby)) return 'scaled away';
  const { state, reasons } = verdictOf(view, standby);
  return state === 'unfit' ? (LABELS[reasons[0]?.code ?? ''] ?? 'not eligible') : undefined;
}

/** The few standbys that would be activated first, and are worth frequent inspections. */
export function nextCandidates(view: ClusterView): StandbyView[] {
  const perZone = new Map<string, number>();
  const ranked = view.standbys
    .filter((standby) => whyIneligible({ view }, standby) === undefined)
    .map((standby) => ({
      standby,
      rank: [standby.failedActivations, shortfallRank(view, standby), ...rankInZone(standby)],
    }))
    .sort((a, b) => compareRanks(a.rank, b.rank))
    .map(({ standby }) => {
      const place = perZone.get(standby.zone) ?? 0;
      perZone.set(standby.zone, place + 1);
      return { standby, place };
    });
  return ranked
    .filter(({ place }) => place < CANDIDATES_PER_ZONE)
    .sort((a, b) => a.place - b.place)
    .slice(0, MAX_CANDIDATES)
    .map(({ standby }) => standby);
}

/** It uses only replicated facts, so that a new leader chooses the standby that its predecessor had announced. */
function rankInZone(standby: StandbyView): number[] {
  return [ordinalRank(standby), -(standby.protocol?.max ?? 0), standby.registrationId];
}

/**
 * The best standby to activate; undefined if there is none. Giving one zone most of the voters weighs as much as one
 * failed activation: a machine in another zone gets a second try first.
 */
export function bestStandby(
  view: ClusterView,
  free: Iterable<StandbyView>,
  zones: ZoneSpread,
): StandbyView | undefined {
  const rank = (standby: StandbyView): number[] => [
    standby.failedActivations + (zones.isFull(standby.zone) ? 1 : 0),
    shortfallRank(view, standby),
    zones.votersIn(standby.zone),
    ...rankInZone(standby),
  ];
  let best: { readonly standby: StandbyView; readonly rank: number[] } | undefined;
  for (const standby of free) {
    const own = rank(standby);
    if (best === undefined || compareRanks(own, best.rank) < 0) best = { standby, rank: own };
  }
  return best?.standby;
}

/** A free standby that is known to be larger than the reserved one, and is otherwise no worse; undefined if none is. */
export function largerStandby(
  view: ClusterView,
  reserved: StandbyView,
  free: Iterable<StandbyView>,
  zones: ZoneSpread,
): StandbyView | undefined {
  const rank = shortfallRank(view, reserved);
  if (rank === 0) return undefined;
  const isBetter = (one: StandbyView): boolean =>
    one.inspection?.profile != null &&
    shortfallRank(view, one) < rank &&
    one.failedActivations <= reserved.failedActivations &&
    (one.zone === reserved.zone || !zones.isFull(one.zone));
  return bestStandby(view, [...free].filter(isBetter), zones);
}

/** How many standbys there are, and why none can be activated, for an operator. */
export function describeIneligible(situation: Pick<Situation, 'view'>): string {
  const { standbys } = situation.view;
  if (standbys.length === 0) return 'there is no standby';
  const counts = new Map<string, number>();
  for (const standby of standbys) {
    const why =
      whyIneligible(situation, standby) ?? `${standby.reservation === null ? 'needed' : 'reserved'} for another place`;
    counts.set(why, (counts.get(why) ?? 0) + 1);
  }
  const reasons = [...counts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([why, count]) => `${count} ${why}`);
  return `no standby can be activated: ${reasons.join(', ')}`;
}
