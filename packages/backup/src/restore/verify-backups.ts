/** Reads every backup under a prefix as a restore would, and writes nothing. */
import { type Archive, checkKeys, isFaultOfObject, listTimeline, listTimelines } from '../archive/archive.js';
import { cutOff, linksOf } from '../archive/chains.js';
import { unseal } from '../format/envelope.js';
import type { Backup, Point } from '../format/names.js';
import { Replay } from './replay.js';
import { withRetries } from './with-retries.js';

export interface VerifyOptions {
  readonly onProgress?: (bytes: number, totalBytes: number) => void;
  readonly signal?: AbortSignal | undefined;
}

export interface Verified {
  /** The backups that were read without a fault, and their size in the store. */
  readonly backups: number;
  readonly bytes: number;
  /** The newest state that can be restored; null if there is none. */
  readonly newest: (Point & { readonly timeline: number }) | null;
  /** One for each backup that is damaged or cannot be decrypted, and for each timeline with a gap. */
  readonly faults: readonly string[];
}

const READS_AT_ONCE = 8;

/** Throws BackupError if the store fails. */
export async function verifyBackups(archive: Archive, { onProgress, signal }: VerifyOptions = {}): Promise<Verified> {
  checkKeys(archive);
  const listed = new Map<number, Backup[]>();
  for (const { number } of await listTimelines(archive, signal)) {
    listed.set(number, await listTimeline(archive, number, 'all', signal));
  }
  const all = [...listed.values()].flat();
  const totalBytes = sizeOf(all);
  const faults: string[] = [];
  const good = new Set<Backup>();
  let doneBytes = 0;
  const verify = async (backup: Backup): Promise<void> => {
    try {
      await withRetries(() => read(archive, backup, signal), signal);
      good.add(backup);
    } catch (error) {
      if (!isFaultOfObject(error)) throw error;
      // Retention may have deleted it meanwhile. If it is needed, there is a gap.
      if (error.code !== 'not-found') faults.push(error.message);
    }
    doneBytes += backup.bytes;
    onProgress?.(doneBytes, totalBytes);
  };
  // A full backup takes memory for its keys, so those are read one by one.
  for (const full of all.filter(({ kind }) => kind === 'full')) await verify(full);
  const changes = all.filter(({ kind }) => kind === 'changes');
  while (changes.length > 0) await Promise.all(changes.splice(0, READS_AT_ONCE).map(verify));
  let newest: Verified['newest'] = null;
  for (const [timeline, backups] of listed) {
    const usable = backups.filter((backup) => good.has(backup));
    const links = linksOf(usable);
    const lost = cutOff(usable, links);
    if (lost[0] !== undefined)
      faults.push(`a backup before ${lost[0].name} is missing, which ${lost.length} others need`);
    const last = links.at(-1)?.backup;
    if (last !== undefined) newest = { timeline, index: last.index, revision: last.revision, timeMs: last.timeMs };
  }
  return { backups: good.size, bytes: sizeOf([...good]), newest, faults };
}

async function read({ store, keys = [] }: Archive, backup: Backup, signal?: AbortSignal): Promise<void> {
  const replay = new Replay({});
  replay.revision = backup.fromRevision;
  for await (const _changes of replay.read(backup, unseal(backup.name, store.get(backup.name, signal), keys)));
}

function sizeOf(backups: readonly Backup[]): number {
  return backups.reduce((sum, { bytes }) => sum + bytes, 0);
}
