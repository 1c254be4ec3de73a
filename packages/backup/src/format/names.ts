/** The names of objects. They say all that is needed to choose what a restore reads; the layout is in FORMAT.md. */
import type { StoredObject } from '../stores/object-store.js';

/** The backups of one cluster, from its bootstrap or its restore on. */
export interface Timeline {
  /** From 1. */
  readonly number: number;
  /** The random id of the cluster's data, which a second bootstrap with the same flags does not have. Hexadecimal. */
  readonly ownerId: string;
  /** Hexadecimal. */
  readonly clusterId: string;
}

/** A state of the cluster. */
export interface Point {
  /** Of the last applied entry. It orders the states of a timeline, also those of one revision. */
  readonly index: number;
  readonly revision: number;
  /** Milliseconds since 1970, by the clock of the member that made the backup. */
  readonly timeMs: number;
}

/** A full backup, or the changes between two states. As a point, it is the state at its end. */
export interface Backup extends Point, StoredObject {
  readonly kind: 'full' | 'changes';
  /** Of a full backup: the oldest revision in its history. Of changes: the revision that they follow. */
  readonly fromRevision: number;
  /** The index of the backup against which it lists leases and users; 0 if it has them all. */
  readonly baseIndex: number;
}

/** A cluster was running at `timeMs`, and its backups then ended at `index` and `revision`. */
export interface Heartbeat extends Point {
  readonly name: string;
  readonly timeline: Timeline;
  /** The highest number that it had seen under the prefix. */
  readonly newestTimeline: number;
  /** Its writer was shutting down. */
  readonly isFinal: boolean;
}

export const TIMELINES = 'timelines';
export const SEEDS = 'seeds';

const TIMELINE_NAME = /^timelines\/(\d{6})-([\da-f]{16})-([\da-f]{16})$/;
const BACKUP_NAME = /^\d{6}\/(full|changes)\/(\d{16})-(\d{1,16})-(\d{1,16})-(\d{1,16})-(\d{1,15})$/;
const HEARTBEAT_NAME =
  /^(\d{6})\/alive\/(\d{16})-(\d{1,16})-(\d{1,15})-(\d{1,6})-([\da-f]{16})-([\da-f]{16})-(running|stopped)$/;

export function timelineName({ number, ownerId, clusterId }: Timeline): string {
  return `${TIMELINES}/${padded(number, 6)}-${ownerId}-${clusterId}`;
}

/** Null for a name of something else. */
export function parseTimeline({ name }: StoredObject): Timeline | null {
  const [, number, ownerId = '', clusterId = ''] = TIMELINE_NAME.exec(name) ?? [];
  return number === undefined ? null : { number: Number(number), ownerId, clusterId };
}

/** `digest` identifies the seed, and `timeline` is the first that can descend from it. */
export function seedName(digest: string, timeline: number): string {
  return `${SEEDS}/${digest}-${padded(timeline, 6)}`;
}

export function folderOf(timeline: number, kind: Backup['kind']): string {
  return `${padded(timeline, 6)}/${kind}`;
}

/** Sorts before the names of all backups with this index or a later one, and after all others. */
export function beforeIndex(timeline: number, kind: Backup['kind'], index: number): string {
  return `${folderOf(timeline, kind)}/${padded(index, 16)}`;
}

export function backupName(timeline: number, backup: Omit<Backup, keyof StoredObject>): string {
  const { kind, index, baseIndex, fromRevision, revision, timeMs } = backup;
  return [beforeIndex(timeline, kind, index), baseIndex, fromRevision, revision, timeMs].join('-');
}

/** Null for a name of something else. */
export function parseBackup(object: StoredObject): Backup | null {
  const [, kind, ...numbers] = BACKUP_NAME.exec(object.name) ?? [];
  if (kind !== 'full' && kind !== 'changes') return null;
  const [index = 0, baseIndex = 0, fromRevision = 0, revision = 0, timeMs = 0] = numbers.map(Number);
  return { ...object, kind, index, baseIndex, fromRevision, revision, timeMs };
}

/** The number of the timeline; null for another folder. */
export function parseFolder(name: string): number | null {
  return /^\d{6}$/.test(name) ? Number(name) : null;
}

export function heartbeatFolder(timeline: number): string {
  return `${padded(timeline, 6)}/alive`;
}

export function heartbeatName({
  timeline,
  index,
  revision,
  timeMs,
  newestTimeline,
  isFinal,
}: Omit<Heartbeat, 'name'>): string {
  const parts = [padded(index, 16), revision, timeMs, newestTimeline, timeline.ownerId, timeline.clusterId];
  return `${heartbeatFolder(timeline.number)}/${parts.join('-')}-${isFinal ? 'stopped' : 'running'}`;
}

/** Null for a name of something else. */
export function parseHeartbeat({ name }: StoredObject): Heartbeat | null {
  const parts = HEARTBEAT_NAME.exec(name);
  if (parts === null) return null;
  const [number = 0, index = 0, revision = 0, timeMs = 0, newestTimeline = 0] = parts.slice(1, 6).map(Number);
  const [ownerId = '', clusterId = '', state] = parts.slice(6);
  const timeline = { number, ownerId, clusterId };
  return { name, timeline, index, revision, timeMs, newestTimeline, isFinal: state === 'stopped' };
}

/** What the release of cluster version 4 writes instead of heartbeats. */
export function idleName(timeline: number): string {
  return `${padded(timeline, 6)}/idle`;
}

function padded(number: number, digits: number): string {
  return String(number).padStart(digits, '0');
}
