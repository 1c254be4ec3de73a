/**
 * The Raft log in a directory or in the caller's database. Its records and their witnesses are opened, checked and closed
 * in an order that leaves them readable after a crash between any two steps.
 */
import { randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { type Done, systemDisk } from '@understudy/store';
import { type HighWaterDevice, systemScheduler } from './contracts/high-water-device.js';
import type { WalEngine, Witnesses } from './contracts/log-home.js';
import { resolveLogOptions } from './contracts/options.js';
import { toWalError, WalError } from './contracts/wal-error.js';
import { FIRST_RAISED_FORMAT, NEWEST_FORMAT } from './directory/identity-file.js';
import { rebuildLog } from './directory/rebuild-log.js';
import { readSystemBootId } from './directory/system-boot-id.js';
import { type LoadDeps, type LoadedLog, type LoadOptions, loadLog } from './log/load.js';
import { StoreLog, type StoreLogDeps, type StoreLogOptions } from './log/store-log.js';
import { checkArguments, type WalDatabaseDeps, type WalLevelDeps, type WalLevelOptions } from './open-arguments.js';
import { hasDatabase, openHome } from './open-home.js';
import { STATE_KEY } from './records/keys.js';

interface Home {
  readonly engine: WalEngine;
  readonly witnesses: Witnesses;
}

/** A Raft log in a directory of its own, or in a database. */
export class WalLevel extends StoreLog {
  /**
   * The state in which the log was found. After `torn-tail-dropped`, a batch that was never acknowledged was deleted.
   */
  readonly verdict: LoadedLog['verdict'];
  /** Which of the two copies of the identity was lost, and restored by `open`; null if neither. */
  readonly restoredIdentity: LoadedLog['restoredIdentity'];
  /** The engine that stores the records. It differs from the option if the directory was made with the other engine. */
  readonly engine: WalEngine;
  readonly #name: string;
  readonly #witnesses: Witnesses;
  #format: number;
  /** Null unless the format is being raised. */
  #raising: Promise<void> | null = null;
  #closing = false;

  private constructor(deps: StoreLogDeps, options: StoreLogOptions, loaded: LoadedLog, { engine, witnesses }: Home) {
    super(deps, options, loaded);
    this.verdict = loaded.verdict;
    this.restoredIdentity = loaded.restoredIdentity;
    this.engine = engine;
    this.#name = options.name;
    this.#witnesses = witnesses;
    this.#format = witnesses.raisedTo || (engine === 'level' ? 1 : 2);
  }

  /**
   * The on-disk format version, which decides which releases can open the directory: 1 with the engine `level`, 2 with
   * `segments`, and higher after `raiseFormat`.
   */
  get format(): number {
    return this.#format;
  }

  /**
   * Opens or creates the log, and increments `bootCount`. Rejects with WalError: `locked`, `damaged`,
   * `identity-required`, `identity-mismatch`, `identity-conflict`, `identity-lost`, `newer-format`, `full`, `io`,
   * `invalid-argument`; `closed` if `db` is closed. A damaged log is left unchanged.
   */
  static async open(deps: WalLevelDeps | WalDatabaseDeps, options: WalLevelOptions = {}): Promise<WalLevel> {
    const { applied, recover = false } = options;
    if (applied === undefined || hasDatabase(deps) || deps.store !== undefined) return WalLevel.#open(deps, options);
    try {
      return await WalLevel.#open(deps, { ...options, recover: false });
    } catch (error) {
      if (!(error instanceof WalError) || error.code !== 'damaged') throw error;
      const { directory, disk = systemDisk } = deps;
      const isRebuilt = await rebuildLog(disk, { directory, applied, recover }).catch((cause: unknown) => {
        throw toWalError(cause, `rebuild ${directory}`);
      });
      if (!isRebuilt && !recover) throw error;
      return WalLevel.#open(deps, options);
    }
  }

  static async #open(deps: WalLevelDeps | WalDatabaseDeps, options: WalLevelOptions): Promise<WalLevel> {
    const log = resolveLogOptions(options);
    checkArguments(deps, options);
    const name = deps.directory ?? 'the log in a database';
    const { scheduler = systemScheduler, onSync } = deps;
    const systemBootId = await readSystemBootId(deps.disk);
    const { records, witnesses } = await openHome({ ...deps, scheduler }, options).catch((error: unknown) => {
      throw toWalError(error, `open ${name}`);
    });
    let highWater: HighWaterDevice | null = null;
    try {
      // The identity is written after the high-water record, so it shows that there was one.
      const create = witnesses.identity === null && records.store.getSync(STATE_KEY) === undefined;
      highWater = await witnesses.openHighWater({ lagMs: log.highWaterLagMs, create });
      const loadOptions: LoadOptions = {
        log,
        name,
        identityFile: witnesses.identity,
        expected: options.identity ?? null,
        newDirectoryId: randomBytes(16).toString('hex'),
        systemBootId,
        applied: options.applied,
        storeFault: records.describeFault,
        ...(records.damage === null ? {} : { damage: records.damage }),
      };
      const loaded = await load({ store: records.store, highWater }, loadOptions);
      await witnesses.writeIdentity(loaded.identity);
      const { engine, store } = await records.settle(loaded.state.anchor.index + 1);
      const parts = { store, highWater, scheduler, onSync };
      return new WalLevel(parts, { log, name, systemBootId }, loaded, { engine, witnesses });
    } catch (error) {
      // Their errors are dropped, since the caller needs the reason of the refusal.
      for (const part of [highWater, records.store]) {
        if (part !== null)
          await promisify(part.close)
            .call(part)
            .catch(() => {});
      }
      throw toWalError(error, `open ${name}`);
    }
  }

  /**
   * Raises the format of the directory to a number from 3 to 6: from now on, earlier releases refuse to open it, and leave it
   * unchanged. Call it once the log or its state machine contains data that they cannot read. Rejects with WalError
   * `invalid-argument`, `closed`, `full`, `io`.
   */
  async raiseFormat(to = FIRST_RAISED_FORMAT): Promise<void> {
    if (!Number.isInteger(to) || to < FIRST_RAISED_FORMAT || to > NEWEST_FORMAT) {
      throw new WalError(
        'invalid-argument',
        `a format is raised to a number from ${FIRST_RAISED_FORMAT} to ${NEWEST_FORMAT}, not to ${to}`,
      );
    }
    while (this.#raising !== null) await this.#raising.catch(() => {});
    if (this.#format >= to) return;
    if (this.#closing) throw new WalError('closed', `${this.#name} is closed`);
    this.#raising = this.#raise(to);
    return this.#raising;
  }

  async #raise(to: number): Promise<void> {
    const from = this.#format < FIRST_RAISED_FORMAT ? 0 : this.#format;
    try {
      await this.#witnesses.raiseFormat(this.identity, { from, to });
      this.#format = to;
    } catch (error) {
      throw toWalError(error, `raise the format of ${this.#name}`);
    } finally {
      this.#raising = null;
    }
  }

  /** Waits for a running `raiseFormat`, writes everything that is queued, and closes the log. A `db` stays open. */
  override close(done: Done): void {
    this.#closing = true;
    const close = (): void => super.close(done);
    if (this.#raising === null) close();
    else this.#raising.then(close, close);
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return promisify(this.close).call(this);
  }
}

async function load(deps: LoadDeps, options: LoadOptions): Promise<LoadedLog> {
  return (await promisify(loadLog)(deps, options)) as LoadedLog;
}
