/** Chooses backups that together have every put of a span of revisions. Unlike a chain, they need no full backup. Pure. */
import { BackupError } from '../backup-error.js';
import type { Backup } from '../format/names.js';

/**
 * The backups with the puts after revision `after`, up to and including `head`. They and `backups` are oldest first.
 * Throws BackupError `overtaken` if no backup has some of these revisions.
 */
export function coveringBackups(backups: readonly Backup[], head: Backup, after: number): Backup[] {
  const { changes = [], full = [] } = Object.groupBy(backups, ({ kind }) => kind);
  const chosen = [head];
  for (let needed = revisionBefore(head); needed > after;) {
    const covers = (backup: Backup): boolean => revisionBefore(backup) < needed && needed <= backup.revision;
    while ((changes.at(-1)?.fromRevision ?? 0) >= needed) changes.pop();
    const next = changes.findLast(covers) ?? full.findLast(covers);
    if (next === undefined) {
      const lastKnown = backups.findLast(({ revision }) => revision < needed)?.revision ?? 0;
      const span = `${Math.max(lastKnown, after) + 1} to ${needed}`;
      throw new BackupError('overtaken', `no backup has the changes of revisions ${span}`);
    }
    chosen.push(next);
    needed = revisionBefore(next);
  }
  return chosen.reverse();
}

/** A backup has every put after this revision. A compaction keeps the puts of its own revision. */
function revisionBefore({ kind, fromRevision }: Backup): number {
  return kind === 'full' ? fromRevision - 1 : fromRevision;
}
