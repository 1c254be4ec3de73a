/**
 * The store on LevelDB, through `level`. It does not check records: damage that LevelDB does not detect (a flipped bit
 * in a table, a batch lost from the middle of its log) stays undetected here too, except by a `TableCursor`. It never
 * calls `repair()`, which would make such a loss look like a healthy store.
 */
import { Level } from 'level';
import { LevelCursor } from './level-cursor.js';
import { toStoreError } from './level-errors.js';
import { TableCursor } from './level-files/table-cursor.js';
import { parseTableList, type TableRuns } from './level-files/table-list.js';
import { findLevelFault, findManifestFault } from './level-files/verify.js';
import { type LevelStoreOptions, type ResolvedLevelStoreOptions, resolveLevelStoreOptions } from './level-options.js';
import { type FrozenView, LevelSnapshot } from './level-snapshot.js';
import { countNativeGarbage } from './native-garbage.js';
import { noteOwnLock, refuseOwnLock } from './own-locks.js';
import { endOfPiece } from './range-piece.js';
import { demandRoom, isLogEmpty, pieceBytes } from './rewrite-room.js';
import type { Done, Store, StoreBatch, StoreCursor, StoreRange, StoreSnapshot, StoreWrite } from './store.js';
import { StoreError } from './store-error.js';
import { afterDriveFlush } from './sync.js';

type Iterator = ReturnType<RawLevel['iterator']>;
type Snapshot = ReturnType<RawLevel['snapshot']>;

const FIRST = Uint8Array.of(0);
/** No key starts with this many bytes of 255. */
const BEHIND_ALL = new Uint8Array(64).fill(0xff);
/** What a table needs for a record besides its key and value. */
const RECORD_BYTES = 16;
/** A shorter list gains little from a chained batch, and may have large values, whose memory that would keep. */
const MIN_CHAINED_WRITES = 128;

/**
 * The public `batch` copies every write into a new object with all options spread into it, which costs six times as
 * much as the native call (0.45 ms against 0.07 ms for 64 writes). Keys and values are bytes already, so the copy is
 * useless here, and this class calls the implementation's own method directly.
 */
class RawLevel extends Level<Uint8Array, Uint8Array> {
  /** LevelDB frees a chained batch only when V8 collects it, so this one serves all long lists. */
  #reused: NativeBatch | undefined;

  /** No other call of it may be running. */
  writeBatch(writes: readonly StoreWrite[], options: { readonly sync: boolean }): Promise<void> {
    if (writes.length >= MIN_CHAINED_WRITES) return this.#writeChained(writes, options);
    const hook = this as unknown as { _batch(writes: readonly StoreWrite[], options: object): Promise<void> };
    return hook._batch(writes, options);
  }

  /** For a list, the native code looks up each field of each write by its name, which costs more than a call for each write. */
  #writeChained(writes: readonly StoreWrite[], options: object): Promise<void> {
    this.#reused ??= this.batch() as unknown as NativeBatch;
    const batch = this.#reused;
    batch._clear();
    for (const write of writes) {
      if (write.type === 'put') batch._put(write.key, write.value);
      else batch._del(write.key);
    }
    return batch._write(options);
  }

  /**
   * Merges the tables of a range with those below them; writes in memory become a table first. Only LevelDB on disk has
   * this.
   */
  async mergeTables(from: Uint8Array, to: Uint8Array): Promise<void> {
    const native = this as unknown as { compactRange(start: Uint8Array, end: Uint8Array): Promise<void> };
    await native.compactRange(from, to);
  }

  /** An iterator keeps the tables of its creation on disk until it is closed. */
  pinTables(): { readonly runs: TableRuns; readonly pin: Iterator } {
    const native = this as unknown as { getProperty(name: string): string };
    for (;;) {
      const list = native.getProperty('leveldb.sstables');
      const pin = this.iterator();
      // A compaction in another thread may have replaced tables between the two calls.
      if (native.getProperty('leveldb.sstables') === list) return { runs: parseTableList(list), pin };
      pin.close().catch(() => {});
    }
  }

  /** The bytes of the tables in a range, with the data that was deleted since they were written. */
  tableBytes(from: Uint8Array, to: Uint8Array): Promise<number> {
    const native = this as unknown as { approximateSize(start: Uint8Array, end: Uint8Array): Promise<number> };
    return native.approximateSize(from, to);
  }

  /** The bytes of all records, without compression. It stops counting beyond `limit`. */
  async recordBytes(limit: number): Promise<number> {
    let bytes = 0;
    for await (const [key, value] of this.iterator({ fillCache: false } as object)) {
      bytes += key.length + value.length + RECORD_BYTES;
      if (bytes > limit) break;
    }
    return bytes;
  }

  /** Deletes keys that do not exist: for each given key, the first unused one from there on. No other batch may run. */
  deleteNothing(...keys: readonly Uint8Array[]): Promise<void> {
    const writes = keys.map((key) => {
      let absent = key;
      while (this.getSync(absent) !== undefined) absent = Uint8Array.of(...absent, 0);
      return { type: 'del' as const, key: absent };
    });
    return this.writeBatch(writes, { sync: false });
  }

  /** Copies the writes now, to write them later. More expensive than `writeBatch`. */
  copyBatch(writes: readonly StoreWrite[]): CopiedBatch {
    const copy = this.batch();
    addTo(copy, writes);
    return copy;
  }
}

