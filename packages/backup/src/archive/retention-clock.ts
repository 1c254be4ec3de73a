/**
 * Decides which backups are older than the retention. The wall clock, the monotonic clock and the store's clock must all
 * agree, so a wrong one can delay a deletion but not cause it.
 */
import type { Backup } from '../format/names.js';
import { byAge } from './chains.js';

/** A lower bound of the present, in milliseconds since 1970. */
export interface Present {
  readonly memberMs: number;
  /** Infinity if the store reports no times. */
  readonly storeMs: number;
}

/** A forward step of the wall clock counts as a correction once it has lasted this long. */
const SETTLE_MS = 24 * 3_600_000;

export class RetentionClock {
  readonly #startMs = performance.now();
  readonly #startWallMs = Date.now();
  /** The wall clock minus the monotonic clock, oldest first. Only the first is older than SETTLE_MS. */
  readonly #offsets: { readonly atMs: number; readonly offsetMs: number }[] = [];
  /** The newest backup, and when it was first seen. A full store gets no newer one, but its clock goes on. */
  #newest = { name: '', seenAtMs: 0 };

  /** `backups` are those of the cluster's own timeline; there is at least one. */
  read(backups: readonly Backup[]): Present {
    const atMs = performance.now();
    const sorted = backups.toSorted(byAge);
    const { name, storedAtMs = Infinity } = sorted.at(-1) as Backup;
    if (name !== this.#newest.name) this.#newest = { name, seenAtMs: atMs };
    if (this.#offsets.length === 0) {
      // The clock may have been wrong at the start, so the time since the last backup before it counts as a step too.
      const beforeMs = sorted.findLast(({ timeMs }) => timeMs < this.#startWallMs)?.timeMs ?? this.#startWallMs;
      this.#offsets.push({ atMs: this.#startMs, offsetMs: beforeMs - this.#startMs });
    }
    return { memberMs: this.#wallMs(atMs), storeMs: storedAtMs + atMs - this.#newest.seenAtMs };
  }

  /** The wall clock without its recent forward steps. */
  #wallMs(atMs: number): number {
    const offsets = this.#offsets;
    offsets.push({ atMs, offsetMs: Date.now() - atMs });
    while ((offsets[1]?.atMs ?? atMs) <= atMs - SETTLE_MS) offsets.shift();
    return atMs + offsets.reduce((least, { offsetMs }) => Math.min(least, offsetMs), Infinity);
  }
}

/** The backups of one timeline that are older than `ageMs` by every clock. */
export function olderThan(backups: readonly Backup[], ageMs: number, { memberMs, storeMs }: Present): Set<Backup> {
  const old = new Set<Backup>();
  let [madeMs, storedMs] = [Infinity, Infinity];
  for (const backup of backups.toSorted(byAge).reverse()) {
    const { timeMs, storedAtMs = -Infinity } = backup;
    // A time in the future would block the retention until then. Such a backup gets the time of the next one.
    if (timeMs <= memberMs) madeMs = timeMs;
    if (storedAtMs <= storeMs) storedMs = storedAtMs;
    if (madeMs <= memberMs - ageMs && storedMs <= storeMs - ageMs) old.add(backup);
  }
  return old;
}
