/** Heartbeats: objects whose names say that a cluster was running, and where its backups ended. None is overwritten. */
import { type Heartbeat, heartbeatFolder, parseHeartbeat } from '../format/names.js';
import type { ObjectStore } from '../stores/object-store.js';

/** Oldest first. */
export async function listHeartbeats(store: ObjectStore, timeline: number, signal?: AbortSignal): Promise<Heartbeat[]> {
  const objects = await store.list(heartbeatFolder(timeline), '', signal);
  return objects
    .flatMap((object) => parseHeartbeat(object) ?? [])
    .sort((a, b) => a.index - b.index || a.timeMs - b.timeMs || Number(a.isFinal) - Number(b.isFinal));
}

/** Deletes all but the newest. It stops at the first failure: under a bucket lock, the younger ones are locked too. */
export async function pruneHeartbeats(store: ObjectStore, timeline: number, signal: AbortSignal): Promise<void> {
  for (const { name } of (await listHeartbeats(store, timeline, signal)).slice(0, -1)) await store.delete(name, signal);
}
