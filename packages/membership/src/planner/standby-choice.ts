/**
 * Chooses the standby to activate: it must be connected and allowed. Fewer failed activations come first, then the
 * zone, then the ordinal.
 */
import { isScaledAway, ordinalRank } from '../view/replicas.js';
import type { StandbyView } from '../view/standby-view.js';
import { compareRanks } from './over-size.js';
import type { Situation } from './situation.js';
import type { ZoneSpread } from './zone-spread.js';

/** Why a standby cannot be activated. */
export type Ineligible =
  | 'standby-only'
  | 'drained'
  | 'scaled away'
  | 'not approved'
  | 'not connected'
  | 'of another protocol';

export function whyIneligible({ view }: Pick<Situation, 'view'>, standby: StandbyView): Ineligible | undefined {
  if (standby.standbyOnly) return 'standby-only';
  if (standby.drained) return 'drained';
  if (isScaledAway(view, standby)) return 'scaled away';
  if (standby.untrusted !== undefined) return 'not approved';
  if (!standby.connected) return 'not connected';
  const { protocol } = standby;
  return protocol !== null && protocol.min <= view.protocol && view.protocol <= protocol.max
    ? undefined
    : 'of another protocol';
}

/**
 * Undefined if there is none. Giving one zone most of the voters weighs as much as one failed activation: a machine in
 * another zone gets a second try first.
 */
export function bestStandby(free: Iterable<StandbyView>, zones: ZoneSpread): StandbyView | undefined {
  const rank = (standby: StandbyView): number[] => [
    standby.failedActivations + (zones.isFull(standby.zone) ? 1 : 0),
    zones.votersIn(standby.zone),
    ordinalRank(standby),
    standby.registrationId,
  ];
  let best: { readonly standby: StandbyView; readonly rank: number[] } | undefined;
  for (const standby of free) {
    const own = rank(standby);
    if (best === undefined || compareRanks(own, best.rank) < 0) best = { standby, rank: own };
  }
  return best?.standby;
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
