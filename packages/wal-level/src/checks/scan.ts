/**
 * Reads a whole log from a store and checks it, without writing. Used to open a log, and to inspect one. Uses callbacks
 * only, so that a simulator can run it.
 */
import type { Entry, SnapshotMeta } from '@understudy/raft-core';
import type { InstallIntent } from '@understudy/raft-node';
import type { StoreCursor, StoreRecord } from '@understudy/store';
import type { LogStore } from '../contracts/log-store.js';
import { toWalError } from '../contracts/wal-error.js';
import type { Damage, DamagePlace } from '../records/damage.js';
import type { HighWaterRead } from '../records/high-water.js';
import { ENTRIES_END, entryKey, INSTALL_KEY, indexOfKey, SNAPSHOT_KEY, STATE_KEY } from '../records/keys.js';
import { decodeState, type LogPoint } from '../records/log-state.js';
import { describeFault, type EntryRead, type RecordRead, readEntry } from '../records/record.js';
import { decodeInstall, decodeSnapshot } from '../records/snapshot-record.js';
import { type LogEvidence, LogInspector, type Verdict } from './inspect.js';

const SCAN_STEP_RECORDS = 512;

/** Records before the beginning of the log, left by a compaction or a snapshot. */
export interface Leftovers {
  readonly from: number;
  readonly through: number;
}

export interface LogScan {
  readonly verdict: Verdict;
  readonly evidence: LogEvidence;
  /** Entries up to here passed every check. */
  readonly intact: LogPoint;
  readonly snapshot: SnapshotMeta | null;
  readonly pendingInstall: InstallIntent | null;
  readonly leftovers: Leftovers | null;
}

export interface ScanDeps {
  readonly store: Pick<LogStore, 'getSync' | 'cursor'>;
  readonly highWater: HighWaterRead;
  readonly systemBootId: string;
  /** Called with every entry that passes, in order; only the end of the scan shows whether the log may keep it. */
  readonly onEntry: (entry: Entry) => void;
  /** Awaited between two reads. Must not reject. */
  readonly ready?: (() => Promise<void>) | undefined;
}

type ScanDone = (error: unknown, scan: LogScan | null) => void;

export function scanLog(deps: ScanDeps, done: ScanDone): void {
  new LogScanner(deps, done).start();
}

class LogScanner {
  readonly #deps: ScanDeps;
  readonly #done: ScanDone;
  // Set before `done` is called.
  #finished = false;

  constructor(deps: ScanDeps, done: ScanDone) {
    this.#deps = deps;
    this.#done = done;
  }

  start(): void {
    this.#guarded(() => {
      const { store, highWater, systemBootId } = this.#deps;
      const evidence = { state: readRecord(store, STATE_KEY, decodeState), highWater, systemBootId };
      const inspector = new LogInspector(evidence);
      const cursor = store.cursor({ gte: entryKey(inspector.firstIndex), lt: ENTRIES_END });
      this.#scan(inspector, cursor, evidence);
    });
  }

  #scan(inspector: LogInspector, cursor: StoreCursor, evidence: LogEvidence): void {
    cursor.next(SCAN_STEP_RECORDS, (error, records) => {
      this.#guarded(() => {
        if (error !== null) throw error;
        for (const { key, value } of records) {
          const entry = inspector.accept(key, value);
          if (entry !== null) this.#deps.onEntry(entry);
        }
        if (records.length > 0) {
          const next = (): void => this.#scan(inspector, cursor, evidence);
          if (this.#deps.ready === undefined) next();
          else void this.#deps.ready().then(() => this.#guarded(next));
          return;
        }
        cursor.close();
        this.#judge(inspector, evidence);
      });
    });
  }

  #judge(inspector: LogInspector, evidence: LogEvidence): void {
    const { intact, firstIndex } = inspector;
    let verdict = inspector.finish();
    let snapshot: SnapshotMeta | null = null;
    let pendingInstall: InstallIntent | null = null;
    if (verdict.kind === 'clean' || verdict.kind === 'torn-tail-dropped') {
      const { state } = verdict;
      const named = this.#named('snapshot', SNAPSHOT_KEY, state.snapshotIndex, decodeSnapshot);
      const install = this.#named('install', INSTALL_KEY, state.installIndex, decodeInstall);
      const damage = named.damage ?? install.damage;
      if (damage !== null) verdict = { kind: 'damaged', damage, intact };
      snapshot = named.value;
      pendingInstall = install.value;
    }
    this.#findLeftovers(firstIndex, (leftovers) => {
      this.#finished = true;
      this.#done(null, { verdict, evidence, intact, snapshot, pendingInstall, leftovers });
    });
  }

  /** Reads a record that the state refers to by its index; 0 for none. */
  #named<T extends { readonly index: number }>(
    where: DamagePlace,
    key: Uint8Array,
    index: number,
    decode: (bytes: Uint8Array) => RecordRead<T>,
  ): { value: T | null; damage: Damage | null } {
    const found = readRecord(this.#deps.store, key, decode);
    const damaged = (what: Damage['what'], detail: string): { value: null; damage: Damage } => ({
      value: null,
      damage: { what, where, index, detail },
    });
    if (found === null) {
      return index === 0 ? { value: null, damage: null } : damaged('missing', 'the state record refers to it');
    }
    if (!found.ok) return damaged('unreadable', `the record ${describeFault(found.reason)}`);
    if (found.value.index === index) return { value: found.value, damage: null };
    return damaged('contradiction', `the record is of index ${found.value.index}`);
  }

  #findLeftovers(firstIndex: number, then: (leftovers: Leftovers | null) => void): void {
    const below = { gte: entryKey(0), lt: entryKey(firstIndex) };
    this.#first(below, false, (lowest) => {
      if (lowest === null) {
        then(null);
        return;
      }
      this.#first(below, true, (highest) => then({ from: lowest, through: highest ?? lowest }));
    });
  }

  #first(range: { gte: Uint8Array; lt: Uint8Array }, reverse: boolean, then: (index: number | null) => void): void {
    const cursor = this.#deps.store.cursor({ ...range, reverse });
    cursor.next(1, (error, records: readonly StoreRecord[]) => {
      cursor.close();
      this.#guarded(() => {
        if (error !== null) throw error;
        const record = records[0];
        then(record === undefined ? null : indexOfKey(record.key));
      });
    });
  }

  /** An error thrown by a step is the result of the scan; one thrown by `done` is not. */
  #guarded(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (this.#finished) throw error;
      this.#finished = true;
      this.#done(error, null);
    }
  }
}

export function readRecord<T>(
  store: Pick<LogStore, 'getSync'>,
  key: Uint8Array,
  decode: (bytes: Uint8Array) => RecordRead<T>,
): RecordRead<T> | null {
  const bytes = store.getSync(key);
  return bytes === undefined ? null : decode(bytes);
}

/** Reads an entry; null if its record is missing or damaged. */
export function readIntactEntry(store: LogStore, index: number): EntryRead | null {
  try {
    const read = readRecord(store, entryKey(index), (bytes) => readEntry(index, bytes));
    return read?.ok ? read.value : null;
  } catch (error) {
    if (toWalError(error, `read entry ${index}`).code === 'damaged') return null;
    throw error;
  }
}
