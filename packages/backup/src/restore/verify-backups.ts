/** Reads every backup under a prefix as a restore would, and writes nothing. */
import { type Archive, checkKeys, isFaultOfObject } from '../archive/archive.js';
import { type ListedTimeline, lostTail, readCatalog } from '../archive/catalog.js';
import { cutOff, linksOf } from '../archive/chains.js';
import { unseal } from '../format/envelope.js';
import type { Backup, Point } from '../format/names.js';
import { readRecords } from '../format/records.js';
import { describeBranches, isReplacedBy } from './choose-branch.js';
import { HistoryCheck, overlap } from './history-check.js';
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
  /** One for each backup that is damaged or cannot be decrypted, for each gap, and wherever two histories meet. */
  readonly faults: readonly string[];
  /**
   * One for competing timelines, and one for each replaced timeline whose key is not given. Its last chain outlasts the
   * retention, and so a rotated key.
   */
  readonly warnings?: readonly string[];
}

const READS_AT_ONCE = 8;

/** Throws BackupError if the store fails. */
export async function verifyBackups(archive: Archive, { onProgress, signal }: VerifyOptions = {}): Promise<Verified> {
  checkKeys(archive);
  const catalog = await readCatalog(archive, signal);
  const all = catalog.flatMap(({ backups }) => backups);
  const history = new HistoryCheck(all);
  const totalBytes = sizeOf(all);
  const faults: string[] = [];
  const good = new Set<Backup>();
  const replaced = replacedTimelines(catalog);
  const keyless = new Map<ListedTimeline, string>();
  let doneBytes = 0;
  const verify = async (backup: Backup): Promise<void> => {
    try {
      await withRetries(() => read(archive, backup, history, signal), signal);
      good.add(backup);
    } catch (error) {
      if (!isFaultOfObject(error)) throw error;
      const former = error.code === 'no-key' && replaced.find(({ backups }) => backups.includes(backup));
      if (former) keyless.set(former, error.message);
      // Retention may have deleted it meanwhile. If it is needed, there is a gap.
      else if (error.code !== 'not-found') faults.push(error.message);
    }
    doneBytes += backup.bytes;
    onProgress?.(doneBytes, totalBytes);
  };
  // One full backup at a time keeps the event loop busy.
  for (const full of all.filter(({ kind }) => kind === 'full')) await verify(full);
  const changes = all.filter(({ kind }) => kind === 'changes');
  while (changes.length > 0) await Promise.all(changes.splice(0, READS_AT_ONCE).map(verify));
  let newest: Verified['newest'] = null;
  for (const listed of catalog.filter((each) => !keyless.has(each))) {
    const usable = listed.backups.filter((backup) => good.has(backup));
    const { last, found } = checkChains(usable, history);
    faults.push(...found, ...[lostTail(listed) ?? []].flat());
    const timeline = listed.timeline.number;
    if (last !== undefined) newest = { timeline, index: last.index, revision: last.revision, timeMs: last.timeMs };
  }
  const warnings = [...keyless].map(
    ([{ timeline }, why]) => `timeline ${timeline.number}, which a later one has replaced, is not verified: ${why}`,
  );
  const branches = describeBranches(catalog.filter(({ backups }) => backups.length > 0));
  if (branches !== null) warnings.push(`${branches}. A restore must name one, until the other is removed`);
  return { backups: good.size, bytes: sizeOf([...good]), newest, faults, ...(warnings.length > 0 && { warnings }) };
}

function replacedTimelines(catalog: readonly ListedTimeline[]): ListedTimeline[] {
  const newest = catalog.findLast(({ backups }) => backups.length > 0);
  return catalog.filter((each) => newest !== undefined && isReplacedBy(each, newest));
}

/** Finds gaps and conflicts among the intact backups of a timeline, and the end of the last chain that has neither. */
function checkChains(
  backups: readonly Backup[],
  history: HistoryCheck,
): { last: Backup | undefined; found: Set<string> } {
  const links = linksOf(backups);
  const found = new Set<string>();
  const mixed = new Set<Backup>();
  for (const [at, { backup, previous }] of links.entries()) {
    if (previous === null) continue;
    const conflict = history.conflict(previous.backup, backup);
    if (conflict !== null || mixed.has(previous.backup)) mixed.add(backup);
    const neighbour = links[at - 1]?.backup as Backup;
    const fault = conflict ?? (overlap(neighbour, backup) ? history.conflict(neighbour, backup) : null);
    if (fault !== null) found.add(fault);
  }
  const lost = cutOff(backups, links);
  if (lost[0] !== undefined) found.add(`a backup before ${lost[0].name} is missing, which ${lost.length} others need`);
  return { last: links.findLast(({ backup }) => !mixed.has(backup))?.backup, found };
}

async function read({ store, keys = [] }: Archive, backup: Backup, history: HistoryCheck, signal?: AbortSignal) {
  const replay = new Replay({});
  replay.revision = backup.fromRevision;
  const records = readRecords(backup.name, unseal(backup.name, store.get(backup.name, signal), keys));
  for await (const _versions of replay.read(backup, history.read(backup, records), true));
}

function sizeOf(backups: readonly Backup[]): number {
  return backups.reduce((sum, { bytes }) => sum + bytes, 0);
}
