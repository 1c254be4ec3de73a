/**
 * Reads the log in a directory while no member runs on it, and changes nothing. LevelDB, which has the lock and perhaps the
 * records, cannot open a store without writing to it: its files are copied, and the copy is opened.
 */
import { constants } from 'node:fs';
import { cp, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Entry, EntryType, type HardState, type SnapshotMeta } from '@understudy/raft-core';
import type { InstallIntent } from '@understudy/raft-node';
import {
  findLogFault,
  lockLevel,
  makeScratchDirectory,
  openLevelStore,
  type Store,
  StoreError,
  systemDisk,
} from '@understudy/store';
import { planRecovery } from '../checks/recovery.js';
import { type LogScan, readRecord } from '../checks/scan.js';
import { scanApplied } from '../checks/scan-applied.js';
import { systemScheduler } from '../contracts/high-water-device.js';
import type { LogStore } from '../contracts/log-store.js';
import { toWalError, WalError } from '../contracts/wal-error.js';
import { type Damage, withLogFault } from '../records/damage.js';
import { type HighWater, type HighWaterRead, readHighWater } from '../records/high-water.js';
import { type DirectoryIdentity, decodeIdentity, type IdentityCopy, judgeIdentity } from '../records/identity.js';
import { IDENTITY_KEY } from '../records/keys.js';
import { type AppliedEntry, type LogState, NEW_LOG_STATE, type StoredRecovery } from '../records/log-state.js';
import { listSegments, readSegments } from '../segments/open-segments.js';
import { isRebuildPending, keepLevelLogs } from './damaged-level.js';
import { readHighWaterFiles } from './high-water-file.js';
import { readIdentityFile } from './identity-file.js';
import {
  HIGH_WATER_FILES,
  OPENED_BY_NOTE,
  REBUILT_STORE_DIRECTORY,
  SEGMENTS_DIRECTORY,
  STORE_DIRECTORY,
} from './layout.js';
import { describeHolder } from './opened-by.js';
import { rebuildLog } from './rebuild-log.js';
import { readSystemBootId } from './system-boot-id.js';
import { hasLog, segmentsInstead } from './which-engine.js';

/** The result of `inspectLog`. */
export interface LogReport {
  /**
   * The health of the log. `new`: there is no log. `torn-tail-dropped`: healthy, but an interrupted write that was
   * never acknowledged is dropped.
   */
  readonly verdict: 'new' | 'clean' | 'torn-tail-dropped' | 'damaged';
  /** What is damaged; null unless the verdict is `damaged`. */
  readonly damage: Damage | null;
  /** The member and cluster that the log belongs to; null if they cannot be determined. */
  readonly identity: DirectoryIdentity | null;
  /** Why `identity` cannot be determined; null if it is known, or the directory is new. */
  readonly identityFault: string | null;
  /** The intact part of the log; lastIndex = firstIndex - 1 if no entry is intact. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly hardState: HardState;
  /** The last acknowledged write, according to the high-water record; null if that record cannot be read. */
  readonly acknowledged: Pick<HighWater, 'counter' | 'lastIndex' | 'term' | 'vote'> | null;
  /** Set if the log is recovering, or would be once a member opens it with `recover`. */
  readonly recovery: StoredRecovery | null;
  readonly snapshot: SnapshotMeta | null;
  readonly pendingInstall: InstallIntent | null;
}

/** An entry as `inspectLog` passes it to `onEntry`. */
export interface LoggedEntry {
  readonly index: number;
  readonly term: number;
  readonly type: 'normal' | 'conf-change' | 'conf-change-v2' | `unknown-${number}`;
  readonly data: Uint8Array;
}

/** Options of `inspectLog`. */
export interface InspectLogOptions {
  /** Called with every entry that passes its checks, in order. */
  readonly onEntry?: (entry: LoggedEntry) => void;
  /** Awaited between two reads, so that a slow receiver of the entries can hold the scan back. Must not reject. */
  readonly ready?: (() => Promise<void>) | undefined;
  /**
   * The last applied entry, as in `WalLevelOptions.applied`. Damaged entries up to it are treated as compacted, and the
   * report describes the remaining log.
   */
  readonly applied?: AppliedEntry | undefined;
}

