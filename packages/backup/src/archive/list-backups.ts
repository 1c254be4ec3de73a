/** What is under a prefix, as an operator wants to see it. It needs no key. */
import type { Backup, Timeline } from '../format/names.js';
import type { Archive } from './archive.js';
import { lostTail, readCatalog } from './catalog.js';
import { cutOff, type Link, linksOf } from './chains.js';

/** A full backup with the changes that follow it. Each revision from `firstRevision` to `lastRevision` can be restored. */
export interface Chain {
  readonly timeline: Timeline;
  readonly full: Backup;
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** The log index of its last state. */
  readonly lastIndex: number;
  /** The last time at which the chain is known to have had everything. */
  readonly untilMs: number;
  /** The number of objects with changes. */
  readonly changes: number;
  /** In the store, with the full backup. */
  readonly bytes: number;
}

export interface BackupList {
  /** Oldest first. */
  readonly chains: readonly Chain[];
  /** Changes that cannot be restored, since a backup before them is missing. */
  readonly cutOff: readonly Backup[];
  /** One for each timeline whose newest backups are missing. */
  readonly warnings?: readonly string[];
}

export async function listBackups(archive: Archive, signal?: AbortSignal): Promise<BackupList> {
  const chains: Chain[] = [];
  let lost: Backup[] = [];
  const catalog = await readCatalog(archive, signal);
  for (const listed of catalog) {
    const { timeline, backups, lastAliveMs } = listed;
    const links = linksOf(backups);
    const unreached = cutOff(backups, links);
    const own = chainsOf(timeline, links);
    const last = unreached.length === 0 && lostTail(listed) === null ? own.pop() : undefined;
    chains.push(...own, ...(last === undefined ? [] : [{ ...last, untilMs: Math.max(last.untilMs, lastAliveMs) }]));
    lost = lost.concat(unreached);
  }
  const warnings = catalog.flatMap((listed) => lostTail(listed) ?? []);
  return { chains, cutOff: lost, ...(warnings.length > 0 && { warnings }) };
}

function chainsOf(timeline: Timeline, links: readonly Link[]): Chain[] {
  const chains = new Map<Backup, Chain>();
  for (const { backup, full } of links) {
    const before = chains.get(full);
    chains.set(full, {
      timeline,
      full,
      firstRevision: full.fromRevision,
      lastRevision: backup.revision,
      lastIndex: backup.index,
      untilMs: backup.timeMs,
      changes: before === undefined ? 0 : before.changes + 1,
      bytes: (before?.bytes ?? 0) + backup.bytes,
    });
  }
  return [...chains.values()];
}
