/**
 * Opens the records of a log: segments in a folder of their own, or, in a directory of format 1, a LevelDB. Beside
 * segments there is a LevelDB too, since its lock keeps out other processes, those of earlier releases too.
 */
import { join } from 'node:path';
import { type Disk, type LevelStoreOptions, type Store, StoreError } from '@understudy/store';
import type { LogStore } from '../contracts/log-store.js';
import { toWalError, WalError } from '../contracts/wal-error.js';
import type { Damage } from '../records/damage.js';
import type { IdentityCopy } from '../records/identity.js';
import { listSegments, openSegments } from '../segments/open-segments.js';
import { isFormerLog, segmentsInstead } from './former-log.js';
import { IDENTITY_FILE, OPENED_BY_NOTE, SEGMENTS_DIRECTORY, STORE_DIRECTORY } from './layout.js';
import { describeHolder } from './opened-by.js';

/** Entries are read back rarely and in long runs, so a block cache does not help. */
const LEVEL_CACHE_BYTES = 1024 * 1024;

export interface OpenRecordsDeps {
  readonly disk: Disk;
  readonly defer: (task: () => void) => void;
}

export interface OpenRecordsOptions {
  readonly directory: string;
  /** 16 random hex digits, for new segments. */
  readonly newMark: string;
  readonly level: LevelStoreOptions;
  /** A LevelDB that does not open may be replaced. */
  readonly recover: boolean;
  readonly identity: IdentityCopy;
}

export interface OpenedRecords {
  readonly store: LogStore;
  /** The LevelDB of the directory; it is `store` if it has the records. Closing `store` closes it. */
  readonly level: Store | null;
  /** LevelDB's files could not be opened and were renamed; the log is new. */
  readonly damage: Damage | null;
  /** Describes a fault of the files, if there is one. It explains a loss, if one is found. */
  readonly describeFault: () => string | null;
}

/** Rejects with WalError: `locked`, `damaged`, `identity-lost`, `full`, `io`. */
export async function openRecords(deps: OpenRecordsDeps, options: OpenRecordsOptions): Promise<OpenedRecords> {
  const { disk, defer } = deps;
  const { directory, newMark } = options;
  const folder = join(directory, SEGMENTS_DIRECTORY);
  const { store: level, damage, fault } = await openLevel(disk, options, folder);
  try {
    // Listed again under the lock: another process may have just moved the log.
    const found = await hasSegments(disk, folder);
    if (!(await isFormerLog(level, found))) {
      const store = await openSegments({ disk, defer, lock: level }, { folder, newMark });
      return { store, level, damage, describeFault: () => store.describeFault() };
    }
    // They get the lock only if they are the log.
    let lock: Store | null = null;
    const close: Store['close'] = (then) => (lock === null ? then(null) : lock.close(then));
    const open = (): Promise<LogStore> => openSegments({ disk, defer, lock: { close } }, { folder, newMark });
    const segments = found ? await segmentsInstead(level, open) : null;
    lock = level;
    return { store: segments ?? level, level, damage, describeFault: () => fault };
  } catch (error) {
    await new Promise<void>((resolve) => level.close(() => resolve()));
    throw toWalError(error, `open ${folder}`);
  }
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
    await disk.makeFolder(directory);
    const isLockOnly = await hasSegments(disk, segments);
    const fault = await disk.findStoreFault(path);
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
        await setAside(disk, path);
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

/** Renames the files, so that they can be analysed later; earlier ones are deleted. */
async function setAside(disk: Disk, path: string): Promise<void> {
  // The files were read without the lock: another process may have just changed them.
  const release = await disk.lockStore(path);
  try {
    await disk.remove(`${path}.damaged`);
    await disk.rename(path, `${path}.damaged`);
  } finally {
    await release();
  }
}