/**
 * Checks the log of a directory as a start would, and changes nothing in it. For a log in LevelDB, it needs space in
 * the system's temporary directory for a copy. Rejects with WalError: `locked` if a process has it open,
 * `newer-format`, `io`.
 */
export async function inspectLog(directory: string, options: InspectLogOptions = {}): Promise<LogReport> {
  try {
    await stat(directory);
  } catch (cause) {
    throw new WalError('io', `${directory} cannot be read: ${(cause as Error).message}`, { cause });
  }
  const isPending = await isRebuildPending(systemDisk, directory).catch((error: unknown) => {
    throw toWalError(error, `inspect ${directory}`);
  });
  const source = join(directory, isPending ? REBUILT_STORE_DIRECTORY : STORE_DIRECTORY);
  const release = await lockIfAny(directory, source);
  const scratch = await makeScratchDirectory('understudy-inspect');
  try {
    const copy = join(scratch.path, STORE_DIRECTORY);
    await copyStore(source, copy);
    const { applied } = options;
    if (applied !== undefined && (await inspectCopy(directory, { source, copy }, { applied })).damage !== null) {
      await rebuildLog(systemDisk, { directory, applied, recover: true, scratch: scratch.path });
    }
    return await inspectCopy(directory, { source, copy }, options);
  } catch (error) {
    throw toWalError(error, `inspect ${directory}`);
  } finally {
    await release();
    await scratch.remove();
  }
}

interface StorePlaces {
  readonly source: string;
  readonly copy: string;
}

async function inspectCopy(directory: string, places: StorePlaces, options: InspectLogOptions): Promise<LogReport> {
  const highWater = readHighWater(await readHighWaterFiles(join(directory, HIGH_WATER_FILES)));
  const { copy: identityFile } = await readIdentityFile(systemDisk, directory);
  const { store: opened, describeFault } = await openRecords(directory, places);
  if ('what' in opened) return reportOf({ highWater, scan: null, damage: opened, identityFile, record: null });
  try {
    const scan = await scanned(opened, highWater, options);
    const record = readRecord(opened, IDENTITY_KEY, decodeIdentity);
    const damage = scan.verdict.kind === 'damaged' ? withLogFault(scan.verdict.damage, describeFault()) : null;
    return reportOf({ highWater, scan, damage, identityFile, record });
  } finally {
    await new Promise<void>((resolve) => opened.close(() => resolve()));
  }
}

/** The store with the log, and a fault of its files; or the reason why LevelDB cannot open its log. */
async function openRecords(
  directory: string,
  places: StorePlaces,
): Promise<{ readonly store: LogStore | Damage; readonly describeFault: () => string | null }> {
  const folder = join(directory, SEGMENTS_DIRECTORY);
  const hasSegments = (await listSegments(systemDisk, folder)).length > 0;
  const fault = await findLogFault(places.copy);
  if (fault !== null) await keepLevelLogs(systemDisk, places.copy);
  const level = await openCopy(places);
  const read = () => readSegments({ disk: systemDisk, defer: systemScheduler.defer }, folder);
  if ('what' in level && !hasSegments) return { store: level, describeFault: () => fault };
  if (!('what' in level)) {
    const inLevel = await hasLog(level, hasSegments);
    const instead = inLevel && hasSegments ? await segmentsInstead(level, read) : null;
    if (inLevel && instead === null) return { store: level, describeFault: () => fault };
    if (!hasSegments) {
      // The one record of a LevelDB that is only a lock is no part of a log. This is the copy.
      await promisify(level.clear).call(level, {});
      return { store: level, describeFault: () => fault };
    }
    await promisify(level.close).call(level);
    if (instead !== null) return { store: instead, describeFault: () => null };
  }
  const segments = await read();
  return { store: segments, describeFault: () => segments.describeFault() };
}

interface Findings {
  readonly highWater: HighWaterRead;
  /** Null if the store could not be opened. */
  readonly scan: LogScan | null;
  readonly damage: Damage | null;
  readonly identityFile: IdentityCopy;
  readonly record: IdentityCopy;
}

