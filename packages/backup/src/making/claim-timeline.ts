/**
 * Starts timelines. A prefix is shared only by clusters that descend from each other, or on an operator's command,
 * and each writes a timeline of its own. This needs no conditional writes, which many servers lack: a claim counts if
 * a later listing shows no rival.
 */
import { type Archive, listMarkers, UNKNOWN_ID } from '../archive/archive.js';
import { listHeartbeats } from '../archive/heartbeats.js';
import { BackupError } from '../backup-error.js';
import { seal } from '../format/envelope.js';
import { type Timeline, timelineName } from '../format/names.js';
import { RecordWriter } from '../format/records.js';
import type { Owner } from './backup-source.js';

const OTHER_PREFIX = 'give this cluster a prefix of its own';

/** Throws BackupError `other-cluster` if there are timelines, and the cluster descends from none. */
export function refuseUnrelated(
  { store }: Archive,
  { ownerId, clusterId, restoredFrom }: Owner,
  timelines: readonly Timeline[],
): void {
  const newest = timelines.at(-1);
  // After a forced new cluster, the data has the same owner, and the cluster another id.
  if (newest === undefined || timelines.some((each) => [ownerId, restoredFrom, UNKNOWN_ID].includes(each.ownerId)))
    return;
  const whose = newest.clusterId === clusterId ? 'an earlier cluster with this id' : `cluster ${newest.clusterId}`;
  const text = `${store.url} has the backups of ${whose}; restore from them, or ${OTHER_PREFIX}. If this cluster replaces that one, run "ctl backup reset" to start the next timeline`;
  throw new BackupError('other-cluster', text);
}

/** Starts the timeline after `timelines`, which are ascending. Throws BackupError `other-cluster`. */
export async function claimTimeline(
  archive: Archive,
  { ownerId, clusterId }: Owner,
  timelines: readonly Timeline[],
  signal: AbortSignal,
): Promise<Timeline> {
  const { store } = archive;
  const timeline = { number: (await highestNumber(archive, timelines, signal)) + 1, ownerId, clusterId };
  await putMarker(archive, timelineName(timeline), signal);
  // Of two clusters that claim one number, at least one sees the other here, and withdraws.
  const rival = rivalOf(timeline, await listMarkers(archive, signal));
  if (rival === undefined) return timeline;
  await store.delete(timelineName(timeline), signal);
  const text = `cluster ${rival.clusterId} has started backups at ${store.url} at the same time; ${OTHER_PREFIX}`;
  throw new BackupError('other-cluster', text);
}

/** A removed timeline counts while a heartbeat names it. Its number would make the next one a rival of that cluster. */
async function highestNumber({ store }: Archive, timelines: readonly Timeline[], signal: AbortSignal): Promise<number> {
  const last = timelines.at(-1)?.number ?? 0;
  const heartbeats = last === 0 ? [] : await listHeartbeats(store, last, signal);
  return Math.max(last, ...heartbeats.map(({ newestTimeline }) => newestTimeline));
}

/** Writes an object whose name is all that matters. It is not encrypted. */
export function putMarker({ store }: Archive, name: string, signal?: AbortSignal): Promise<void> {
  async function* content(): AsyncGenerator<Uint8Array> {
    const writer = new RecordWriter();
    writer.time(Date.now());
    yield* writer.take();
  }
  return store.put(name, seal(name, content(), undefined), signal);
}

function rivalOf(own: Timeline, markers: readonly Timeline[]): Timeline | undefined {
  return markers.find((marker) => marker.number === own.number && !isOwn(marker, own));
}

export function isOwn(timeline: Timeline, { ownerId, clusterId }: Pick<Owner, 'ownerId' | 'clusterId'>): boolean {
  return timeline.ownerId === ownerId && timeline.clusterId === clusterId;
}
