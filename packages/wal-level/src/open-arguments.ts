/** The arguments of `WalLevel.open`. */
import type { Disk, LevelDatabase, LevelStoreOptions, Store } from '@understudy/store';
import type { Scheduler } from './contracts/high-water-device.js';
import type { WalEngine } from './contracts/log-home.js';
import type { LogOptions } from './contracts/options.js';
import { WalError } from './contracts/wal-error.js';
import type { MemberIdentity } from './records/identity.js';
import type { AppliedEntry } from './records/log-state.js';

/** The directory of a log, and callbacks. */
export interface WalLevelDeps {
  /** The directory of the log; created with its parents if it does not exist. Nothing else may be stored in it. */
  readonly directory: string;
  /** The disk that the directory is on; by default the system's. */
  readonly disk?: Disk;
  /**
   * A store for the records, which are otherwise kept in the directory. It must be open, and is closed with the log.
   */
  readonly store?: Store;
  /** Replaces the system's clock. */
  readonly scheduler?: Scheduler;
  /**
   * Called after each synced batch with the duration of its sync in milliseconds and its bytes; for metrics. Must not
   * throw.
   */
  readonly onSync?: (durationMs: number, bytes: number) => void;
}

/** The database of a log, and callbacks. */
export interface WalDatabaseDeps extends Omit<WalLevelDeps, 'directory' | 'store'> {
  /**
   * A database or sublevel of `abstract-level` 3 that has nothing but the log. It stays open when the log is closed. The
   * log is durable if the database obeys the option `sync` of a batch, as `level` does in Node.
   */
  readonly db: LevelDatabase;
  /**
   * A directory for the high-water record (the last acknowledged write) and the second copy of the identity. Without it
   * they are stored in `db`, and a loss of the database's last writes goes undetected. For a given log, pass it always
   * or never.
   */
  readonly directory?: string;
}

/** Options of `WalLevel.open`. */
export interface WalLevelOptions extends LogOptions {
  /** The member and cluster that the log belongs to. Required for a new directory; an existing one must match. */
  readonly identity?: MemberIdentity;
  /**
   * The engine of a new directory; an existing one keeps its own. `segments` take less processor time and write fewer
   * bytes. Default `level`; with `convert`, `segments`.
   */
  readonly engine?: WalEngine;
  /** Converts an existing log to `engine`, if the disk has space for a copy. Default false. */
  readonly convert?: boolean;
  /**
   * Index and term of the last entry in the durable state of the state machine. Damage up to it is treated as a
   * compaction. With this option the log is read twice, so pass it only after `open` has failed with `damaged`.
   */
  readonly applied?: AppliedEntry | undefined;
  /** Options of the LevelDB in the directory. By default it has no compression, and 1 MiB of cache. */
  readonly level?: LevelStoreOptions;
}

/** Throws WalError `invalid-argument`, naming the field. */
export function checkArguments(deps: Partial<WalLevelDeps & WalDatabaseDeps>, options: WalLevelOptions): void {
  const { identity, engine, applied } = options;
  for (const field of ['memberId', 'clusterId'] as const) {
    if (identity === undefined || (Number.isSafeInteger(identity[field]) && identity[field] > 0)) continue;
    refuse(`identity.${field} is ${identity[field]}; it must be an integer from 1 to 2^53 - 1`);
  }
  for (const field of ['index', 'term'] as const) {
    if (applied === undefined || (Number.isSafeInteger(applied[field]) && applied[field] >= 0)) continue;
    refuse(`applied.${field} is ${applied[field]}; it must be an integer from 0 to 2^53 - 1`);
  }
  if (engine !== undefined && engine !== 'level' && engine !== 'segments') {
    refuse(`engine is ${JSON.stringify(engine)}; it must be "level" or "segments"`);
  }
  if (deps.db === undefined) {
    if (deps.directory === undefined) refuse('a log needs a directory or a db');
  } else if (deps.store !== undefined) refuse('db and store exclude each other');
  else if (engineOf(options) === 'segments') refuse('a log in a db has the engine "level", and cannot be converted');
}

export function engineOf({ engine, convert }: WalLevelOptions): WalEngine {
  return engine ?? (convert === true ? 'segments' : 'level');
}

function refuse(message: string): never {
  throw new WalError('invalid-argument', message);
}
