/**
 * Reads the past of a running cluster from its backups, as streams: the memory does not grow with the keys. It reads only
 * the timeline that the cluster writes, up to a backup that the cluster has confirmed, and fails instead of approximating.
 */
import type { KeyValue } from '@understudy/mvcc';
import { keyValueOf, unpackVersions } from '@understudy/mvcc/internal';
import { type Archive, checkKeys } from '../archive/archive.js';
import { type ListedTimeline, readCatalog } from '../archive/catalog.js';
import { BackupError } from '../backup-error.js';
import { readingSnapshot, snapshotIn } from '../format/content.js';
import type { Backup, Point } from '../format/names.js';
import { readRecords } from '../format/records.js';
import type { RestoreTarget } from './choose-chain.js';
import { coveringBackups } from './covering-backups.js';
import { compareHistories, fetchChain, replayChain, type Transfer } from './fetch-chain.js';
import { isoTime } from './iso-time.js';
import { Replay } from './replay.js';
import { Spool } from './spool.js';
import { timeWarning } from './uncertainty.js';

/** The last good backup, as the cluster reports it. In an idle cluster, index and time are later than the object's. */
export interface ConfirmedBackup extends Point {
  /** Hexadecimal. */
  readonly clusterId: string;
  readonly timeline: number;
  /** The time of its full backup. */
  readonly fullTimeMs: number;
}

interface ReadOptions extends Transfer {
  /** For a copy of the backups that are read, which stays compressed and encrypted. */
  readonly temporaryFolder: string;
}

/** Batches of changes, oldest first. A deletion has the version 0. */
type Changes = AsyncIterable<readonly KeyValue[]>;

/**
 * Passes `read` the changes that lead from no keys to the target, and resolves with the target's revision and the
 * warnings of a restore. If a backup turns out to be damaged, `read` is called again and must start over. Throws
 * BackupError.
 */
export async function readStateAt(
  archive: Archive,
  confirmed: ConfirmedBackup,
  options: Omit<RestoreTarget, 'timeline'> & ReadOptions,
  read: (changes: Changes) => Promise<void>,
): Promise<{ readonly revision: number; readonly warnings: readonly string[] }> {
  const { listed } = await findOwn(archive, confirmed, options.signal);
  const spool = await Spool.open(archive, options.temporaryFolder);
  try {
    const chosen = await fetchChain(archive, [listed], spool, options, async (chain) => {
      const state = new Replay(options);
      await read(decoded(replayChain(state, chain, spool, options.signal)));
      return { state };
    });
    const { state, fork, warnings } = chosen;
    if (fork !== null) {
      throw new BackupError('other-cluster', `the backups have two histories at revision ${state.revision}`);
    }
    if (timeWarning(state, chosen) !== null) {
      const text = `the backups do not show the revision of ${isoTime(state.limit.timeMs)} for certain; it may be ${state.revision} or a later one`;
      throw new BackupError('not-found', text);
    }
    return { revision: state.revision, warnings };
  } finally {
    await spool.close();
  }
}

/**
 * Yields every put after a revision, up to the confirmed backup. A put may come twice. Throws BackupError, with the code
 * `overtaken` if some of these revisions are in no usable backup.
 */
export async function* readPutsAfter(
  archive: Archive,
  confirmed: ConfirmedBackup,
  options: { readonly revision: number } & ReadOptions,
): Changes {
  const { revision, signal } = options;
  const { listed, head } = await findOwn(archive, confirmed, signal);
  const spool = await Spool.open(archive, options.temporaryFolder);
  try {
    for (const backup of await fetchCovering(listed.backups, head, spool, options)) {
      for await (const changes of changesIn(backup, spool, signal)) {
        yield changes.filter(({ version, modRevision }) => version > 0 && modRevision > revision);
      }
    }
  } finally {
    await spool.close();
  }
}

/** Clusters with the same flags have the same id, but their full backups are not of the same millisecond. */
async function findOwn(
  archive: Archive,
  { clusterId, timeline: number, index, revision, timeMs, fullTimeMs }: ConfirmedBackup,
  signal: AbortSignal | undefined,
): Promise<{ listed: ListedTimeline; head: Backup }> {
  checkKeys(archive);
  const catalog = await readCatalog(archive, signal);
  const own = catalog.find(({ timeline }) => timeline.number === number && timeline.clusterId === clusterId);
  const backups = own?.backups.filter((backup) => backup.index <= index) ?? [];
  const head = backups.findLast((backup) => backup.revision === revision);
  const hasFull = backups.some((backup) => backup.kind === 'full' && backup.timeMs === fullTimeMs);
  if (own === undefined || head === undefined || !hasFull) {
    const text = `${archive.store.url} does not have this cluster's last backup (timeline ${number}, revision ${revision})`;
    throw new BackupError('other-cluster', text);
  }
  return { listed: { timeline: own.timeline, backups, heartbeat: undefined, lastAliveMs: timeMs }, head };
}

/** If a backup is damaged, or the next one does not continue its history, it looks for others with the same revisions. */
async function fetchCovering(
  backups: readonly Backup[],
  head: Backup,
  spool: Spool,
  { revision, onProgress = () => undefined, signal }: { readonly revision: number } & Transfer,
): Promise<Backup[]> {
  const faults = new Map<string, BackupError>();
  for (;;) {
    const chain = coverAround(backups, head, revision, faults);
    const found = await spool.fetch(chain, onProgress, signal);
    for (const [name, fault] of found) faults.set(name, fault);
    if (found.size > 0) continue;
    const { broken } = await compareHistories({ chain, backups: [] }, spool, signal);
    if (broken === null) return chain;
    faults.set(...broken);
  }
}

function coverAround(
  backups: readonly Backup[],
  head: Backup,
  after: number,
  faults: ReadonlyMap<string, BackupError>,
): Backup[] {
  if (faults.has(head.name)) throw faults.get(head.name);
  try {
    const usable = backups.filter(({ name }) => !faults.has(name));
    return coveringBackups(usable, head, after);
  } catch (cause) {
    const [first] = faults.values();
    if (first === undefined) throw cause;
    throw new BackupError('overtaken', `${first.message}. Without it, ${(cause as Error).message}`, { cause });
  }
}

async function* changesIn(backup: Backup, spool: Spool, signal: AbortSignal | undefined): Changes {
  const batches = readRecords(backup.name, spool.content(backup, signal));
  if (backup.kind === 'full') {
    const versions = unpackVersions(snapshotIn(batches), { lastRevision: Infinity, isChecked: false });
    return yield* decoded(readingSnapshot(backup, versions));
  }
  for await (const records of batches) yield records.flatMap((each) => (each.kind === 'change' ? each.change : []));
}

async function* decoded(batches: AsyncIterable<readonly Uint8Array[]>): Changes {
  for await (const versions of batches) yield versions.map((version) => keyValueOf(version, false));
}
