/** Decides whether a restore is right, by the histories alone. Pure. */
import type { RestoreTarget } from '@understudy/backup';
import { wallClockAt } from './bucket.js';
import { differences, PARTS, type Part } from './contents.js';
import type { History, Moment } from './history.js';
import type { Restored } from './restores.js';

/** The precision of times that the manual promises. */
export const TIME_PRECISION_MS = 1_500;

/** Null if one of the histories had the restored state at the target, in all that the restore claims to know. */
export function whyWrong(restored: Restored, target: RestoreTarget, histories: readonly History[]): string | null {
  const { revision, unknown } = restored;
  if ((target.revision ?? revision) !== revision) return `it has revision ${revision}`;
  const candidates = histories.flatMap((history) => history.atRevision(revision));
  const parts = knownParts(restored, target);
  const distance = (moment: Moment): number => differences(restored, moment, parts).length;
  const [nearest] = candidates.toSorted((a, b) => distance(a) - distance(b));
  if (nearest === undefined) return `revision ${revision} never existed`;
  const [part] = differences(restored, nearest, parts);
  if (part !== undefined) return `it has the ${part} ${restored[part]}, but revision ${revision} had ${nearest[part]}`;
  if (target.timeMs === undefined || unknown.includes('time')) return null;
  const atMs = target.timeMs - wallClockAt(0);
  const then = histories.flatMap((history) =>
    history
      .whenShown(atMs)
      .flatMap((trueMs) => history.between(trueMs - TIME_PRECISION_MS, trueMs + TIME_PRECISION_MS)),
  );
  if (then.some((moment) => distance(moment) === 0)) return null;
  return `it has the state of ${Math.round(nearest.atMs)} ms, at revision ${revision}, not that of ${atMs} ms`;
}

/** Whether the restore has every change that was made before that time. */
export function isCurrentAt(restored: Restored, history: History, atMs: number): boolean {
  return history.between(atMs, Infinity).some((moment) => differences(restored, moment).length === 0);
}

function knownParts({ unknown }: Restored, { revision, timeMs }: RestoreTarget): Part[] {
  const left: Part[] = unknown.includes('settings') ? ['auth', 'policy'] : [];
  if (unknown.includes('leases')) left.push('leases');
  // For a target within a backup, the manual says that these are the ones at its end.
  if (revision !== undefined || timeMs !== undefined) left.push('keylessLeases');
  return PARTS.filter((part) => !left.includes(part));
}
