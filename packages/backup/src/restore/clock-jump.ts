/**
 * Finds times that the writer's clock never showed. In the names of backups, a forward step looks like an idle period. It
 * may also lie between two writers, so that neither has seen it. Pure.
 */
import type { Backup } from '../format/names.js';

type Dated = Pick<Backup, 'kind' | 'timeMs' | 'storedAtMs'>;

/** Allows for the skew between clocks, and for an upload of changes. */
const TOLERANCE_MS = 3000;

/** `backups` are those of one timeline, oldest first. */
export function wasJumpedOver(backups: readonly Dated[], timeMs: number): boolean {
  const gapsMs = backups.map((backup, at) => backup.timeMs - (backups[at - 1] ?? backup).timeMs);
  // A step back has usually corrected a step forward, or was corrected by one.
  const leastStepBackMs = gapsMs.reduce((least, ms) => (ms < -TOLERANCE_MS ? Math.min(least, -ms) : least), Infinity);
  // After a correction, the clock shows the skipped times after all. So only its last passage counts.
  const at = backups.findLastIndex((backup) => backup.timeMs <= timeMs) + 1;
  const [backup, gapMs = 0] = [backups[at], gapsMs[at]];
  if (backup === undefined || gapMs <= TOLERANCE_MS) return false;
  // A full backup may be stored long after its time.
  const before = backups.slice(0, at).findLast(({ kind }) => kind === 'changes');
  return gapMs >= leastStepBackMs || hasGainedOnStore(before, backup);
}

/** Backups that were copied are all stored after their times, so a clock that stays behind the store's shows nothing. */
function hasGainedOnStore(before: Dated | undefined, after: Dated): boolean {
  const leadMs = ({ timeMs, storedAtMs = timeMs }: Dated): number => timeMs - storedAtMs;
  return leadMs(after) > -TOLERANCE_MS && leadMs(after) - (before ? leadMs(before) : 0) > TOLERANCE_MS;
}
