/** Deletes backups that no point within the retention needs. It never deletes the last good chain. */
import { type Backup, folderOf, idleName } from '../format/names.js';
import { type Archive, listTimeline, listTimelines } from './archive.js';
import { byAge, linksOf } from './chains.js';

/** After this time, an upload that is not finished is taken for one whose member has died. */
const UPLOAD_MS = 24 * 3_600_000;

/** A full backup that has just been read back. */
interface Proven {
  readonly timeline: number;
  readonly backup: Backup;
}

/** Keeps every point from `keepFromMs` on. Resolves with the number of deleted backups. */
export async function prune(
  archive: Archive,
  proven: Proven,
  keepFromMs: number,
  signal: AbortSignal,
): Promise<number> {
  const { store } = archive;
  let deleted = 0;
  for (const { number } of await listTimelines(archive, signal)) {
    if (number > proven.timeline) break;
    const backups = await listTimeline(archive, number, 'all', signal);
    // Somebody has deleted it meanwhile, so nothing is known to be good.
    const isOwn = number === proven.timeline;
    if (isOwn && !backups.some(({ name }) => name === proven.backup.name)) break;
    const old = expired(backups, keepFromMs, isOwn ? proven.backup : null);
    for (const { name } of old) await store.delete(name, signal);
    deleted += old.length;
    if (old.length > 0 && old.length === backups.length) await store.delete(idleName(number), signal);
    for (const kind of ['full', 'changes'] as const) {
      // Not every server has this call, and not every role may make it.
      await store.sweep(folderOf(number, kind), Date.now() - UPLOAD_MS, signal).catch(() => undefined);
    }
  }
  return deleted;
}

/**
 * Newest first, so that what is left after an interruption is still a chain. `proven` is null for a timeline that has
 * ended: only that may go as a whole. Pure.
 */
export function expired(backups: readonly Backup[], keepFromMs: number, proven: Backup | null): Backup[] {
  const newestFirst = backups.toSorted((a, b) => byAge(b, a));
  if (proven === null && backups.every(({ timeMs }) => timeMs < keepFromMs)) return newestFirst;
  const links = linksOf(backups);
  // The state at the beginning of the retention is that of the last backup before it.
  const firstKept = links.findIndex(({ backup }) => backup.timeMs > keepFromMs);
  const needed = firstKept === -1 ? links.slice(-1) : links.slice(Math.max(0, firstKept - 1));
  const oldest = needed.reduce((least, { full }) => Math.min(least, full.index), proven?.index ?? Infinity);
  if (needed.length === 0) return [];
  return newestFirst.filter(({ kind, index }) => index < oldest || (index === oldest && kind === 'changes'));
}
