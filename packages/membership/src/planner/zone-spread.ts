/**
 * Spreads voters over zones if there is a choice, so that the failure of one zone takes down as few as possible.
 * Members on their way to a place count as if they voted already; otherwise all that come at once could be from one
 * zone.
 */
import type { Need } from './need.js';
import type { Situation } from './situation.js';

export class ZoneSpread {
  readonly #perZone = new Map<string, number>();
  readonly #places: number;
  readonly #spreads: boolean;

  /** `needs`: their places count as vacant, also if a voter has them now. */
  constructor(
    { staying, target, policy }: Pick<Situation, 'staying' | 'target' | 'policy'>,
    needs: readonly Need[] = [],
  ) {
    this.#places = Math.max(target, staying.length);
    this.#spreads = policy.spreadBy !== 'none';
    for (const { id, zone } of staying) if (!needs.some(({ forMemberId }) => forMemberId === id)) this.fill(zone);
  }

  /** Counts one more place for this zone. */
  fill(zone: string): void {
    this.#perZone.set(zone, this.votersIn(zone) + 1);
  }

  /** How many places this zone has; 0 for every zone if voters are not spread. Members without a zone share one. */
  votersIn(zone: string): number {
    return this.#spreads ? (this.#perZone.get(zone) ?? 0) : 0;
  }

  /** With one more voter from this zone, its failure would take down most voters. */
  isFull(zone: string): boolean {
    return this.#spreads && (this.votersIn(zone) + 1) * 2 > this.#places;
  }
}
