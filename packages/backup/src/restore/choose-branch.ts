/**
 * Chooses among timelines that all have the requested state. A later timeline replaces an earlier one, unless their
 * clusters ran at the same time: then nothing in the store says which of them is production. Pure.
 */
import type { ListedTimeline } from '../archive/catalog.js';
import { BackupError } from '../backup-error.js';
import type { RevisionBump } from '../format/notes.js';
import { isoTime } from './iso-time.js';

/** A timeline no longer competes once it has ended this long before the oldest backup that the other still retains. */
const OBSOLETE_MS = 24 * 3_600_000;

/** `candidates` is ascending and not empty. Throws BackupError `invalid` with the reason `branches`. */
export function chooseBranch(candidates: readonly ListedTimeline[]): {
  chosen: ListedTimeline;
  previous: ListedTimeline | undefined;
} {
  const chosen = candidates.at(-1) as ListedTimeline;
  const conflict = describeBranches(candidates);
  if (conflict !== null) throw new BackupError('invalid', conflict, { reason: 'branches' });
  return { chosen, previous: candidates.at(-2) };
}

/** Null unless the last of these timelines has a rival. They are ascending. */
export function describeBranches(timelines: readonly ListedTimeline[]): string | null {
  const last = timelines.at(-1);
  const rivals = timelines.slice(0, -1).filter((each) => last !== undefined && !isReplacedBy(each, last));
  if (last === undefined || rivals.length === 0) return null;
  return `the backups have branches whose clusters ran at the same time: ${[...rivals, last].map(describe).join(', and ')}`;
}

export function isReplacedBy(earlier: ListedTimeline, later: ListedTimeline): boolean {
  const isLater = later.timeline.number > earlier.timeline.number;
  return isLater && (!ranTogether(earlier, later) || isObsolete(earlier, later));
}

/** Empty unless `chosen` began with an older state than `previous` has. `bump` is the last one of its cluster. */
export function skippedWritesWarning(
  chosen: ListedTimeline,
  previous: ListedTimeline,
  bump: RevisionBump | undefined,
): string[] {
  const reached = lastRevision(previous);
  const isBumpedSince = bump !== undefined && reached < bump.to;
  const start = isBumpedSince ? bump.from : (chosen.backups[0]?.revision ?? Infinity);
  if (reached <= start) return [];
  return [
    `${describe(previous)} has writes that timeline ${chosen.timeline.number} lacks, which starts at revision ${start}`,
  ];
}

/** The heartbeat shows it without comparing clocks; the times cover the moments before the next heartbeat. */
function ranTogether(earlier: ListedTimeline, later: ListedTimeline): boolean {
  return hasSeen(earlier, later) || earlier.lastAliveMs > (later.backups[0]?.timeMs ?? Infinity);
}

function hasSeen({ heartbeat }: ListedTimeline, { timeline }: ListedTimeline): boolean {
  return heartbeat !== undefined && heartbeat.newestTimeline >= timeline.number;
}

function isObsolete({ lastAliveMs }: ListedTimeline, other: ListedTimeline): boolean {
  return other.backups.length > 0 && other.backups.every(({ timeMs }) => timeMs > lastAliveMs + OBSOLETE_MS);
}

function lastRevision({ backups }: ListedTimeline): number {
  return backups.at(-1)?.revision ?? 0;
}

function describe(listed: ListedTimeline): string {
  const { number, clusterId } = listed.timeline;
  return `timeline ${number} (cluster ${clusterId}, revision ${lastRevision(listed)}, last seen ${isoTime(listed.lastAliveMs)})`;
}
