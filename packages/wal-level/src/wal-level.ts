/**
 * The Raft log in a directory: segments for the records, and next to them the high-water files, the second copy of the
 * identity, and a note of who opened it. They are opened, checked and closed in an order that leaves them readable
 * after a crash between any two steps.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { type Disk, type Done, type LevelStoreOptions, type Store, systemDisk } from '@understudy/store';
import { type Scheduler, systemScheduler } from './contracts/high-water-device.js';
import type { LogStore } from './contracts/log-store.js';
import { type LogOptions, resolveLogOptions } from './contracts/options.js';
import { toWalError, WalError } from './contracts/wal-error.js';
import { emptyFormerLog } from './directory/former-log.js';
import { type HighWaterFile, openHighWaterFile } from './directory/high-water-file.js';
import { FORMAT, raiseIdentityFile, readIdentityFile, writeIdentityFile } from './directory/identity-file.js';
import { HIGH_WATER_FILES, OPENED_BY_NOTE } from './directory/layout.js';
import { moveRecords } from './directory/move-records.js';
import { type OpenedRecords, openRecords } from './directory/open-records.js';
import { writeOpenedBy } from './directory/opened-by.js';
import { readSystemBootId } from './directory/system-boot-id.js';
import { type LoadDeps, type LoadedLog, type LoadOptions, loadLog } from './log/load.js';
import { StoreLog, type StoreLogDeps, type StoreLogOptions } from './log/store-log.js';
import type { MemberIdentity } from './records/identity.js';
import { STATE_KEY } from './records/keys.js';
import { MARK_BYTES } from './segments/frame.js';

/** The directory of a log, and callbacks. */
export interface WalLevelDeps {
  /** Made, with its parents, if it does not exist. Nothing else may be stored in it. */
  readonly directory: string;
  /** The disk that the directory is on; by default the system's. */
  readonly disk?: Disk;
  /** Replaces the segments in the directory; it must be open, and is closed with the log. */
  readonly store?: Store;
  /** Replaces the system's clock. */
  readonly scheduler?: Scheduler;
  /**
   * Called after each synced batch with the duration of its sync in milliseconds and its bytes; for metrics. Must not
   * throw.
   */
  readonly onSync?: (durationMs: number, bytes: number) => void;
}

/** Options of `WalLevel.open`. */
export interface WalLevelOptions extends LogOptions {
  /** The owner of the log: required for a new directory, compared for an existing one. */
  readonly identity?: MemberIdentity;
  /**
   * Moves a log that is in LevelDB to segments, which are faster, if the disk has room for a copy. The release of format
   * 1 does not open the directory afterwards. Default false: a directory keeps its engine.
   */
  readonly convert?: boolean;
  /**
   * Options of the LevelDB in the directory, which has its lock, and the log of format 1.
   *
   * @deprecated New logs do not use them.
   */
  readonly level?: LevelStoreOptions;
}

interface Place {
  readonly disk: Disk;
  readonly directory: string;
  readonly engine: WalLevel['engine'];
  readonly isRaised: boolean;
}

/** A Raft log in a directory of its own. */
export class WalLevel extends StoreLog {
  /**
   * The state in which the log was found. After `torn-tail-dropped`, a batch that was never acknowledged was deleted.
   */
  readonly verdict: LoadedLog['verdict'];
  /** The lost copy of the identity that was written again, if any. */
  readonly restoredIdentity: LoadedLog['restoredIdentity'];
  /** What has the records: `level` in a directory of format 1 that was not converted, and with `deps.store`. */
  readonly engine: 'level' | 'segments';
  readonly #place: Place;
  #format: number;
  /** Null unless the format is being raised. */
  #raising: Promise<void> | null = null;
  #closing = false;

  private constructor(deps: StoreLogDeps, options: StoreLogOptions, loaded: LoadedLog, place: Place) {
    super(deps, options, loaded);
    this.verdict = loaded.verdict;
    this.restoredIdentity = loaded.restoredIdentity;
    this.engine = place.engine;
    this.#place = place;
    this.#format = place.isRaised ? FORMAT : place.engine === 'level' ? 1 : 2;
  }

  /** That of the oldest release that opens the directory: 1 with the engine `level`, else 2; 3 after `raiseFormat`. */
  get format(): number {
    return this.#format;
  }

