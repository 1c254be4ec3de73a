/** Everything under a prefix, as `list`, `verify` and restore see it. */
import type { Backup, Heartbeat, Timeline } from '../format/names.js';
import { type Archive, idleAtMs, isFaultOfObject, listTimeline, listTimelines, readProvenance } from './archive.js';
import { byAge, linksOf } from './chains.js';
import { listHeartbeats } from './heartbeats.js';

export interface ListedTimeline {
  readonly timeline: Timeline;
  /** Oldest first. */
  readonly backups: readonly Backup[];
  /** The newest. */
  readonly heartbeat: Heartbeat | undefined;
  /** The last time at which its cluster is known to have run. */
  readonly lastAliveMs: number;
}

/** Ascending. */
export async function readCatalog(archive: Archive, signal?: AbortSignal): Promise<ListedTimeline[]> {
  const catalog: ListedTimeline[] = [];
  for (const timeline of await listTimelines(archive, signal)) {
    // These come first, so that they cannot be newer than the listing.
    const heartbeat = (await listHeartbeats(archive.store, timeline.number, signal)).at(-1);
    const idleMs = await idleAtMs(archive, timeline.number, signal);
    const listed = await listTimeline(archive, timeline.number, 'all', signal);
    const backups = await withoutProvisional(archive, listed.sort(byAge), signal);
    const last = backups.at(-1);
    const beatMs = heartbeat !== undefined && heartbeat.index >= (last?.index ?? 0) ? heartbeat.timeMs : 0;
    catalog.push({ timeline, backups, heartbeat, lastAliveMs: Math.max(idleMs, beatMs, last?.timeMs ?? 0) });
  }
  return catalog;
}

/** Describes the loss, if a heartbeat names a later backup than the store has. */
export function lostTail({ timeline, backups, heartbeat }: ListedTimeline): string | null {
  if (heartbeat === undefined || heartbeat.index <= (backups.at(-1)?.index ?? 0)) return null;
  return `the newest backups of timeline ${timeline.number} are missing: it had reached revision ${heartbeat.revision}`;
}

/** Changes whose full backup was never finished were never reported as good, so they are not a gap. */
async function withoutProvisional(archive: Archive, backups: Backup[], signal?: AbortSignal): Promise<Backup[]> {
  const linked = new Set(linksOf(backups).map(({ backup }) => backup));
  const dropped = new Set<Backup>();
  try {
    for (const backup of backups.filter((each) => !linked.has(each)).reverse()) {
      if (!(await readProvenance(archive, backup, signal)).provisional) break;
      dropped.add(backup);
    }
  } catch (error) {
    if (!isFaultOfObject(error)) throw error;
  }
  return backups.filter((backup) => !dropped.has(backup));
}
