/** The backups under one prefix: a store, and the keys to its objects. */
import { BackupError, hasCode } from '../backup-error.js';
import { type BackupIdentity, verifyContent } from '../format/content.js';
import { seal, unseal } from '../format/envelope.js';
import { KEY_BYTES } from '../format/keys.js';
import {
  type Backup,
  beforeIndex,
  folderOf,
  idleName,
  parseBackup,
  parseFolder,
  parseTimeline,
  TIMELINES,
  type Timeline,
} from '../format/names.js';
import type { Provenance } from '../format/notes.js';
import { readRecords } from '../format/records.js';
import type { ObjectStore } from '../stores/object-store.js';
import { listHeartbeats } from './heartbeats.js';

export interface Archive {
  readonly store: ObjectStore;
  /** Of 32 bytes each. The first encrypts, and all decrypt. Without any, backups are not encrypted. */
  readonly keys?: readonly Uint8Array[];
}

/** Throws BackupError `invalid`. */
export function checkKeys({ keys = [] }: Archive): void {
  const wrong = keys.find((key) => key.length !== KEY_BYTES);
  if (wrong !== undefined) throw new BackupError('invalid', `a key must have ${KEY_BYTES} bytes, not ${wrong.length}`);
}

/** Stands for the owner and the cluster of a timeline that has neither a marker nor a heartbeat. */
export const UNKNOWN_ID = '0'.repeat(16);

/** Ascending, one for each number. It includes timelines that have lost their marker. */
export async function listTimelines(archive: Archive, signal?: AbortSignal): Promise<Timeline[]> {
  const markers = await listMarkers(archive, signal);
  const folders = ((await archive.store.folders?.(signal)) ?? []).flatMap((name) => parseFolder(name) ?? []);
  const timelines: Timeline[] = [];
  for (const number of new Set([...markers.map((marker) => marker.number), ...folders])) {
    const claims = markers.filter((marker) => marker.number === number);
    const heartbeats = claims.length === 1 ? [] : await listHeartbeats(archive.store, number, signal);
    timelines.push(heartbeats.at(-1)?.timeline ?? claims[0] ?? { number, ownerId: UNKNOWN_ID, clusterId: UNKNOWN_ID });
  }
  return timelines.sort((a, b) => a.number - b.number);
}

/** Ascending. Clusters that claimed a number at the same time may each have left one. */
export async function listMarkers({ store }: Archive, signal?: AbortSignal): Promise<Timeline[]> {
  const objects = await store.list(TIMELINES, '', signal);
  return objects.flatMap((object) => parseTimeline(object) ?? []).sort((a, b) => a.number - b.number);
}

/** In any order. With `recent`, it leaves out the changes before the newest full backup. */
export async function listTimeline(
  archive: Archive,
  timeline: number,
  scope: 'all' | 'recent',
  signal?: AbortSignal,
): Promise<Backup[]> {
  const fulls = await listBackupsFrom(archive, timeline, 'full', 0, signal);
  const newest = fulls.reduce((most, { index }) => Math.max(most, index), 0);
  return fulls.concat(await listBackupsFrom(archive, timeline, 'changes', scope === 'all' ? 0 : newest, signal));
}

/** The backups with this index or a later one, in any order. */
export async function listBackupsFrom(
  { store }: Archive,
  timeline: number,
  kind: Backup['kind'],
  index: number,
  signal?: AbortSignal,
): Promise<Backup[]> {
  const after = index === 0 ? '' : beforeIndex(timeline, kind, index);
  return (await store.list(folderOf(timeline, kind), after, signal)).flatMap((object) => parseBackup(object) ?? []);
}

/** Reads changes to their end, but only the start of a full backup. `keyId` is null if it is not encrypted. */
export async function readProvenance(
  { store, keys = [] }: Archive,
  { name, kind }: BackupIdentity,
  signal?: AbortSignal,
): Promise<Provenance & { readonly keyId: string | null }> {
  const found = { keyId: null };
  const content = unseal(name, store.get(name, signal), keys, (keyId) => Object.assign(found, { keyId }));
  for await (const records of readRecords(name, content)) {
    for (const record of records) if (record.kind === 'provenance') Object.assign(found, record.provenance);
    if (kind === 'full') break;
  }
  return found;
}

/**
 * Writes a backup and verifies it by reading it back. It is deleted only if that read shows it to be bad, not if the
 * store fails. Resolves with its size in the store.
 */
export async function upload(
  archive: Archive,
  backup: BackupIdentity,
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<number> {
  const { store, keys = [] } = archive;
  const { name } = backup;
  await store.put(name, seal(name, content, keys[0]), signal);
  try {
    return await check(archive, backup, signal);
  } catch (cause) {
    if (!isFaultOfObject(cause)) throw cause;
    await store.delete(name, signal).catch(() => undefined);
    throw new BackupError('damaged', `the upload to ${store.url} came back different: ${cause.message}`, { cause });
  }
}

/** Verifies the envelope and the content of a backup. Resolves with its size in the store. */
export async function check(
  { store, keys = [] }: Archive,
  backup: BackupIdentity,
  signal?: AbortSignal,
): Promise<number> {
  const { name } = backup;
  let bytes = 0;
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const chunk of store.get(name, signal)) {
      bytes += chunk.length;
      yield chunk;
    }
  }
  await verifyContent(backup, unseal(name, counted(), keys));
  return bytes;
}

/** Why the backup cannot be restored; null if it passes `check`. Throws if the store fails. */
export async function findFault(archive: Archive, backup: Backup, signal: AbortSignal): Promise<BackupError | null> {
  try {
    await check(archive, backup, signal);
    return null;
  } catch (error) {
    if (isFaultOfObject(error)) return error;
    throw error;
  }
}

/** The error is about one object, not about the store. */
export function isFaultOfObject(error: unknown): error is BackupError {
  return (['damaged', 'not-found', 'no-key', 'unsupported'] as const).some((code) => hasCode(error, code));
}

/** The last time at which the cluster said that it had no changes; 0 if it never has. Needs no key. */
export async function idleAtMs({ store }: Archive, timeline: number, signal?: AbortSignal): Promise<number> {
  const name = idleName(timeline);
  let timeMs = 0;
  try {
    for await (const records of readRecords(name, unseal(name, store.get(name, signal), []))) {
      for (const record of records) if (record.kind === 'time') timeMs = record.timeMs;
    }
    return timeMs;
  } catch (error) {
    if (isFaultOfObject(error)) return 0;
    throw error;
  }
}