function reportOf({ highWater, scan, damage: found, identityFile, record }: Findings): LogReport {
  const verdict = scan?.verdict ?? null;
  const judged = judgeIdentity({
    file: identityFile,
    record,
    expected: null,
    inUse: verdict?.kind !== 'new',
  });
  const identity = judged.kind === 'known' ? judged.identity : null;
  const damage = found ?? (verdict?.kind === 'new' && identity !== null ? lostWhole(identity) : null);
  const state = stateOf(scan, highWater, damage);
  return {
    verdict: damage === null ? (verdict?.kind ?? 'damaged') : 'damaged',
    damage,
    identity,
    identityFault: judged.kind === 'refused' && judged.code !== 'identity-required' ? judged.detail : null,
    firstIndex: state.anchor.index + 1,
    lastIndex: state.last.index,
    hardState: state.hardState,
    acknowledged: highWater.kind === 'read' ? highWater.highWater : null,
    recovery: state.recovery,
    snapshot: scan?.snapshot ?? null,
    pendingInstall: scan?.pendingInstall ?? null,
  };
}

function stateOf(scan: LogScan | null, highWater: HighWaterRead, damage: Damage | null): LogState {
  if (damage !== null) {
    return planRecovery(scan?.evidence ?? { state: null, highWater }, scan?.intact ?? NEW_LOG_STATE.last);
  }
  const verdict = scan?.verdict;
  return verdict?.kind === 'clean' || verdict?.kind === 'torn-tail-dropped' ? verdict.state : NEW_LOG_STATE;
}

/** The damage of a log that is empty although it was opened before. `loadLog` reports the same. */
function lostWhole({ bootCount }: DirectoryIdentity): Damage {
  const detail = `the log is empty after start ${bootCount} of this directory`;
  return { what: 'missing', where: 'state', index: 1, detail };
}

async function scanned(
  store: LogStore,
  highWater: HighWaterRead,
  { onEntry, ready, applied }: InspectLogOptions,
): Promise<LogScan> {
  const systemBootId = await readSystemBootId();
  const deps = { store, highWater, systemBootId, ready, onEntry: (entry: Entry) => onEntry?.(loggedEntry(entry)) };
  return (await promisify(scanApplied)(deps, applied)) as LogScan;
}

function loggedEntry({ index, term, type, data }: Entry): LoggedEntry {
  if (type === EntryType.Normal) return { index, term, type: 'normal', data };
  if (type === EntryType.ConfChange) return { index, term, type: 'conf-change', data };
  if (type === EntryType.ConfChangeV2) return { index, term, type: 'conf-change-v2', data };
  return { index, term, type: `unknown-${type as number}`, data };
}

/** If there is no lock file, the store is not locked, and none is made. */
async function lockIfAny(directory: string, source: string): Promise<() => Promise<void>> {
  if (!(await exists(join(source, 'LOCK')))) return async () => undefined;
  try {
    return await lockLevel(source);
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'locked') throw toWalError(error, `inspect ${directory}`);
    const holder = await describeHolder(join(directory, OPENED_BY_NOTE));
    throw new WalError('locked', `${directory} is open in ${holder}; stop it first`, { cause: error });
  }
}

/** Rejects with WalError if that is unknown: a store that cannot be read must not be reported as lost. */
async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw toWalError(error, `inspect ${path}`);
  }
}

async function copyStore(source: string, copy: string): Promise<void> {
  const skipped = /[\\/](LOCK|LOG|LOG\.old)$/;
  if (!(await exists(source))) return;
  const mode = constants.COPYFILE_FICLONE;
  await cp(source, copy, { recursive: true, mode, filter: (path) => !skipped.test(path) });
}

/** The store, or the reason why LevelDB cannot open it. */
async function openCopy({ source, copy }: StorePlaces): Promise<Store | Damage> {
  try {
    return await openLevelStore(copy, { compression: false });
  } catch (error) {
    const { damage } = toWalError(error, source);
    if (damage === null) throw error;
    return { ...damage, detail: damage.detail.replaceAll(copy, source) };
  }
}
