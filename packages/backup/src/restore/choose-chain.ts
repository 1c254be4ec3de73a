/** Chooses the backups from which a state is restored. It never gives an older state in place of a lost one. Pure. */
import { type ListedTimeline, lostTail } from '../archive/catalog.js';
import { chainTo, firstRevisionOf, type Link, linksOf } from '../archive/chains.js';
import { BackupError } from '../backup-error.js';
import type { Backup } from '../format/names.js';
import { chooseBranch } from './choose-branch.js';
import { isoTime } from './iso-time.js';

/** Without a revision or a time, it is the newest state. */
export interface RestoreTarget {
  /** The state right after this revision was made. */
  readonly revision?: number | undefined;
  /** The last state at or before this time, in milliseconds since 1970. */
  readonly timeMs?: number | undefined;
  /** Default: the newest timeline that has the target. It is required if several ran at the same time. */
  readonly timeline?: number | undefined;
}

export interface ChosenChain extends ListedTimeline {
  /** The timeline before it that also has the target. */
  readonly previous: ListedTimeline | undefined;
  /** The full backup is first. The target is within the last one, or is its end. */
  readonly chain: readonly Backup[];
}

/** `listed` is ascending; `unusable` has names. Throws BackupError `not-found`, `damaged`, `invalid`. */
export function chooseChain(
  url: string,
  listed: readonly ListedTimeline[],
  target: RestoreTarget,
  unusable: ReadonlySet<string>,
): ChosenChain {
  const { revision, timeMs = Infinity } = target;
  const timelines = listed
    .filter(({ backups, heartbeat }) => backups.length > 0 || heartbeat !== undefined)
    .filter(({ timeline }) => (target.timeline ?? timeline.number) === timeline.number);
  if (timelines.length === 0) {
    const where = target.timeline === undefined ? '' : ` in timeline ${target.timeline}`;
    throw new BackupError('not-found', `${url} has no backup${where}`);
  }
  const usable = ({ backups }: ListedTimeline): Backup[] => backups.filter(({ name }) => !unusable.has(name));
  // Damage does not count here: it must not move a restore to another history.
  const candidates = timelines.filter(({ backups }) =>
    revision === undefined
      ? timeMs === Infinity || backups.some((backup) => backup.timeMs <= timeMs)
      : backups.some((backup) => backup.fromRevision <= revision && revision <= backup.revision),
  );
  const branch = candidates.length === 0 ? null : chooseBranch(candidates);
  if (branch !== null) {
    const { chosen, previous } = branch;
    const end =
      revision === undefined ? linkAtTime(chosen, usable(chosen), timeMs) : linkWith(usable(chosen), revision);
    if (end !== undefined) return { ...chosen, previous, chain: chainTo(end) };
  }
  if (revision !== undefined) {
    const searched = branch === null ? timelines : [branch.chosen];
    const ranges = searched.flatMap((each) => rangesOf(linksOf(usable(each)))).join(', ');
    const others = ranges === '' ? '' : `; it has revisions ${ranges}`;
    throw new BackupError('not-found', `${url} has no backup of revision ${revision}${others}`);
  }
  const [first] = timelines.flatMap(({ backups }) => backups);
  throw new BackupError(
    'not-found',
    `${url} has no backup that old${first ? `; the first is of ${timeOf(first)}` : ''}`,
  );
}

/**
 * The oldest: its leases are the nearest to the revision, and later backups do not change the choice. Changes are
 * preferred to the history within a full backup, which has neither times nor settings.
 */
function linkWith(backups: readonly Backup[], revision: number): Link | undefined {
  const find = (among: readonly Backup[]): Link | undefined =>
    linksOf(among).find((link) => firstRevisionOf(link) <= revision && revision <= link.backup.revision);
  return find(backups.filter((backup) => backup.kind === 'changes' || backup.revision < revision)) ?? find(backups);
}

function linkAtTime(listed: ListedTimeline, usable: readonly Backup[], timeMs: number): Link {
  const last = lastBefore(listed.backups, timeMs);
  const loss = lostTail(listed);
  if (last === undefined) throw unrestorable(loss ?? 'the backups are missing', undefined);
  // A full backup has no times in it, so one after the time must not take the changes away from the chain before it.
  const links = linksOf(
    usable.filter(
      (each) =>
        each.kind === 'changes' || each.index < last.index || (each.index === last.index && each.timeMs <= timeMs),
    ),
  );
  // The changes after it have the writes of the last seconds before the time.
  const next = links.find(({ backup }) => backup.index > last.index);
  if (next !== undefined) return next;
  const end = links.findLast(({ backup }) => backup.index === last.index);
  if (end === undefined)
    throw unrestorable(`the chain to revision ${last.revision} lacks a backup`, links.at(-1)?.backup);
  if (last.timeMs === timeMs) return end;
  const later = listed.backups.find(({ index }) => index > last.index);
  if (later === undefined && loss !== null) throw unrestorable(loss, last);
  if (later === undefined || (later.kind === 'full' && later.revision === last.revision)) return end;
  throw unrestorable(`the changes from ${timeOf(last)} to ${timeOf(later)} are missing`, last);
}

/** The last backup before the time. If a clock was stepped, it is the one that the fewest others contradict. */
function lastBefore(backups: readonly Backup[], timeMs: number): Backup | undefined {
  let best: { backup: Backup; score: number } | undefined;
  let score = 0;
  for (const backup of backups) {
    score += backup.timeMs <= timeMs ? 1 : -1;
    if (backup.timeMs <= timeMs && score >= (best?.score ?? -Infinity)) best = { backup, score };
  }
  return best?.backup;
}

function unrestorable(why: string, whole: Backup | undefined): BackupError {
  const rest =
    whole === undefined
      ? 'there is no whole chain before it'
      : `the last revision before it that can be restored is ${whole.revision}, of ${timeOf(whole)}`;
  return new BackupError('damaged', `${why}; ${rest}`);
}

function timeOf({ timeMs }: Backup): string {
  return isoTime(timeMs);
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
