/**
 * Chooses among timelines that all have the requested state. A later timeline replaces an earlier one, unless their
 * clusters ran at the same time: then nothing in the store says which of them is production. Pure.
 */
import type { ListedTimeline } from '../archive/catalog.js';
import { BackupError } from '../backup-error.js';
import { isoTime } from './iso-time.js';

/** A timeline no longer competes once it has ended this long before the oldest backup that the other still retains. */
const OBSOLETE_MS = 24 * 3_600_000;
/** A cluster that ran for longer may have been production, however little was written to it. */
const TRIAL_MS = 3_600_000;

/** `candidates` is ascending and not empty. Throws BackupError `invalid` with the reason `branches`. */
export function chooseBranch(candidates: readonly ListedTimeline[]): { chosen: ListedTimeline; warnings: string[] } {
  const trials = candidates.filter((later, at) => candidates.slice(0, at).some((each) => hasOutlived(each, later)));
  const rest = candidates.filter((each) => !trials.includes(each));
  const chosen = rest.pop() as ListedTimeline;
  const rivals = rest.filter((each) => ranTogether(each, chosen) && !isObsolete(each, chosen));
  if (rivals.length > 0) {
    const text = `the backups have branches whose clusters ran at the same time: ${[...rivals, chosen].map(describe).join(', and ')}`;
    throw new BackupError('invalid', text, { reason: 'branches' });
  }
  const warnings = trials
    .filter(({ timeline }) => timeline.number > chosen.timeline.number)
    .map(
      (trial) =>
        `${describe(trial)} was not used: it ended while timeline ${chosen.timeline.number} continued; if it was production, restore that timeline instead`,
    );
  const previous = rest.at(-1);
  const startRevision = chosen.backups[0]?.revision ?? Infinity;
  if (previous !== undefined && lastRevision(previous) > startRevision) {
    warnings.push(
      `${describe(previous)} has writes that timeline ${chosen.timeline.number} lacks, which starts at revision ${startRevision}`,
    );
  }
  return { chosen, warnings };
}

/** The heartbeat shows it without comparing clocks; the times cover the moments before the next heartbeat. */
function ranTogether(earlier: ListedTimeline, later: ListedTimeline): boolean {
  return hasSeen(earlier, later) || earlier.lastAliveMs > (later.backups[0]?.timeMs ?? Infinity);
}

/**
 * Whether the later cluster was a trial that has ended. Running for longer is no evidence: so does a replaced cluster that
 * was left on, and an expiring lease gives it a write. The earlier one must also be where the clients went.
 */
function hasOutlived(earlier: ListedTimeline, later: ListedTimeline): boolean {
  const [first] = later.backups;
  if (first === undefined || !hasSeen(earlier, later)) return false;
  const wasShutDown = later.heartbeat?.isFinal === true && later.heartbeat.timeMs === later.lastAliveMs;
  const wasBrief = later.backups.every(({ timeMs }) => Math.abs(later.lastAliveMs - timeMs) < TRIAL_MS);
  // The history in its first backup counts, since it may have written any of that.
  const trialWrites = lastRevision(later) - first.fromRevision;
  const hasEnded = (wasShutDown && wasBrief) || isObsolete(later, earlier);
  return hasEnded && writesAfter(earlier, later.lastAliveMs) > trialWrites;
}

function writesAfter(listed: ListedTimeline, timeMs: number): number {
  const start = listed.backups.findLast((each) => each.timeMs <= timeMs) ?? listed.backups[0];
  return lastRevision(listed) - (start?.revision ?? 0);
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
