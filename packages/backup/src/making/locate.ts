/**
 * Compares the store with what the cluster remembers, and decides where its backups continue: after their head, with a
 * full backup, or in a new timeline. A store that has nothing of them may be the wrong one, and is not written to.
 */
import { listMarkers, listTimeline, listTimelines } from '../archive/archive.js';
import { BackupError } from '../backup-error.js';
import { type Backup, type Timeline, timelineName } from '../format/names.js';
import type { Owner } from './backup-source.js';
import { claimTimeline, isOwn, putMarker } from './claim-timeline.js';
import { findHead, type Head, type WriterDeps } from './find-head.js';
import type { BackupLocation } from './ledger.js';

export interface Position {
  readonly timeline: Timeline;
  /** Null if a full backup is needed. */
  readonly head: Head | null;
  /** The backups of the timeline that were listed. */
  readonly backups: readonly Backup[];
  /** The highest number under the prefix. */
  readonly newestTimeline: number;
}

/** `remembered` is in this store. Throws BackupError, with the reason `missing` if the store has nothing of it. */
export async function locate(deps: WriterDeps, remembered: BackupLocation | null): Promise<Position> {
  const { archive, source, signal, onWarning } = deps;
  const { store } = archive;
  const owner = await source.owner();
  const isRecorded = remembered !== null && !!source.ledger;
  if (!isRecorded) await store.create?.();
  const timelines = await listTimelines(archive, signal);
  // A clone has the same ids, so the newest timeline with them is only the last resort.
  const own = timelines.filter((each) => isOwn(each, owner)).map((each) => each.number);
  const number =
    remembered !== null && (isRecorded || own.includes(remembered.timeline)) ? remembered.timeline : own.at(-1);
  if (number === undefined) return startTimeline(deps, owner, timelines);

  const timeline = { number, ownerId: owner.ownerId, clusterId: isRecorded ? remembered.clusterId : owner.clusterId };
  const known = remembered?.timeline === number ? remembered.head : null;
  const backups = await listTimeline(archive, number, 'recent', signal);
  const isThis = (each: Timeline): boolean => timelineName(each) === timelineName(timeline);
  const hasMarker = (await listMarkers(archive, signal)).some(isThis);
  // Newer objects prove nothing: they may have been written just as a mount vanished.
  const hasKnownBackup = backups.some(({ name }) => name === known?.name || name === known?.fullName);
  if (isRecorded && !hasMarker && !hasKnownBackup) {
    const upTo = known === null ? '' : `, up to revision ${known.revision}`;
    const text = `${store.url} does not have this cluster's backups (timeline ${number}${upTo}); check the mount or the bucket`;
    throw new BackupError('not-found', text, { reason: 'missing' });
  }
  if (!isOwn(timeline, owner)) return startTimeline(deps, owner, timelines);

  const found = await findHead(deps, backups, known);
  if (!found.ok) {
    onWarning(
      `${found.foreign.name} cannot be shown to be of this cluster's history: a copy of its disks may have written it, or its disks were set back. Backups continue in a new timeline`,
    );
    return startTimeline(deps, owner, timelines);
  }
  // A lifecycle rule may have expired it, and earlier releases find a timeline only by its marker.
  if (!hasMarker) await putMarker(archive, timelineName(timeline), signal);
  if (!isRecorded) await source.ledger?.move(locationOf(deps, timeline));
  return { timeline, head: found.head, backups, newestTimeline: Math.max(number, timelines.at(-1)?.number ?? 0) };
}

export function locationOf({ archive }: WriterDeps, { clusterId, number }: Timeline): BackupLocation {
  return { url: archive.store.url, clusterId, timeline: number, head: null };
}

async function startTimeline(deps: WriterDeps, owner: Owner, timelines: readonly Timeline[]): Promise<Position> {
  const { archive, source, signal, onWarning } = deps;
  // A member that is cut off must not move the backups of its cluster.
  await source.catchUp();
  const previous = timelines.findLast(({ ownerId }) => ownerId === owner.ownerId)?.number;
  const backups = previous === undefined ? [] : await listTimeline(archive, previous, 'recent', signal);
  const reached = backups.reduce((most, { revision }) => Math.max(most, revision), 0);
  const timeline = await claimTimeline(archive, owner, timelines, signal);
  await source.ledger?.move(locationOf(deps, timeline));
  if (reached > source.mvcc.revision) {
    onWarning(
      `the backups of timeline ${previous} reach revision ${reached}, but this cluster starts timeline ${timeline.number} at revision ${source.mvcc.revision}; restore timeline ${previous} to get the later writes`,
    );
  }
  return { timeline, head: null, backups: [], newestTimeline: timeline.number };
}
