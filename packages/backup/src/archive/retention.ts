/** Deletes backups that no point within the retention needs. It never deletes the last good chain. */
import { type Backup, folderOf, idleName } from '../format/names.js';
import { type Archive, findFault, listTimeline, listTimelines } from './archive.js';
import { byAge, linksOf } from './chains.js';

/** After this time, an upload that is not finished is taken for one whose member has died. */
const UPLOAD_MS = 24 * 3_600_000;

/** A full backup whose records have just been verified. */
interface Proven {
  readonly timeline: number;
  readonly backup: Backup;
}

/**
 * Keeps every point from `keepFromMs` on. It deletes nothing unless the proven backup is still in the store, and nothing
 * in a later timeline, which belongs to a successor. Resolves with the number of deleted backups.
 */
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
    const old = await expired(archive, backups, keepFromMs, number === proven.timeline ? proven.backup : null, signal);
    if (old.length > 0 && !(await isStored(archive, proven, signal))) break;
    for (const { name } of old) await store.delete(name, signal);
    deleted += old.length;
    // The idle marker tells other clusters that the owner is alive, so it goes only with the last backup.
    if (old.length > 0 && old.length === backups.length) await store.delete(idleName(number), signal);
    for (const kind of ['full', 'changes'] as const) {
      // Not every server has this call, and not every role may make it.
      await store.sweep(folderOf(number, kind), Date.now() - UPLOAD_MS, signal).catch(() => undefined);
    }
  }
  return deleted;
}

async function isStored({ store }: Archive, { timeline, backup }: Proven, signal: AbortSignal): Promise<boolean> {
  return (await store.list(folderOf(timeline, 'full'), '', signal)).some(({ name }) => name === backup.name);
}

/**
 * The backups before a verified full backup from which all retained points follow. Newest first, so that what is left
 * after an interruption is still a chain. `proven` is null for a timeline that has ended: only that may go as a whole.
 */
async function expired(
  archive: Archive,
  backups: readonly Backup[],
  keepFromMs: number,
  proven: Backup | null,
  signal: AbortSignal,
): Promise<Backup[]> {
  const newestFirst = backups.toSorted((a, b) => byAge(b, a));
  if (proven === null && backups.every(({ timeMs }) => timeMs < keepFromMs)) return newestFirst;
  const needed = Math.min(oldestNeededIndex(backups, keepFromMs), proven?.index ?? Infinity);
  for (const base of newestFirst.filter(({ kind, index }) => kind === 'full' && index <= needed)) {
    const old = newestFirst.filter(
      ({ kind, index }) => index < base.index || (index === base.index && kind !== 'full'),
    );
    if (old.length === 0 || base.name === proven?.name) return old;
    if ((await findFault(archive, base, signal)) === null) return old;
  }
  return [];
}

/** The index of the oldest full backup that a retained point needs if all backups are good. */
function oldestNeededIndex(backups: readonly Backup[], keepFromMs: number): number {
  const links = linksOf(backups);
  // The state at the beginning of the retention is that of the last backup before it.
  const firstKept = links.findIndex(({ backup }) => backup.timeMs > keepFromMs);
  const needed = firstKept === -1 ? links.slice(-1) : links.slice(Math.max(0, firstKept - 1));
  return needed.reduce((least, { full }) => Math.min(least, full.index), Infinity);
}
