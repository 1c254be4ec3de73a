/** Chooses the backups from which a state is restored. It never gives an older state in place of a lost one. Pure. */
import { byAge, chainTo, firstRevisionOf, type Link, linksOf } from '../archive/chains.js';
import { BackupError } from '../backup-error.js';
import type { Backup, Timeline } from '../format/names.js';

/** Without a revision or a time, it is the newest state. */
export interface RestoreTarget {
  /** The state right after this revision was made. */
  readonly revision?: number | undefined;
  /** The last state at or before this time, in milliseconds since 1970. */
  readonly timeMs?: number | undefined;
  /** Default: the newest timeline that has the target. */
  readonly timeline?: number | undefined;
}

export interface ListedTimeline {
  readonly timeline: Timeline;
  readonly backups: readonly Backup[];
}

export interface ChosenChain {
  readonly timeline: Timeline;
  /** The full backup is first. The target is within the last one, or is its end. */
  readonly chain: readonly Backup[];
}

/** `listed` is ascending; `unusable` has names. Throws BackupError `not-found`, `damaged`. */
export function chooseChain(
  url: string,
  listed: readonly ListedTimeline[],
  target: RestoreTarget,
  unusable: ReadonlySet<string>,
): ChosenChain {
  const { revision, timeMs = Infinity } = target;
  // A full backup has no times in it, so one after the time must not take the changes away from the chain before it.
  const isUsable = (backup: Backup): boolean =>
    !unusable.has(backup.name) && (backup.kind === 'changes' || backup.timeMs <= timeMs);
  const timelines = listed
    .filter(({ timeline, backups }) => backups.length > 0 && (target.timeline ?? timeline.number) === timeline.number)
    .map((each) => ({ ...each, links: linksOf(each.backups.filter(isUsable)) }));
  if (timelines.length === 0) {
    const where = target.timeline === undefined ? '' : ` in timeline ${target.timeline}`;
    throw new BackupError('not-found', `${url} has no backup${where}`);
  }
  for (const { timeline, backups, links } of timelines.toReversed()) {
    const end = revision === undefined ? linkAtTime(backups, links, timeMs) : linkWith(links, revision);
    if (end !== undefined) return { timeline, chain: chainTo(end) };
  }
  if (revision !== undefined) {
    const ranges = timelines.flatMap(({ links }) => rangesOf(links)).join(', ') || 'none';
    throw new BackupError('not-found', `${url} has no backup of revision ${revision}; it has revisions ${ranges}`);
  }
  const firstMs = (timelines[0] as ListedTimeline).backups.reduce(
    (least, each) => Math.min(least, each.timeMs),
    Infinity,
  );
  throw new BackupError(
    'not-found',
    `${url} has no backup that old; the first is of ${new Date(firstMs).toISOString()}`,
  );
}

/** The oldest: its leases and users are the nearest to the revision, and later backups do not change the choice. */
function linkWith(links: readonly Link[], revision: number): Link | undefined {
  return links.find((link) => firstRevisionOf(link) <= revision && revision <= link.backup.revision);
}

function linkAtTime(backups: readonly Backup[], links: readonly Link[], timeMs: number): Link | undefined {
  const sorted = backups.toSorted(byAge);
  const last = sorted.findLast((backup) => backup.timeMs <= timeMs);
  if (last === undefined) return undefined;
  // The changes after it have the writes of the last seconds before the time.
  const next = links.find(
    ({ backup, previous }) => backup.index > last.index && previous !== null && previous.backup.timeMs <= timeMs,
  );
  if (next !== undefined) return next;
  const end = links.findLast(({ backup }) => backup.index === last.index);
  if (end === undefined) {
    const whole = links.findLast(({ backup }) => backup.index < last.index)?.backup;
    throw unrestorable(`the chain to revision ${last.revision} lacks a backup`, whole);
  }
  const later = sorted.find(({ index }) => index > last.index);
  if (later === undefined || last.timeMs === timeMs) return end;
  const isUnbroken =
    later.kind === 'full' ? later.revision === last.revision : links.some(({ backup }) => backup === later);
  if (isUnbroken) return end;
  throw unrestorable(`the changes from ${timeOf(last)} to ${timeOf(later)} are missing`, last);
}

function unrestorable(why: string, whole: Backup | undefined): BackupError {
  const rest =
    whole === undefined
      ? 'there is no whole chain before it'
      : `the last revision before it that can be restored is ${whole.revision}, of ${timeOf(whole)}`;
  return new BackupError('damaged', `${why}; ${rest}`);
}

function timeOf({ timeMs }: Backup): string {
  return new Date(timeMs).toISOString();
}

function rangesOf(links: readonly Link[]): string[] {
  const ranges: [first: number, last: number][] = [];
  for (const link of links.toSorted((a, b) => firstRevisionOf(a) - firstRevisionOf(b))) {
    const [first, open] = [firstRevisionOf(link), ranges.at(-1)];
    if (open === undefined || first > open[1] + 1) ranges.push([first, link.backup.revision]);
    else open[1] = Math.max(open[1], link.backup.revision);
  }
  return ranges.map(([first, last]) => `${first} to ${last}`);
}