type ChainedBatch = ReturnType<RawLevel['batch']>;

/** The methods that an implementation of `abstract-level` supplies for a chained batch. */
interface NativeBatch {
  _put(key: Uint8Array, value: Uint8Array): void;
  _del(key: Uint8Array): void;
  _clear(): void;
  _write(options: object): Promise<void>;
}

interface CopiedBatch {
  write(options: { readonly sync: boolean }): Promise<void>;
}

function addTo(batch: ChainedBatch, writes: readonly StoreWrite[]): void {
  for (const write of writes) {
    if (write.type === 'put') batch.put(write.key, write.value);
    else batch.del(write.key);
  }
}

/**
 * Opens the LevelDB in `directory`, and makes it if there is none, unless `createIfMissing` is false. Rejects with
 * StoreError: `locked` if it is open elsewhere, `corrupted`, `full`, `io`, `invalid-argument`.
 */
export async function openLevelStore(directory: string, options: LevelStoreOptions = {}): Promise<LevelStore> {
  const resolved = resolveLevelStoreOptions(options);
  refuseOwnLock(directory, `open ${directory}`);
  try {
    const fault = resolved.verifyTables ? await findLevelFault(directory) : null;
    if (fault !== null) throw new StoreError('corrupted', `open ${directory}: ${fault}`);
    // Created only now, since it begins to open by itself.
    const level = new RawLevel(directory, { keyEncoding: 'view', valueEncoding: 'view' });
    await level.open({
      createIfMissing: resolved.createIfMissing,
      writeBufferSize: resolved.writeBufferBytes,
      cacheSize: resolved.cacheBytes,
      maxOpenFiles: resolved.maxOpenFiles,
      compression: resolved.compression,
    });
    level.once('closed', noteOwnLock(directory));
    return new LevelStore(level, directory, resolved);
  } catch (error) {
    const refused = toStoreError(error, `open ${directory}`);
    const fault = refused.code === 'corrupted' ? await findManifestFault(directory).catch(() => null) : null;
    if (fault === null) throw refused;
    throw new StoreError('corrupted', `${refused.message} (${fault})`, { cause: error });
  }
}

/** A store on LevelDB; made by `openLevelStore`. */
export class LevelStore implements Store {
  readonly #level: RawLevel;
  readonly #directory: string;
  readonly #options: ResolvedLevelStoreOptions;
  // Set before LevelDB begins to close: the native batch must not be called afterwards.
  #closed = false;
  // The number of running and waiting batches, and a promise that settles after the last of them and never rejects.
  #batches = 0;
  #lastBatch: Promise<void> = Promise.resolve();
  // The open snapshots and cursors: a rewrite keeps what they can read.
  readonly #views = new Set<Snapshot | Iterator>();
  // The number of pieces that `reclaim` is rewriting.
  #rewrites = 0;