  /**
   * Opens the log, or makes it if the directory is new, and counts a boot. Rejects with WalError: `locked`, `damaged`,
   * `identity-required`, `identity-mismatch`, `identity-conflict`, `identity-lost`, `newer-format`, `full`, `io`,
   * `invalid-argument`. A damaged log is left unchanged.
   */
  static async open(deps: WalLevelDeps, options: WalLevelOptions = {}): Promise<WalLevel> {
    const log = resolveLogOptions(options);
    checkMember(options.identity);
    const { directory, disk = systemDisk } = deps;
    const scheduler = deps.scheduler ?? systemScheduler;
    const systemBootId = await readSystemBootId(disk);
    const { copy: identityFile, isRaised } = await readIdentityFile(disk, directory).catch((error: unknown) => {
      throw toWalError(error, `open ${directory}`);
    });
    const newMark = randomBytes(MARK_BYTES).toString('hex');
    const records: OpenedRecords =
      deps.store === undefined
        ? await openRecords(
            { disk, defer: scheduler.defer },
            { directory, newMark, level: options.level ?? {}, recover: log.recover, identity: identityFile },
          )
        : { store: deps.store, level: null, damage: null, describeFault: () => null };
    let { store } = records;
    let file: HighWaterFile | null = null;
    try {
      await writeOpenedBy(disk, join(directory, OPENED_BY_NOTE));
      const create = store.getSync(STATE_KEY) === undefined;
      const path = join(directory, HIGH_WATER_FILES);
      file = await openHighWaterFile({ scheduler, disk }, { path, lagMs: log.highWaterLagMs, create });
      const loadOptions: LoadOptions = {
        log,
        name: directory,
        identityFile,
        expected: options.identity ?? null,
        newDirectoryId: randomBytes(16).toString('hex'),
        systemBootId,
        storeFault: records.describeFault,
        ...(records.damage === null ? {} : { damage: records.damage }),
      };
      const loaded = await load({ store, highWater: file }, loadOptions);
      await writeIdentityFile(disk, directory, loaded.identity, { isRaised });
      const { level } = records;
      if (store === level && options.convert === true) {
        const firstIndex = loaded.state.anchor.index + 1;
        store = await moveRecords({ disk, defer: scheduler.defer, level }, { directory, firstIndex, newMark });
      }
      const engine = level === null || store === level ? 'level' : 'segments';
      if (level !== null && engine === 'segments') await emptyFormerLog(level);
      return new WalLevel(
        { store, highWater: file, scheduler, onSync: deps.onSync },
        { log, name: directory, systemBootId },
        loaded,
        { disk, directory, engine, isRaised },
      );
    } catch (error) {
      await closeQuietly(file, store);
      throw toWalError(error, `open ${directory}`);
    }
  }

  /**
   * Raises the format of the directory to 3: from now on, earlier releases stop at it without changing anything. Call it
   * once the log or its state machine has something that they do not know. Rejects with WalError `closed`, `full`, `io`.
   */
  async raiseFormat(): Promise<void> {
    const { disk, directory } = this.#place;
    if (this.#format === FORMAT) return;
    if (this.#closing) throw new WalError('closed', `${directory} is closed`);
    try {
      this.#raising ??= raiseIdentityFile(disk, directory, this.identity);
      await this.#raising;
      this.#format = FORMAT;
    } catch (error) {
      throw toWalError(error, `raise the format of ${directory}`);
    } finally {
      this.#raising = null;
    }
  }

  /** The lock is kept until the format is raised, if that is under way. */
  override close(done: Done): void {
    this.#closing = true;
    const close = (): void => super.close(done);
    if (this.#raising === null) close();
    else this.#raising.then(close, close);
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return new Promise((resolve, reject) => {
      this.close((error) => (error === null ? resolve() : reject(error)));
    });
  }
}

function checkMember(identity: MemberIdentity | undefined): void {
  if (identity === undefined) return;
  for (const field of ['memberId', 'clusterId'] as const) {
    const id = identity[field];
    if (Number.isSafeInteger(id) && id > 0) continue;
    throw new WalError('invalid-argument', `identity.${field} is ${id}; it must be an integer from 1 to 2^53 - 1`);
  }
}

function load(deps: LoadDeps, options: LoadOptions): Promise<LoadedLog> {
  return new Promise((resolve, reject) => {
    loadLog(deps, options, (error, log) => (log === null ? reject(error) : resolve(log)));
  });
}

/** Closes after a refused opening. Errors are dropped, since the caller needs the reason of the refusal. */
async function closeQuietly(file: HighWaterFile | null, store: LogStore): Promise<void> {
  if (file !== null) await new Promise<void>((resolve) => file.close(() => resolve()));
  await new Promise<void>((resolve) => store.close(() => resolve()));
}
