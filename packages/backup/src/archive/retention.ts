/** Deletes backups that no point within the retention needs. It never deletes the last good chain of any timeline. */
import { BackupError, hasCode } from '../backup-error.js';
import { type Backup, folderOf } from '../format/names.js';
import { ObjectLockedError } from '../stores/object-store.js';
import { type Archive, findFault, listTimeline, listTimelines } from './archive.js';
import { byAge, chainTo, linksOf } from './chains.js';
import { olderThan, type Present, RetentionClock } from './retention-clock.js';

const DAY_MS = 24 * 3_600_000;
/** After this time, an unfinished upload counts as abandoned. */
const UPLOAD_MS = DAY_MS;
/** Another timeline may belong to a live cluster with its own retention, unless it has had no backup for this long. */
const ABANDONED_MS = 30 * DAY_MS;

/** A full backup whose records have just been verified. */
interface Proven {
  readonly timeline: number;
  readonly backup: Backup;
}

interface Outcome {
  deleted: number;
  /** Without those by a lock, which ends by itself. */
  readonly refusals: BackupError[];
}

export class Retention {
  readonly #archive: Archive;
  readonly #retentionMs: number;
  readonly #clock = new RetentionClock();

  constructor(archive: Archive, retentionMs: number) {
    this.#archive = archive;
    this.#retentionMs = retentionMs;
  }

  /**
   * Resolves with the number of deleted backups: none unless the proven backup is still in the store. If the store denies
   * some deletions, it makes the others and then throws BackupError `denied`.
   */
  async prune(proven: Proven, signal: AbortSignal): Promise<number> {
    const outcome: Outcome = { deleted: 0, refusals: [] };
    const [own, timelines] = await Promise.all([
      listTimeline(this.#archive, proven.timeline, 'all', signal),
      listTimelines(this.#archive, signal),
    ]);
    if (!own.some(({ name }) => name === proven.backup.name)) return 0;
    const present = this.#clock.read(own);
    const pruneTimeline = async (timeline: number, backups: readonly Backup[]): Promise<void> => {
      const old = olderThan(backups, this.#retentionMs, present);
      const unneeded = await this.#unneeded(backups, old, proven.backup, signal);
      if (unneeded.length > 0 && (await this.#isStored(proven, signal))) await this.#delete(unneeded, outcome, signal);
      await this.#sweep(timeline, present, signal);
    };
    await pruneTimeline(proven.timeline, own);
    for (const { number } of timelines) {
      if (number >= proven.timeline) break;
      const backups = await listTimeline(this.#archive, number, 'all', signal);
      if (olderThan(backups, ABANDONED_MS, present).size === backups.length) await pruneTimeline(number, backups);
    }
    const [cause] = outcome.refusals;
    if (cause === undefined) return outcome.deleted;
    const counts = `deletions refused: ${outcome.refusals.length}, made: ${outcome.deleted}`;
    throw new BackupError('denied', `${cause.message}; ${counts}`, { cause });
  }

  /** The backups before a verified full backup from which all retained points follow, oldest first. */
  async #unneeded(
    backups: readonly Backup[],
    old: ReadonlySet<Backup>,
    proven: Backup,
    signal: AbortSignal,
  ): Promise<Backup[]> {
    const sorted = backups.toSorted(byAge);
    const needed = neededBackups(backups, old).add(proven.name);
    for (let at = sorted.findIndex(({ name }) => needed.has(name)); at > 0; at--) {
      const base = sorted[at] as Backup;
      if (base.kind !== 'full') continue;
      const isGood = base.name === proven.name || (await findFault(this.#archive, base, signal)) === null;
      if (isGood) return sorted.slice(0, at);
    }
    return [];
  }

  /** Newest first, and a backup that stays keeps those that it needs. So what is left can always be restored. */
  async #delete(oldestFirst: readonly Backup[], outcome: Outcome, signal: AbortSignal): Promise<void> {
    const links = new Map(linksOf(oldestFirst).map((link) => [link.backup, link]));
    const kept = new Set<Backup>();
    for (const backup of oldestFirst.toReversed()) {
      if (kept.has(backup)) continue;
      try {
        await this.#archive.store.delete(backup.name, signal);
        outcome.deleted += 1;
      } catch (error) {
        if (!hasCode(error, 'denied')) throw error;
        if (!(error instanceof ObjectLockedError)) outcome.refusals.push(error);
        const link = links.get(backup);
        for (const needed of link === undefined ? [] : chainTo(link)) kept.add(needed);
      }
    }
  }

  async #isStored({ timeline, backup }: Proven, signal: AbortSignal): Promise<boolean> {
    const fulls = await this.#archive.store.list(folderOf(timeline, 'full'), '', signal);
    return fulls.some(({ name }) => name === backup.name);
  }

  async #sweep(timeline: number, { memberMs, storeMs }: Present, signal: AbortSignal): Promise<void> {
    const beforeMs = Math.min(memberMs, storeMs) - UPLOAD_MS;
    for (const kind of ['full', 'changes'] as const) {
      // Not every server has this call, and not every role may make it.
      await this.#archive.store.sweep(folderOf(timeline, kind), beforeMs, signal).catch(() => undefined);
    }
  }
}

/** The names of the full backups that the retained points need if all backups are good. */
function neededBackups(backups: readonly Backup[], old: ReadonlySet<Backup>): Set<string> {
  const links = linksOf(backups);
  // The state at the beginning of the retention is that of the last backup before it.
  const firstKept = links.findIndex(({ backup }) => !old.has(backup));
  const retained = firstKept === -1 ? links.slice(-1) : links.slice(Math.max(0, firstKept - 1));
  return new Set(retained.map(({ full }) => full.name));
}
