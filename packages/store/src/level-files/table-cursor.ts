/**
 * A forward cursor that merges LevelDB's tables itself. The iterator of `level` allocates two buffers for each record,
 * which costs several times as much, and it checks no block. The tables must stay on disk while the cursor reads.
 */
import { compareBytes } from '../compare-bytes.js';
import { toStoreError } from '../level-errors.js';
import type { StoreCursor, StoreRange, StoreRecord } from '../store.js';
import type { TableRuns } from './table-list.js';
import { TableRun } from './table-run.js';

export class TableCursor implements StoreCursor {
  readonly #unopened: TableRun[];
  /** The runs that have a current write: the lowest key first, and of equal keys the latest write. */
  readonly #runs: TableRun[] = [];
  /** The key of the last write that was taken. Any further write to it is older. */
  #lastKey: Uint8Array | null = null;
  /** After a failure, a run has lost its place, and further reads would skip records. */
  #failure: Error | null = null;

  /** The cursor holds about `stepBytes` of each run in memory. It reads and skips the records before the range. */
  constructor(
    private readonly directory: string,
    runs: TableRuns,
    private readonly range: StoreRange,
    private readonly stepBytes: number,
  ) {
    this.#unopened = runs.map((tables) => new TableRun(directory, tables, stepBytes));
  }

  next(maxRecords: number, done: (error: Error | null, records: readonly StoreRecord[]) => void): void {
    this.#next(maxRecords).then(
      (records) => done(null, records),
      (error: unknown) => {
        this.#failure = toStoreError(error, `read from ${this.directory}`);
        done(this.#failure, []);
      },
    );
  }

  /** The cursor holds nothing but memory. */
  close(): void {}

  async #next(maxRecords: number): Promise<readonly StoreRecord[]> {
    if (this.#failure !== null) throw this.#failure;
    for (const run of this.#unopened.splice(0)) {
      this.#runs.unshift(run);
      await this.#readFirst();
    }
    const records: StoreRecord[] = [];
    while (!this.#take(records, maxRecords)) {
      const hasNewPiece = await this.#readFirst();
      // The values keep their pieces in memory, however few of a piece's records are live.
      if (hasNewPiece && records.length > 0) break;
    }
    // The caller may change the keys that it gets.
    this.#lastKey &&= Buffer.from(this.#lastKey);
    return records;
  }

  /** Adds the records that are in memory, up to the limits. False if the first run has to read. */
  #take(records: StoreRecord[], maxRecords: number): boolean {
    const { gte, lt } = this.range;
    for (let bytes = 0; records.length < maxRecords && bytes < this.stepBytes;) {
      const run = this.#runs[0];
      if (run === undefined || (lt !== undefined && compareBytes(run.key, lt) >= 0)) break;
      const { key, entries } = run;
      const isLatest = this.#lastKey === null || compareBytes(key, this.#lastKey) !== 0;
      if (isLatest && !entries.isDeletion && (gte === undefined || compareBytes(key, gte) >= 0)) {
        const value = entries.value();
        records.push({ key, value });
        bytes += key.length + value.length;
      }
      this.#lastKey = key;
      if (!run.step()) return false;
      this.#sortFirst();
    }
    return true;
  }

  /** False if the first run has ended. */
  async #readFirst(): Promise<boolean> {
    const hasMore = await (this.#runs[0] as TableRun).read();
    if (hasMore) this.#sortFirst();
    else this.#runs.shift();
    return hasMore;
  }

  /** Moves the first run to its place. Runs seldom interleave, so this usually takes one comparison. */
  #sortFirst(): void {
    const runs = this.#runs;
    const run = runs[0] as TableRun;
    let at = 0;
    for (; at + 1 < runs.length && precedes(runs[at + 1] as TableRun, run); at++) runs[at] = runs[at + 1] as TableRun;
    runs[at] = run;
  }
}

function precedes(one: TableRun, other: TableRun): boolean {
  const order = compareBytes(one.key, other.key);
  return order === 0 ? one.entries.sequence > other.entries.sequence : order < 0;
}
