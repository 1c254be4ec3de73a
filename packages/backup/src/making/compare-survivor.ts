/**
 * Finds out whether the recovery of a surviving member would discard writes that the backups have. It answers no only
 * if the backups show it: a location that cannot be read, or lacks what the member knows to be there, shows nothing.
 */
import { type Archive, isFaultOfObject, readProvenance, UNKNOWN_ID } from '../archive/archive.js';
import { type ListedTimeline, readCatalog } from '../archive/catalog.js';
import { BackupError } from '../backup-error.js';
import type { Point, Timeline } from '../format/names.js';
import { isReplacedBy } from '../restore/choose-branch.js';
import { isoTime } from '../restore/iso-time.js';
import type { BackupLocation } from './ledger.js';

const RIVAL_NOTE = `. That cluster ran at the same time as this member's, so restore its timeline only if it was production`;

/** A stopped member, after all entries of its log are applied. */
export interface SurvivorPosition {
  /** Hexadecimal. */
  readonly clusterId: string;
  /** Null if the member has never learned of backups. */
  readonly ownerId: string | null;
  /** From its ledger. */
  readonly location: BackupLocation | null;
  readonly revision: number;
  /** A later leader may have replaced the entries after this one. */
  readonly committedIndex: number;
  /** A salvage gives up some of its records. */
  readonly losesRecords: boolean;
}

export interface SurvivorComparison {
  /** For an operator: one for each timeline that concerns the member, or the reason why none was compared. */
  readonly findings: readonly string[];
  /** False only if the member has everything that the backups have. */
  readonly mayLoseWrites: boolean;
  /** The last timeline that continues the member's history, and may have more; undefined if none was found. */
  readonly newerTimeline?: number | undefined;
  /** The highest revision in any timeline; 0 if none was read. */
  readonly highestRevision: number;
}

interface Verdict {
  readonly isNewer: boolean;
  readonly text: string;
}

/** For backups that were not read. */
export function notCompared(reason: string, mayLoseWrites = true): SurvivorComparison {
  return {
    findings: [`not checked, so they may be newer than this member; ${reason}`],
    mayLoseWrites,
    highestRevision: 0,
  };
}

/** Null unless the member knows of a good backup of its present cluster. */
export function knownBackups({ location, clusterId }: SurvivorPosition): BackupLocation | null {
  return location?.head && location.clusterId === clusterId ? location : null;
}

/** A store that fails is a finding. Rejects only if the signal is aborted. */
export async function compareSurvivor(
  archive: Archive,
  survivor: SurvivorPosition,
  signal?: AbortSignal,
): Promise<SurvivorComparison> {
  try {
    return await compare(archive, survivor, signal);
  } catch (error) {
    if (signal?.aborted || !(error instanceof BackupError)) throw error;
    return notCompared(error.message);
  }
}

async function compare(
  archive: Archive,
  survivor: SurvivorPosition,
  signal?: AbortSignal,
): Promise<SurvivorComparison> {
  const catalog = (await readCatalog(archive, signal)).flatMap(withEnd);
  const highestRevision = Math.max(0, ...catalog.map(({ end }) => end.revision));
  const own = catalog.filter(({ timeline }) => isOwn(timeline, survivor));
  const known = knownBackups(survivor);
  if (known?.head && !own.some(({ end }) => end.index >= (known.head?.index ?? 0))) {
    const reason = `${archive.store.url} lacks the backup of revision ${known.head.revision} that this cluster wrote to ${known.url}`;
    return { ...notCompared(reason), highestRevision };
  }
  // The timelines before the one in the ledger are histories that the cluster has left.
  const first = catalog.find(({ timeline }) => isInLedger(timeline, survivor)) ?? own[0];
  const findings: string[] = [];
  let mayLoseWrites = false;
  let newerTimeline: number | undefined;
  for (const listed of first === undefined ? [] : catalog.slice(catalog.indexOf(first))) {
    const { timeline, end, lastAliveMs } = listed;
    if (listed === first && !own.includes(listed)) continue;
    const isRival = !own.includes(listed) && first !== undefined && !isReplacedBy(first, listed);
    const { isNewer, text } = own.includes(listed)
      ? ownVerdict(listed, survivor)
      : await laterVerdict(archive, listed, survivor, signal);
    mayLoseWrites ||= isNewer;
    // Either of two clusters that ran at the same time may be production.
    if (isNewer && !isRival) newerTimeline = timeline.number;
    const note = isNewer && isRival ? RIVAL_NOTE : '';
    findings.push(
      `${text}; timeline ${timeline.number} ends at revision ${end.revision}, as of ${isoTime(lastAliveMs)}${note}`,
    );
  }
  if (findings.length === 0) findings.push(`${archive.store.url} has none of cluster ${survivor.clusterId}`);
  return { findings, mayLoseWrites, newerTimeline, highestRevision };
}

