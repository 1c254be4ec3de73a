/**
 * Finds the backup that the next changes follow. Index and revision do not identify it, since disks are cloned and set
 * back: whatever is newer than the head that the cluster knows must be shown to be of its own history.
 */
import { type Archive, readProvenance } from '../archive/archive.js';
import { byAge, chainTo, type Link, linksOf } from '../archive/chains.js';
import { BackupError, hasCode } from '../backup-error.js';
import { digestOf } from '../format/digest.js';
import { keyIdOf } from '../format/keys.js';
import type { Backup } from '../format/names.js';
import type { Provenance } from '../format/notes.js';
import type { BackupSource } from './backup-source.js';
import { digestAt } from './cut.js';
import type { KnownHead } from './ledger.js';
import type { RecentChanges } from './recent-changes.js';
import { settingsDigest } from './settings.js';

export interface WriterDeps {
  readonly archive: Archive;
  readonly source: BackupSource;
  readonly recent: RecentChanges;
  readonly onWarning: (text: string) => void;
  readonly signal: AbortSignal;
}

/** The end of the newest chain. */
export interface Head extends Pick<KnownHead, 'digest' | 'settings'> {
  readonly backup: Backup;
  readonly full: Backup;
  /** The size in the store of the changes since the full backup. */
  readonly changesBytes: number;
  /** It is not encrypted with the key that is used now. */
  readonly hasOtherKey: boolean;
}

export type FoundHead =
  /** `head` is null if a full backup is needed. */
  | { readonly ok: true; readonly head: Head | null }
  /** The timeline has a backup that may be of another history. */
  | { readonly ok: false; readonly foreign: Backup };

/** `backups` are the recent ones of a timeline. Throws BackupError `no-key`, so that no chain mixes unrelated keys. */
export async function findHead(
  deps: WriterDeps,
  backups: readonly Backup[],
  known: KnownHead | null,
): Promise<FoundHead> {
  const unknown =
    known === null ? [] : backups.filter(({ index, name }) => index >= known.index && name !== known.name);
  const foreign = await findForeign(deps, unknown);
  if (foreign !== undefined) return { ok: false, foreign };
  // The changes after an older full backup are not listed.
  const fullIndex = backups.reduce((most, { kind, index }) => (kind === 'full' ? Math.max(most, index) : most), 0);
  for (let usable = backups; ;) {
    const end = linksOf(usable).at(-1);
    if (end === undefined || end.full.index < fullIndex || end.backup.index < (known?.index ?? 0)) {
      return { ok: true, head: null };
    }
    // Its writer may have crashed before reading it back.
    const read = await readIfIntact(deps, end.backup);
    if (read === null) usable = usable.filter((each) => each !== end.backup);
    else if (await isOwnHistory(deps, end, read, known)) return { ok: true, head: headOf(deps, end, read) };
    else return { ok: false, foreign: end.backup };
  }
}

/** The newest backup that is ahead of the cluster, or was written by a process that the cluster does not know. */
export async function findForeign(deps: WriterDeps, backups: readonly Backup[]): Promise<Backup | undefined> {
  for (const backup of backups.toSorted((a, b) => byAge(b, a))) {
    if (await isForeign(deps.source, backup, (await readIfIntact(deps, backup)) ?? {})) return backup;
  }
  return undefined;
}

async function isForeign(source: BackupSource, { index, revision }: Backup, { writer }: Provenance): Promise<boolean> {
  const seemsForeign = (): boolean =>
    index > source.index ||
    revision > source.mvcc.revision ||
    (writer !== undefined && source.ledger?.hasWriter(writer) === false);
  if (seemsForeign()) await source.catchUp();
  return seemsForeign();
}

async function isOwnHistory(
  deps: WriterDeps,
  link: Link,
  provenance: Provenance,
  known: KnownHead | null,
): Promise<boolean> {
  const { source, recent } = deps;
  const { backup } = link;
  if (backup.name === known?.name) return true;
  if (await isForeign(source, backup, provenance)) return false;
  const { end, settings } = provenance;
  if (end === undefined) return true;
  if (known !== null && source.ledger) {
    const hasKnownSettings = settings === known.settings || settings === settingsDigest(source);
    return hasKnownSettings && (await digestAt(source, recent, known, backup.revision)) === end;
  }
  // Without a ledger, every hand-over comes here, so only a proven difference counts.
  const lastWrite = chainTo(link).findLast((each) => each.kind === 'changes' && each.revision > each.fromRevision);
  return lastWrite === undefined || !(await hasOtherChanges(deps, lastWrite));
}

/** False if this member cannot tell. */
async function hasOtherChanges(deps: WriterDeps, backup: Backup): Promise<boolean> {
  const { start, end } = (await readIfIntact(deps, backup)) ?? {};
  if (start === undefined) return false;
  const own = await digestAt(
    deps.source,
    deps.recent,
    { revision: backup.fromRevision, digest: start },
    backup.revision,
  );
  return own !== null && own !== end;
}

function headOf({ archive }: WriterDeps, end: Link, read: Provenance & { keyId: string | null }): Head {
  const { backup, full } = end;
  const [key] = archive.keys ?? [];
  return {
    backup,
    full,
    digest: read.end ?? digestOf(backup.name),
    settings: read.settings ?? '',
    changesBytes: chainTo(end).reduce((sum, { bytes }) => sum + bytes, -full.bytes),
    hasOtherKey: read.keyId !== (key === undefined ? null : keyIdOf(key)),
  };
}

async function readIfIntact({ archive, signal }: WriterDeps, backup: Backup) {
  try {
    return await readProvenance(archive, backup, signal);
  } catch (cause) {
    if (hasCode(cause, 'no-key')) throw new BackupError('no-key', `${cause.message}; ${BOTH_KEYS}`, { cause });
    if (hasCode(cause, 'damaged') || hasCode(cause, 'not-found')) return null;
    throw cause;
  }
}

const BOTH_KEYS = 'keep the former key in the key file, after the new one, or use another prefix';
