/**
 * Which backups of a timeline can be restored, and from what. A chain is a full backup and changes that follow each other
 * without a gap. Two members may have made backups at once, so changes may overlap, and chains may branch. Pure.
 */
import type { Backup } from '../format/names.js';

/** The end of a chain. */
export interface Link {
  readonly backup: Backup;
  /** Null for a full backup. */
  readonly previous: Link | null;
  readonly full: Backup;
}

/** A link for each backup that can be restored, oldest first. Each has the newest full backup that it can have. */
export function linksOf(backups: readonly Backup[]): Link[] {
  const links: Link[] = [];
  for (const backup of backups.toSorted(byAge)) {
    if (backup.kind === 'full') {
      links.push({ backup, previous: null, full: backup });
      continue;
    }
    let previous: Link | null = null;
    for (let at = links.length - 1; at >= 0; at--) {
      const link = links[at] as Link;
      if (link.backup.revision < backup.fromRevision || link.backup.index < backup.baseIndex) break;
      if (follows(backup, link.backup) && (previous === null || link.full.index > previous.full.index)) previous = link;
    }
    if (previous !== null) links.push({ backup, previous, full: previous.full });
  }
  return links;
}

function follows({ index, revision, baseIndex }: Backup, before: Backup): boolean {
  return index > before.index && revision >= before.revision && (baseIndex === 0 || baseIndex === before.index);
}

/** Of two backups of one state, the full one counts as the newer. */
export function byAge(a: Backup, b: Backup): number {
  return a.index - b.index || Number(a.kind === 'full') - Number(b.kind === 'full') || a.timeMs - b.timeMs;
}

/** The full backup is first. */
export function chainTo(end: Link): Backup[] {
  const chain: Backup[] = [];
  for (let link: Link | null = end; link !== null; link = link.previous) chain.push(link.backup);
  return chain.reverse();
}

/** The oldest revision that a link can restore. It can restore each one from there to its own. */
export function firstRevisionOf({ backup, previous }: Link): number {
  return previous === null ? backup.fromRevision : previous.backup.revision;
}

/** The backups that cannot be restored since one before them is missing, unless others have their revision. */
export function cutOff(backups: readonly Backup[], links: readonly Link[]): Backup[] {
  const linked = new Set(links.map(({ backup }) => backup));
  const isReplaced = ({ index, revision }: Backup): boolean =>
    links.some((link) => link.backup.index >= index && firstRevisionOf(link) <= revision);
  return backups.filter((backup) => !linked.has(backup) && !isReplaced(backup)).sort(byAge);
}