  constructor(level: RawLevel, directory: string, options: ResolvedLevelStoreOptions) {
    this.#level = level;
    this.#directory = directory;
    this.#options = options;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen('get');
    try {
      return this.#level.getSync(key);
    } catch (error) {
      throw toStoreError(error, `get from ${this.#directory}`);
    }
  }

  batch(writes: readonly StoreWrite[], options: { readonly sync: boolean }, done: Done): void {
    const doing = `batch of ${writes.length} writes to ${this.#directory}`;
    if (this.#closed) {
      settle(Promise.reject(this.#closedError('batch')), doing, done);
      return;
    }
    const work = this.#batches === 0 ? this.#level.writeBatch(writes, options) : this.#writeNext(writes, options);
    settle(this.#follow(afterDriveFlush(work, options, this.#directory)), doing, done);
  }

  /** One batch at a time: two would compete for LevelDB's lock in different threads, and the later one could win. */
  #writeNext(writes: readonly StoreWrite[], options: { readonly sync: boolean }): Promise<void> {
    const copy = this.#level.copyBatch(writes);
    return this.#lastBatch.then(() => copy.write(options));
  }

  /** `work` is now the last batch. */
  #follow(work: Promise<void>): Promise<void> {
    const over = (): void => {
      this.#batches -= 1;
    };
    this.#batches += 1;
    this.#lastBatch = work.then(over, over);
    return work;
  }

  startBatch(): StoreBatch {
    this.#assertOpen('batch');
    const batch = this.#level.batch();
    let bytes = 0;
    return {
      add: (writes) => {
        this.#assertOpen('batch');
        addTo(batch, writes);
        for (const write of writes) bytes += write.key.length + (write.type === 'put' ? write.value.length : 0);
      },
      write: (options, done) => {
        const doing = `batch of ${batch.length} writes to ${this.#directory}`;
        const work = this.#closed
          ? Promise.reject(this.#closedError('batch'))
          : this.#follow(this.#lastBatch.then(() => afterDriveFlush(batch.write(options), options, this.#directory)));
        settle(
          work.finally(() => countNativeGarbage(batch, bytes)),
          doing,
          done,
        );
      },
    };
  }

  cursor(range: StoreRange): StoreCursor {
    return this.#openCursor(range, undefined);
  }

  /** Takes its place among the batches: it has all earlier ones, and later ones wait until it is frozen. */
  snapshot(): StoreSnapshot {
    this.#assertOpen('snapshot');
    const frozen = this.#lastBatch.then(() => this.#freeze());
    this.#follow(frozen.then(() => undefined));
    return new LevelSnapshot(frozen, this.#directory);
  }

  /** No batch may be running. */
  async #freeze(): Promise<FrozenView> {
    const tables = (await this.#moveLogToTable()) ? this.#level.pinTables() : null;
    const snapshot = this.#level.snapshot();
    const views = tables === null ? [snapshot] : [snapshot, tables.pin];
    for (const view of views) this.#views.add(view);
    return {
      assertOpen: () => this.#assertOpen('read'),
      cursor: (range) =>
        tables === null || range.reverse === true
          ? this.#openCursor(range, snapshot)
          : new TableCursor(this.#directory, tables.runs, range, this.#options.readAheadBytes),
      close: () => {
        for (const view of views) this.#release(view);
      },
    };
  }

  /** True if the tables have all records now. It does not try if that may fill the disk, or wait for a long rewrite. */
  async #moveLogToTable(): Promise<boolean> {
    if (this.#rewrites > 0) return false;
    try {
      // The new table may start a compaction.
      await demandRoom(this.#directory, { rangeBytes: 0, keptBytes: async () => Number.POSITIVE_INFINITY });
      await this.#level.mergeTables(BEHIND_ALL, BEHIND_ALL);
      // LevelDB reports no failure of a merge.
      return await isLogEmpty(this.#directory);
    } catch {
      // LevelDB's iterator needs no free space, and reports the faults that concern it.
      return false;
    }
  }

  /** Waits for earlier batches, so that an earlier snapshot keeps the records. */
  clear(range: StoreRange, done: Done): void {
    const work = this.#closed
      ? Promise.reject(this.#closedError('clear'))
      : this.#lastBatch.then(() => this.#level.clear(bounds(range)));
    settle(work, `clear in ${this.#directory}`, done);
  }

  reclaim(range: StoreRange, done: Done): void {
    const doing = `reclaim space in ${this.#directory}`;
    settle(this.#closed ? Promise.reject(this.#closedError('reclaim')) : this.#rewrite(range), doing, done);
  }

  /** Works in pieces, so that the free space that it needs does not grow with the range. */
  async #rewrite({ gte = FIRST, lt = BEHIND_ALL }: StoreRange): Promise<void> {
    // An earlier snapshot needs an empty log to read from the tables, and a merge replaces the log.
    await this.#lastBatch;
    for (let from = gte; from !== lt;) {
      await demandRoom(this.#directory, { rangeBytes: 0, keptBytes: async () => 0 });
      // This turns the log into a table. It also deletes the tables that only closed cursors needed, so measure after it.
      await this.#level.mergeTables(FIRST, FIRST);
      const maxBytes = await pieceBytes(this.#directory);
      const to = await endOfPiece(from, lt, maxBytes, (end) => this.#level.tableBytes(from, end));
      await this.#rewritePiece(from, to);
      from = to;
    }
  }

  /**
   * LevelDB merges the tables of a range down to the lowest level in use, and leaves the tables there as they are, with
   * the data that was deleted later. So a change without effect is written above all of them first.
   */
  async #rewritePiece(gte: Uint8Array, lt: Uint8Array): Promise<void> {
    const level = this.#level;
    await demandRoom(this.#directory, {
      rangeBytes: await level.tableBytes(gte, lt),
      keptBytes: async (limit) => (this.#views.size > 0 ? Number.POSITIVE_INFINITY : level.recordBytes(limit)),
    });
    await this.#follow(this.#lastBatch.then(() => level.deleteNothing(gte, lt)));
    this.#rewrites += 1;
    await level.mergeTables(gte, lt).finally(() => {
      this.#rewrites -= 1;
    });
  }

  close(done: Done): void {
    this.#closed = true;
    const closed = this.#lastBatch.then(() => this.#level.close());
    settle(closed, `close ${this.#directory}`, done);
  }

  #openCursor(range: StoreRange, snapshot: Snapshot | undefined): StoreCursor {
    this.#assertOpen('cursor');
    const options = { ...bounds(range), highWaterMarkBytes: this.#options.readAheadBytes, fillCache: false };
    try {
      const iterator = this.#level.iterator(snapshot === undefined ? options : { ...options, snapshot });
      this.#views.add(iterator);
      return new LevelCursor(iterator, this.#directory, () => this.#release(iterator));
    } catch (error) {
      throw toStoreError(error, `cursor in ${this.#directory}`);
    }
  }

  /** Closing a cursor or snapshot releases memory. Nobody waits for the result; closing the store reports a failure. */
  #release(view: Snapshot | Iterator): void {
    this.#views.delete(view);
    view.close().catch(() => {});
  }

  #assertOpen(what: string): void {
    if (this.#closed) throw this.#closedError(what);
  }

  #closedError(what: string): StoreError {
    return new StoreError('closed', `${what} on the closed store ${this.#directory}`);
  }
}

function bounds(range: StoreRange): { gte?: Uint8Array; lt?: Uint8Array; reverse: boolean } {
  const result: { gte?: Uint8Array; lt?: Uint8Array; reverse: boolean } = { reverse: range.reverse ?? false };
  if (range.gte !== undefined) result.gte = range.gte;
  if (range.lt !== undefined) result.lt = range.lt;
  return result;
}

/** An error thrown by `done` itself becomes an unhandled rejection, and does not call `done` again. */
function settle(promise: Promise<void>, doing: string, done: Done): void {
  promise.then(
    () => done(null),
    (error: unknown) => done(toStoreError(error, doing)),
  );
}
