/** Finds out from the store where the backups of a cluster go on. Members share nothing else about that. */
import { type Archive, check, listTimeline } from '../archive/archive.js';
import { byAge, chainTo, linksOf } from '../archive/chains.js';
import { BackupError, hasCode } from '../backup-error.js';
import { keyIdOf } from '../format/keys.js';
import type { Backup } from '../format/names.js';

/** The end of the newest chain. */
export interface Head {
  readonly backup: Backup;
  readonly full: Backup;
  /** This member has verified the records of the full backup. */
  readonly isFullVerified: boolean;
  /** Of the changes since the full backup, in the store. */
  readonly changesBytes: number;
  /** It is not encrypted with the key that is used now. */
  readonly hasOtherKey: boolean;
}

/**
 * Null if a full backup is needed. The last backup is read, unless it is `trusted`: its member may have died before it
 * had read it back. Throws BackupError `no-key` if it cannot be decrypted, so that no chain mixes unrelated keys.
 */
export async function findHead(
  archive: Archive,
  timeline: number,
  trusted: Head | null,
  signal: AbortSignal,
): Promise<Head | null> {
  const [key] = archive.keys ?? [];
  let backups = await listTimeline(archive, timeline, 'recent', signal);
  const newestFull = backups
    .filter(({ kind }) => kind === 'full')
    .sort(byAge)
    .at(-1);
  for (let end = linksOf(backups).at(-1); end !== undefined; end = linksOf(backups).at(-1)) {
    const { backup, full } = end;
    // The changes after an older full backup are not listed.
    if (newestFull !== undefined && full.index < newestFull.index) return null;
    const changesBytes = chainTo(end).reduce((sum, { bytes }) => sum + bytes, -full.bytes);
    const wasVerified = trusted?.full.name === full.name && trusted.isFullVerified;
    if (backup.name === trusted?.backup.name) return { ...trusted, full, isFullVerified: wasVerified, changesBytes };
    try {
      const { keyId } = await check(archive, backup, signal);
      const hasOtherKey = keyId !== (key === undefined ? null : keyIdOf(key));
      return { backup, full, isFullVerified: wasVerified || backup === full, changesBytes, hasOtherKey };
    } catch (cause) {
      if (hasCode(cause, 'no-key')) throw new BackupError('no-key', `${cause.message}; ${BOTH_KEYS}`, { cause });
      if (!hasCode(cause, 'damaged') && !hasCode(cause, 'not-found')) throw cause;
      backups = backups.filter((each) => each !== backup);
    }
  }
  return null;
}

const BOTH_KEYS = 'keep the former key in the key file, after the new one, or use another prefix';
