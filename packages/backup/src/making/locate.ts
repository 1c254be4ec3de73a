/**
 * Compares the store with what the cluster remembers, and decides where its backups continue: after their head, with a
 * full backup, or in a new timeline. A store that has nothing of them may be the wrong one, and is not written to.
 */
import { listMarkers, listTimeline, listTimelines } from '../archive/archive.js';
import { BackupError, hasCode } from '../backup-error.js';
import { type Backup, type Timeline, timelineName } from '../format/names.js';
import type { Owner } from './backup-source.js';
import { claimTimeline, isOwn, putMarker, refuseUnrelated } from './claim-timeline.js';
import { findHead, type Head, type WriterDeps } from './find-head.js';
import { type BackupLocation, type KnownHead, NEXT_TIMELINE } from './ledger.js';

export interface Position {
  readonly timeline: Timeline;
  /** Null if a full backup is needed. */
  readonly head: Head | null;
  /** The backups of the timeline that were listed. */
  readonly backups: readonly Backup[];
  /** The highest number under the prefix. */
  readonly newestTimeline: number;
}

/** `remembered` has this store's URL. Throws BackupError, with the reason `missing` if the store has nothing of it. */
export async function locate(deps: WriterDeps, remembered: BackupLocation | null): Promise<Position> {
  if (remembered?.timeline === NEXT_TIMELINE) return locate(deps, null);
  const { archive, source, signal } = deps;
  const { store } = archive;
  const owner = await source.owner();
  const isRecorded = remembered !== null && !!source.ledger;
  if (!isRecorded) await store.create?.();
  const timelines = await listTimelines(archive, signal);
  // A clone has the same ids, so the newest timeline with them is only the last resort.
  const own = timelines.filter((each) => isOwn(each, owner)).map((each) => each.number);
  const number =
    remembered !== null && (isRecorded || own.includes(remembered.timeline)) ? remembered.timeline : own.at(-1);
  if (number === undefined) {
    const former = timelines.findLast(({ ownerId }) => ownerId === owner.ownerId)?.number;
    const warning = former === undefined ? null : await lossWarning(deps, former, null);
    return startTimeline(deps, owner, timelines, warning);
  }

  const timeline = { number, ownerId: owner.ownerId, clusterId: isRecorded ? remembered.clusterId : owner.clusterId };
  const known = remembered?.timeline === number ? remembered.head : null;
  const backups = await listTimeline(archive, number, 'recent', signal);
  const isThis = (each: Timeline): boolean => timelineName(each) === timelineName(timeline);
  const hasMarker = (await listMarkers(archive, signal)).some(isThis);
  // Newer objects prove nothing: they may have been written just as a mount vanished.
  const hasKnownBackup = backups.some(({ name }) => name === known?.name || name === known?.fullName);
  if (isRecorded && !hasMarker && !hasKnownBackup) {
    // The endpoint counts only here, since one server may have several names.
    if ((remembered.endpoint ?? store.endpoint) !== store.endpoint) return locate(deps, null);
    const upTo = known === null ? '' : `, up to revision ${known.revision}`;
    const text = `${store.url} does not have this cluster's backups (timeline ${number}${upTo}); check the mount or the bucket`;
    throw new BackupError('not-found', text, { reason: 'missing' });
  }
  if (!isOwn(timeline, owner)) return startTimeline(deps, owner, timelines, await lossWarning(deps, number, known));

  const found = await findHead(deps, backups, known);
  if (!found.ok) {
    const warning = `${found.foreign.name} cannot be shown to be of this cluster's history: a copy of its disks may have written it, or its disks were set back. Backups continue in a new timeline; timeline ${number} keeps the state of revision ${lastRevision(backups)}`;
    return startTimeline(deps, owner, timelines, warning);
  }
  // A lifecycle rule may have expired it, and other writers see by the marker that the number is taken.
  if (!hasMarker) await putMarker(archive, timelineName(timeline), signal);
  if (!isRecorded) await source.ledger?.move(locationOf(deps, timeline));
  return { timeline, head: found.head, backups, newestTimeline: Math.max(number, timelines.at(-1)?.number ?? 0) };
}

export function locationOf({ archive }: WriterDeps, { clusterId, number }: Timeline): BackupLocation {
  const { url, endpoint } = archive.store;
  return { url, ...(endpoint !== undefined && { endpoint }), clusterId, timeline: number, head: null };
}

/**
 * For a recovered cluster: null if it has all that its former timeline has. Revisions alone do not show that, since
 * clients may have written since the recovery, and users change without a revision.
 */
async function lossWarning(deps: WriterDeps, former: number, known: KnownHead | null): Promise<string | null> {
  const { archive, source, signal } = deps;
  const backups = await listTimeline(archive, former, 'recent', signal);
  const reached = lastRevision(backups);
  const advice = `its former backups, which reach revision ${reached}; to get their state, restore timeline ${former}`;
  if (reached > source.mvcc.revision) return `this cluster, at revision ${source.mvcc.revision}, is behind ${advice}`;
  try {
    if ((await findHead(deps, backups, known)).ok) return null;
  } catch (error) {
    // The new timeline does not depend on reading the former.
    if (!hasCode(error, 'no-key') && !hasCode(error, 'unsupported')) throw error;
  }
  return `this cluster may lack changes that are in ${advice}`;
}

function lastRevision(backups: readonly Backup[]): number {
  return backups.reduce((most, { revision }) => Math.max(most, revision), 0);
}

async function startTimeline(
  deps: WriterDeps,
  owner: Owner,
  timelines: readonly Timeline[],
  warning: string | null,
): Promise<Position> {
  const { archive, source, signal, onWarning } = deps;
  // A member that is cut off must not move the backups of its cluster.
  await source.catchUp();
  const location = source.ledger?.location;
  const isAllowed = location?.url === archive.store.url && location.timeline === NEXT_TIMELINE;
  if (!isAllowed) refuseUnrelated(archive, owner, timelines);
  const timeline = await claimTimeline(archive, owner, timelines, signal);
  if (warning !== null) onWarning(warning);
  await source.ledger?.move(locationOf(deps, timeline));
  return { timeline, head: null, backups: [], newestTimeline: timeline.number };
}
