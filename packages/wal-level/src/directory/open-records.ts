/**
 * Opens the records in a log's directory, on the engine that has them. Beside segments there is a LevelDB too, since its
 * lock keeps out other processes, those of earlier releases too.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { type Disk, type LevelStoreOptions, type Store, StoreError } from '@understudy/store';
import type { EngineStore, Records, WalEngine } from '../contracts/log-home.js';
import type { LogStore, SplitPutStore } from '../contracts/log-store.js';
import { toWalError, WalError } from '../contracts/wal-error.js';
import type { Damage } from '../records/damage.js';
import type { IdentityCopy } from '../records/identity.js';
import { MARK_BYTES } from '../segments/frame.js';
import { listSegments, openSegments } from '../segments/open-segments.js';
import { dropKeptLogs, isRebuildPending, keepLevelLogs, setAside } from './damaged-level.js';
import {
  IDENTITY_FILE,
  OPENED_BY_NOTE,
  REBUILT_STORE_DIRECTORY,
  SEGMENTS_DIRECTORY,
  STORE_DIRECTORY,
} from './layout.js';
import { type MoveDeps, type MoveOptions, moveToLevel, moveToSegments, removeSegments } from './move-records.js';
import { describeHolder } from './opened-by.js';
import { hasLog, hasWholeLog, isOnlyLock, leaveOnlyLock, segmentsInstead } from './which-engine.js';

/** Entries are read back rarely and in long runs, so a block cache does not help. */
const LEVEL_CACHE_BYTES = 1024 * 1024;

export interface OpenRecordsDeps {
  readonly disk: Disk;
  readonly defer: (task: () => void) => void;
}

export interface OpenRecordsOptions {
  readonly directory: string;
  /** The engine of a new log; with `convert`, also of an existing one. */
  readonly engine: WalEngine;
  readonly convert: boolean;
  /** If neither engine has a log, one is about to be made. An opening that will be refused must not choose the engine. */
  readonly isNew: boolean;
  readonly level: LevelStoreOptions;
  /** A LevelDB that does not open may be replaced. */
  readonly recover: boolean;
  readonly identity: IdentityCopy;
}

/** Rejects with WalError: `locked`, `damaged`, `identity-lost`, `full`, `io`. */
export async function openRecords(deps: OpenRecordsDeps, options: OpenRecordsOptions): Promise<Records> {
  const { directory } = options;
  const folder = join(directory, SEGMENTS_DIRECTORY);
  const newMark = randomBytes(MARK_BYTES).toString('hex');
  const { store: level, damage, fault } = await openLevel(deps.disk, options, folder);
  const recordsOn = (segments: LogStore | null, describeFault: Records['describeFault']): Records => ({
    ...engineStore(level, segments),
    damage,
    describeFault,
    settle: async (firstIndex) =>
      engineStore(level, await settle({ ...deps, level }, segments, { ...options, firstIndex, newMark })),
  });
  try {
    const open = () => openSegments(deps, { folder, newMark });
    // Listed again under the lock: another process may have just moved the log.
    const found = await hasSegments(deps.disk, folder);
    if (await hasLog(level, found)) return recordsOn(found ? await segmentsInstead(level, open) : null, () => fault);
    if (!found && !(await beginsInSegments(deps.disk, level, options))) return recordsOn(null, () => fault);
    const segments = await open();
    return recordsOn(segments, () => segments.describeFault());
  } catch (error) {
    await new Promise<void>((resolve) => level.close(() => resolve()));
    throw toWalError(error, `open ${folder}`);
  }
}

/** For a directory without records. If they were lost, segments have left their folder, or the record of their lock. */
async function beginsInSegments(disk: Disk, level: Store, options: OpenRecordsOptions): Promise<boolean> {
  if (isOnlyLock(level)) return true;
  if (options.isNew) return options.engine === 'segments';
  return (await disk.list(options.directory)).includes(SEGMENTS_DIRECTORY);
}

/** Ends or makes a conversion. The segments are null, before and after, if the LevelDB has the log. */
async function settle(
  deps: MoveDeps,
  segments: LogStore | null,
  options: MoveOptions & Pick<OpenRecordsOptions, 'engine' | 'convert'>,
): Promise<LogStore | null> {
  const target = options.convert ? options.engine : null;
  if (segments === null) {
    await dropKeptLogs(deps.disk, join(options.directory, STORE_DIRECTORY));
    // Segments beside a whole log are left of a move. After damage to the LevelDB, they would be taken for the log.
    if (target === 'level' || hasWholeLog(deps.level)) await removeSegments(deps.disk, options.directory);
    return target === 'segments' ? moveToSegments(deps, options) : null;
  }
  await leaveOnlyLock(deps.level);
  return target === 'level' && (await moveToLevel(deps, segments, options)) ? null : segments;
}

function engineStore(level: Store, segments: LogStore | null): EngineStore {
  if (segments === null) return { engine: 'level', store: level };
  const store: LogStore & Pick<SplitPutStore, 'acceptsSplitPuts'> = {
    acceptsSplitPuts: true,
    clearsWithNextBatch: true,
    getSync: segments.getSync.bind(segments),
    batch: segments.batch.bind(segments),
    cursor: segments.cursor.bind(segments),
    clear: segments.clear.bind(segments),
    close: (done) => segments.close((error) => level.close((lockError) => done(error ?? lockError))),
  };
  return { engine: 'segments', store };
}

async function hasSegments(disk: Disk, folder: string): Promise<boolean> {
  return (await listSegments(disk, folder)).length > 0;
}

interface OpenedLevel {
  readonly store: Store;
  readonly damage: Damage | null;
  readonly fault: string | null;
}

async function openLevel(disk: Disk, options: OpenRecordsOptions, segments: string): Promise<OpenedLevel> {
  const { directory, identity } = options;
  const path = join(directory, STORE_DIRECTORY);
  const level = { compression: false, cacheBytes: LEVEL_CACHE_BYTES, ...options.level };
  try {
    const isLockOnly = await hasSegments(disk, segments);
    if (await isRebuildPending(disk, directory)) await disk.rename(join(directory, REBUILT_STORE_DIRECTORY), path);
    const fault = await disk.findStoreFault(path);
    if (fault !== null && !isLockOnly) await keepLevelLogs(disk, path);
    return await disk.openStore(path, level).then(
      (store) => ({ store, damage: null, fault }),
      async (error: unknown) => {
        const damage = toWalError(error, `open ${path}`).damage;
        if (damage === null || !(isLockOnly || options.recover)) throw error;
        if (!isLockOnly && identity?.ok !== true) {
          const found = identity === null ? 'absent' : 'unreadable';
          const detail = `the file ${IDENTITY_FILE} is ${found}, and the log with the other copy cannot be opened`;
          throw new WalError('identity-lost', `${directory}: ${detail}: ${damage.detail}`, { cause: error });
        }
        // The files were read without the lock: another process may have just changed them.
        const release = await disk.lockStore(path);
        await setAside(disk, path, release).finally(release);
        return { store: await disk.openStore(path, level), damage: isLockOnly ? null : damage, fault };
      },
    );
  } catch (error) {
    if (error instanceof StoreError && error.code === 'locked') {
      const holder = await describeHolder(join(directory, OPENED_BY_NOTE), disk);
      throw new WalError('locked', `${directory} is open in ${holder}`, { cause: error });
    }
    throw toWalError(error, `open ${path}`);
  }
}