type EndedTimeline = ListedTimeline & { readonly end: Point };

/** A heartbeat, or changes after a gap, prove later writes even if those cannot be restored. */
function withEnd(listed: ListedTimeline): EndedTimeline[] {
  const { backups, heartbeat } = listed;
  const last = backups.at(-1);
  const end = heartbeat !== undefined && heartbeat.index > (last?.index ?? 0) ? heartbeat : last;
  return end === undefined ? [] : [{ ...listed, end }];
}

/** Clusters that were bootstrapped with the same flags have one id, but not one owner. */
function isOwn(timeline: Timeline, { clusterId, ownerId }: SurvivorPosition): boolean {
  if (timeline.ownerId === UNKNOWN_ID) return true;
  return timeline.clusterId === clusterId && timeline.ownerId === (ownerId ?? timeline.ownerId);
}

/** After a recovery, the ledger names the former cluster's timeline until the first backup. */
function isInLedger({ number, ownerId, clusterId }: Timeline, survivor: SurvivorPosition): boolean {
  return (
    number === survivor.location?.timeline && clusterId === survivor.location.clusterId && ownerId === survivor.ownerId
  );
}

/** Revisions alone do not decide: users, roles and leases change without one, and a deposed leader has its own. */
function ownVerdict({ timeline, end }: EndedTimeline, survivor: SurvivorPosition): Verdict {
  const newer = (text: string): Verdict => ({ isNewer: true, text });
  if (end.revision > survivor.revision) return newer(`NEWER than this member, which has revision ${survivor.revision}`);
  if (survivor.losesRecords) return newer('may have keys that the salvage loses');
  // The commit index on disk lags. But a log that records a backup has all the entries of that backup.
  const recorded = isInLedger(timeline, survivor) ? (survivor.location?.head?.index ?? 0) : 0;
  const certain = Math.max(survivor.committedIndex, recorded);
  if (end.index <= certain) return { isNewer: false, text: 'not newer than this member' };
  return newer(`may be newer: they reach index ${end.index}, and this member's log is certain only up to ${certain}`);
}

async function laterVerdict(
  archive: Archive,
  listed: ListedTimeline,
  { ownerId }: SurvivorPosition,
  signal?: AbortSignal,
): Promise<Verdict> {
  const { timeline } = listed;
  // A recovered cluster keeps the owner, and a restored one gets its own.
  return timeline.ownerId === ownerId || (await mayBeRestored(archive, listed, signal))
    ? { isNewer: true, text: `may be newer, from the later cluster ${timeline.clusterId}` }
    : { isNewer: false, text: `of the unrelated cluster ${timeline.clusterId}` };
}

/** The full backups of a restored cluster note its bump, unless they are too old to have notes. */
async function mayBeRestored(archive: Archive, { backups }: ListedTimeline, signal?: AbortSignal): Promise<boolean> {
  const full = backups.findLast(({ kind }) => kind === 'full');
  if (full === undefined) return true;
  try {
    const { end, bump } = await readProvenance(archive, full, signal);
    return end === undefined || bump !== undefined;
  } catch (error) {
    if (isFaultOfObject(error)) return true;
    throw error;
  }
}
