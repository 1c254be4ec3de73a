/**
 * Decides whether a cluster may write under a prefix, and to which timeline. The prefix belongs to the owner of its newest
 * timeline. Only a cluster that comes from one of its timelines may begin the next, and only if the owner has fallen
 * silent. It needs no conditional writes, which many servers lack: a claim counts if a later listing shows no rival.
 */
import { type Archive, idleAtMs, listTimeline, listTimelines } from '../archive/archive.js';
import { BackupError } from '../backup-error.js';
import { seal } from '../format/envelope.js';
import { type Timeline, timelineName } from '../format/names.js';
import { RecordWriter } from '../format/records.js';
import type { Owner } from './backup-source.js';

const OTHER_PREFIX = 'give this cluster a prefix of its own';

/** The timeline of this cluster; it is begun if need be. Throws BackupError `other-cluster`. */
export async function claimTimeline(
  archive: Archive,
  owner: Owner,
  silenceMs: number,
  signal: AbortSignal,
): Promise<Timeline> {
  const { url } = archive.store;
  await archive.store.create?.();
  const timelines = await listTimelines(archive, signal);
  const newest = timelines.at(-1);
  if (newest === undefined) return beginTimeline(archive, owner, 1, signal);
  const own = timelines.findLast((timeline) => isOwn(timeline, owner));
  if (own?.number === newest.number) {
    const rival = rivalOf(own, timelines);
    if (rival === undefined) return own;
    throw refusal(`${url} has a second claim to timeline ${own.number}; if it stays, delete ${timelineName(rival)}`);
  }
  if (own !== undefined) {
    throw refusal(`cluster ${newest.clusterId} has taken over ${url}, with timeline ${newest.number}; ${OTHER_PREFIX}`);
  }
  // After a forced new cluster, the data has the same owner, and the cluster another id.
  if (!timelines.some(({ ownerId }) => ownerId === owner.restoredFrom || ownerId === owner.ownerId)) {
    const whose =
      newest.clusterId === owner.clusterId ? 'an earlier cluster with this id' : `cluster ${newest.clusterId}`;
    throw refusal(`${url} has the backups of ${whose}; restore from them, or ${OTHER_PREFIX}`);
  }
  const backups = await listTimeline(archive, newest.number, 'recent', signal);
  const idleMs = await idleAtMs(archive, newest.number, signal);
  const lastMs = backups.reduce((latest, { timeMs }) => Math.max(latest, timeMs), idleMs);
  if (Date.now() - lastMs < silenceMs) {
    throw refusal(
      `cluster ${newest.clusterId} may still be making backups at ${url}; this one begins when that has made none for ${silenceMs / 1000} s. If both are to run, ${OTHER_PREFIX}`,
    );
  }
  return beginTimeline(archive, owner, newest.number + 1, signal);
}

/** Whether the timeline is still there, and is the newest. */
export async function isCurrent(archive: Archive, own: Timeline, signal: AbortSignal): Promise<boolean> {
  const timelines = await listTimelines(archive, signal);
  return timelines.at(-1)?.number === own.number && rivalOf(own, timelines) === undefined;
}

export async function beginTimeline(
  archive: Archive,
  { ownerId, clusterId }: Pick<Owner, 'ownerId' | 'clusterId'>,
  number: number,
  signal: AbortSignal,
): Promise<Timeline> {
  const timeline = { number, ownerId, clusterId };
  await putTime(archive, timelineName(timeline), Date.now(), signal);
  // Of two clusters that claim one number, at least one sees the other here, and withdraws.
  const rival = rivalOf(timeline, await listTimelines(archive, signal));
  if (rival === undefined) return timeline;
  // Only this cluster's own claim is deleted, before any backup was written under it.
  await archive.store.delete(timelineName(timeline), signal);
  throw refusal(
    `cluster ${rival.clusterId} has begun backups at ${archive.store.url} at the same time; ${OTHER_PREFIX}`,
  );
}

/** An object that has only a time. It is not encrypted, so that a cluster with other keys can read it. */
export function putTime({ store }: Archive, name: string, timeMs: number, signal: AbortSignal): Promise<void> {
  async function* content(): AsyncGenerator<Uint8Array> {
    const writer = new RecordWriter();
    writer.time(timeMs);
    yield* writer.take();
  }
  return store.put(name, seal(name, content(), undefined), signal);
}

function rivalOf(own: Timeline, timelines: readonly Timeline[]): Timeline | undefined {
  return timelines.find((timeline) => timeline.number >= own.number && !isOwn(timeline, own));
}

function isOwn(timeline: Timeline, { ownerId, clusterId }: Pick<Owner, 'ownerId' | 'clusterId'>): boolean {
  return timeline.ownerId === ownerId && timeline.clusterId === clusterId;
}

function refusal(text: string): BackupError {
  return new BackupError('other-cluster', text);
}
