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
  parseTimeline,
  TIMELINES,
  type Timeline,
} from '../format/names.js';
import { readRecords } from '../format/records.js';
import type { ObjectStore } from '../stores/object-store.js';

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

/** Ascending. */
export async function listTimelines({ store }: Archive, signal?: AbortSignal): Promise<Timeline[]> {
  const objects = await store.list(TIMELINES, '', signal);
  return objects.flatMap((object) => parseTimeline(object) ?? []).sort((a, b) => a.number - b.number);
}

/** In any order. With `recent`, it leaves out the changes before the newest full backup. */
export async function listTimeline(
  { store }: Archive,
  timeline: number,
  scope: 'all' | 'recent',
  signal?: AbortSignal,
): Promise<Backup[]> {
  const list = async (kind: Backup['kind'], after: string): Promise<Backup[]> =>
    (await store.list(folderOf(timeline, kind), after, signal)).flatMap((object) => parseBackup(object) ?? []);
  const fulls = await list('full', '');
  const newest = fulls.reduce((most, { index }) => Math.max(most, index), 0);
  return fulls.concat(await list('changes', scope === 'all' ? '' : beforeIndex(timeline, 'changes', newest)));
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
    return (await check(archive, backup, signal)).bytes;
  } catch (cause) {
    if (!isFaultOfObject(cause)) throw cause;
    await store.delete(name, signal).catch(() => undefined);
    throw new BackupError('damaged', `the upload to ${store.url} came back different: ${cause.message}`, { cause });
  }
}

/** Verifies the envelope and the content of a backup. `keyId` is null if it is not encrypted. */
export async function check(
  { store, keys = [] }: Archive,
  backup: BackupIdentity,
  signal?: AbortSignal,
): Promise<{ readonly bytes: number; readonly keyId: string | null }> {
  const { name } = backup;
  const found = { bytes: 0, keyId: null as string | null };
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const chunk of store.get(name, signal)) {
      found.bytes += chunk.length;
      yield chunk;
    }
  }
  const onKey = (id: string | null): void => {
    found.keyId = id;
  };
  await verifyContent(backup, unseal(name, counted(), keys, onKey));
  return found;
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
