/**
 * What the store must contain according to the state in memory, for a host that verifies and repairs it. A version is
 * known by its checksum, so a copy from any source can be verified. All other records are in memory whole.
 */
import type { StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { VersionWalk } from '../key-index/version-walk.js';
import { verifyRecord } from '../records/record-damage.js';
import { kindOfKey, readUint32, readUint53, revisionKey } from '../records/record-key.js';
import { RecordTally } from '../records/record-tally.js';
import { RecordKind, type RecordsSum } from '../records/records-sum.js';
import { checksumOf, keyBytesOf, mainOf, subOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import { STEP_KEYS } from '../state/long-change.js';
import type { Flush } from './flush.js';

export interface StoredVersion {
  readonly storeKey: Uint8Array;
  /** The client's key, as latin-1. */
  readonly key: string;
  readonly main: number;
  readonly sub: number;
  /** The size of its record. */
  readonly bytes: number;
}

export class StoredRecords {
  constructor(
    private readonly state: KvState,
    private readonly flush: Flush,
    private readonly prefix: number,
  ) {}

  /** Like `Mvcc.recordsSum`, without the versions. */
  get smallSum(): RecordsSum {
    return this.flush.smallSum;
  }

  newTally(): RecordTally {
    return new RecordTally();
  }

  isVersionKey(key: Uint8Array): boolean {
    return key[0] === this.prefix && kindOfKey(key) === RecordKind.revision;
  }

  /**
   * The versions that are flushed at the first step, in the order of the clients' keys from `fromKey` on, at most
   * `maxKeys` keys a step. A step may be empty. The state may change between the steps.
   */
  *versions(maxKeys: number, fromKey = ''): Generator<readonly StoredVersion[], void> {
    const walk = new VersionWalk(fromKey);
    const end = this.state.log.first;
    for (let isDone = false; !isDone;) {
      const versions: StoredVersion[] = [];
      isDone = walk.step(this.state.index, maxKeys, (entry, from, to) => {
        const { key } = entry;
        for (let position = from; position < to; position++) {
          const main = entry.mainAt(position);
          const sub = entry.subAt(position);
          if (main >= end || !this.isFlushed(main, sub)) continue;
          const storeKey = revisionKey(this.prefix, main, sub);
          versions.push({ storeKey, key, main, sub, bytes: entry.sizeAt(position) });
        }
      });
      yield versions;
    }
  }

  /** False once compaction has removed the version. */
  needs({ key, main, sub }: StoredVersion): boolean {
    return this.checksumOf(key, main, sub) !== null;
  }

  /** Whether this is the intact record of a flushed version, with the checksum that the index has for it. */
  expects({ key, value }: StoreRecord): boolean {
    if (!this.isVersionKey(key) || verifyRecord(key, value) !== null) return false;
    const [main, sub] = [mainOf(value), subOf(value)];
    return this.isFlushed(main, sub) && this.checksumOf(keyOf(keyBytesOf(value)), main, sub) === checksumOf(value);
  }

  /** A copy of a version that `needs` says is needed, if the cache has it. */
  cached({ key, main, sub }: StoredVersion): Uint8Array | undefined {
    const entry = this.state.index.get(key);
    const view = entry && this.state.reader.inMemory(entry, entry.countBeforeVersion(main, sub));
    return view ? Buffer.from(view) : undefined;
  }

  /** A copy of the version with this store key, if it is applied and not flushed yet. */
  unflushed(key: Uint8Array): Uint8Array | undefined {
    if (!this.isVersionKey(key)) return undefined;
    const { log } = this.state;
    const [main, sub] = [readUint53(key, 2), readUint32(key, 10)];
    const view = log.view(main, sub) ?? log.copied.get(main, sub);
    return view !== undefined && verifyRecord(key, view) === null ? Buffer.from(view) : undefined;
  }

  /** Makes later flushes write every record that is not a version. Flush after each step, to keep the batches small. */
  *touchSmallRecords(): Generator<undefined, void> {
    const { leases, tables } = this.state;
    // Leases that are granted meanwhile come last, and are written anyway.
    let left = leases.size;
    for (const lease of leases.all()) {
      leases.markChanged(lease);
      if (--left === 0) break;
      if (left % STEP_KEYS === 0) yield;
    }
    for (const table of tables.values()) table.touchAll();
    this.flush.touchMeta();
  }

  private isFlushed(main: number, sub: number): boolean {
    const { log } = this.state;
    return main < log.first && log.copied.get(main, sub) === undefined;
  }

  private checksumOf(key: string, main: number, sub: number): number | null {
    const entry = this.state.index.get(key);
    if (entry === undefined) return null;
    const position = entry.countBeforeVersion(main, sub);
    const isThere = position < entry.count && entry.mainAt(position) === main && entry.subAt(position) === sub;
    return isThere ? entry.checksumAt(position) : null;
  }
}
