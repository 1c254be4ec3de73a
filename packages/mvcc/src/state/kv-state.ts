/**
 * The keys at all their revisions. Changes are made one by one and become a revision with `endRevision`; until then,
 * only reads at `visibleRevision` see them. Callers must have checked the request: nothing is refused here.
 */

import { AuthState } from '../auth/auth-state.js';
import { keyOf } from '../contracts/key-bytes.js';
import type { MvccOptions } from '../contracts/options.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { KeyTree } from '../key-index/key-tree.js';
import { type Lease, LeaseTable } from '../key-index/lease-table.js';
import type { NamedKind } from '../records/records-sum.js';
import type { Meta } from '../records/state-record.js';
import { encodePut, encodeTombstone, putSize, tombstoneSize } from '../records/version-record.js';
import { AlarmTable } from '../tables/alarm-table.js';
import type { NamedTable } from '../tables/named-table.js';
import { ChangeCounts } from './change-counts.js';
import { Pins } from './pins.js';
import type { CacheSize } from './record-cache.js';
import { type ReaderDeps, RecordReader } from './record-reader.js';
import type { Clock } from './time-slice.js';
import { UnflushedLog } from './unflushed-log.js';

/** The revision of an empty state, as in etcd. */
export const FIRST_REVISION = 1;

export class KvState {
  readonly index = new KeyTree();
  /** The revision of the last request that changed keys. */
  revision = FIRST_REVISION;
  /** Reads below it are refused; -1 before the first compaction. compacted <= revision */
  compacted = -1;
  /** Changes made so far for revision + 1. */
  private changes = 0;
  /** The number of versions and tombstones, flushed or not, and their size. */
  records = 0;
  bytes = 0;
  /** Keys and values of all puts since the opening. */
  putBytes = 0;
  /** Each put of a live key after this revision has kept the key's lease, and has raised its version by one. */
  leasesKeptAfter = 0;
  /** A long change is between two of its steps. Readers see the revision before it. */
  paused = false;
  readonly changeCounts = new ChangeCounts();
  readonly pins = new Pins();
  readonly leases = new LeaseTable(this.index.table);
  readonly auth = new AuthState();
  readonly alarms = new AlarmTable();
  /** The tables of named rows, by the kind of their records. */
  readonly tables: ReadonlyMap<NamedKind, NamedTable<object>> = new Map([...this.auth.tables, this.alarms.table]);
  readonly log = new UnflushedLog(FIRST_REVISION);
  readonly reader: RecordReader;
  readonly now: Clock;
  readonly omitDamagedValues: boolean;

  constructor(deps: ReaderDeps, options: CacheSize & Pick<MvccOptions, 'now' | 'omitDamagedValues'>) {
    this.omitDamagedValues = options.omitDamagedValues ?? false;
    this.now = options.now;
    this.reader = new RecordReader(deps, this.log, this.index.table, options);
  }

  /** The newest revision that reads see. Within a transaction, this is the one that it makes. */
  get visibleRevision(): number {
    return this.changes === 0 || this.paused ? this.revision : this.revision + 1;
  }

  /** Whether the live keys of the index are those that exist at `revision`, so that its counts can be used. */
  isIndexedAt(revision: number): boolean {
    return !this.paused && revision === this.visibleRevision;
  }

  put(keyBytes: Uint8Array, value: Uint8Array, lease: Lease | null): void {
    const key = keyOf(keyBytes);
    const main = this.revision + 1;
    const sub = this.changes++;
    const found = this.index.getToWrite(key);
    const lived = found?.live === true;
    const createRevision = lived ? found.createRevision : main;
    const version = lived ? found.version + 1 : 1;
    if (lived && found.lease !== lease) this.leasesKeptAfter = main;
    const leaseId = lease === null ? 0n : lease.id;
    const { log } = this;
    const size = putSize(keyBytes, value);
    this.putBytes += keyBytes.length + value.length;
    log.reserve(size);
    const checksum = encodePut(log.slab, log.at, main, sub, createRevision, version, leaseId, keyBytes, value);
    const entry = this.addVersion(key, found, main, sub * 2, createRevision, version, checksum, size);
    log.append(main, entry.id, size);
    this.leases.attach(entry, lease);
  }

  /** The key must be live. */
  delete(entry: KeyEntry): void {
    const main = this.revision + 1;
    const sub = this.changes++;
    const { log } = this;
    const size = tombstoneSize(entry);
    log.reserve(size);
    entry.advance(main, sub * 2 + 1, 0, 0, encodeTombstone(log.slab, log.at, main, sub, entry), size);
    this.index.addLive(entry, -1, main);
    this.changeCounts.add(main);
    this.records++;
    this.bytes += size;
    log.append(main, entry.id, size);
    this.leases.attach(entry, null);
  }

  /** Ends a request. If it changed keys, they get a new revision. Returns the current revision. */
  endRevision(): number {
    if (this.changes > 0) {
      this.revision++;
      this.changes = 0;
    }
    return this.revision;
  }

  /** Called while opening, after all versions are restored. */
  restoreRevisions(meta: Meta): void {
    this.revision = meta.revision;
    this.compacted = meta.compacted;
    this.log.startAfter(meta.revision);
  }

  /** Adds a stored version while opening, or a copied one. Called in the order of revisions. */
  restore(
    key: string,
    main: number,
    mark: number,
    createRevision: number,
    version: number,
    lease: bigint,
    checksum: number,
    size: number,
  ): void {
    const entry = this.addVersion(key, this.index.getToWrite(key), main, mark, createRevision, version, checksum, size);
    this.leasesKeptAfter = main;
    this.leases.attach(entry, lease === 0n ? null : (this.leases.get(lease) ?? null));
  }

  private addVersion(
    key: string,
    found: KeyEntry | undefined,
    main: number,
    mark: number,
    createRevision: number,
    version: number,
    checksum: number,
    size: number,
  ): KeyEntry {
    const entry = found ?? this.index.table.add(key);
    if (found === undefined) {
      entry.set(main, mark, createRevision, version, checksum, size);
      this.index.insert(key, entry);
    } else {
      const lived = entry.live;
      entry.advance(main, mark, createRevision, version, checksum, size);
      if (lived !== entry.live) this.index.addLive(entry, lived ? -1 : 1, main);
    }
    this.changeCounts.add(main);
    this.records++;
    this.bytes += size;
    return entry;
  }
}
