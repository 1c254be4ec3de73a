/**
 * Rebuilds the index from the records, a limited number at a time. Checks the checksum and the key of each
 * record, and at the end the sum over all. If a check fails, the state is damaged and is not opened.
 */
import type { StoreCursor, StoreRecord } from '@understudy/store';
import type { Damage } from '../contracts/mvcc-error.js';
import { damageAt, damageOfSum, verifyRecord } from '../records/record-damage.js';
import { isNamedKind, kindOfKey, readUint32 } from '../records/record-key.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { decodeLease, decodeMeta, type Meta, stateChecksumOf } from '../records/state-record.js';
import {
  checksumOf,
  createRevisionOf,
  isTombstone,
  keyOfRecord,
  leaseOf,
  mainOf,
  subOf,
  versionOf,
} from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

export interface Opened {
  /** The sum over the versions. */
  readonly sum: RunningSum;
  /** The sum over all other records. */
  readonly smallSum: RunningSum;
  /** Null if the store was empty. */
  readonly meta: Meta | null;
  readonly metaChecksum: number | null;
}

type ScanOutcome = { readonly ok: true; readonly opened: Opened } | { readonly ok: false; readonly damage: Damage };

export class OpenScan {
  private readonly smallSum = new RunningSum();
  private meta: Meta | null = null;
  private metaChecksum: number | null = null;

  constructor(
    /** All records of the state, in key order. Closed at the end. */
    private readonly cursor: StoreCursor,
    private readonly state: KvState,
    private readonly expectedSum: RecordsSum | null,
    private readonly maxRecords: number,
    private readonly done: (error: Error | null, outcome: ScanOutcome | null) => void,
    private readonly sum = new RunningSum(),
  ) {}

  /** Calls `done` once, from a callback of the store. */
  run(): void {
    // A loop instead of a recursion, since a store may call back synchronously.
    let depth = 0;
    let again = false;
    const readOn = (): void => {
      again = true;
      if (depth > 0) return;
      depth++;
      while (again) {
        again = false;
        this.cursor.next(this.maxRecords, (error, records) => {
          if (this.take(error, records)) readOn();
        });
      }
      depth--;
    };
    readOn();
  }

  /** True if there may be more records to read. */
  private take(error: Error | null, records: readonly StoreRecord[]): boolean {
    if (error !== null) {
      this.finish(error, null);
      return false;
    }
    for (const { key, value } of records) {
      const damage = this.checkRecord(key, value);
      if (damage === null) continue;
      this.finish(null, { ok: false, damage });
      return false;
    }
    if (records.length > 0) return true;
    const damage = this.checkSum();
    if (damage !== null) {
      this.finish(null, { ok: false, damage });
      return false;
    }
    const { sum, smallSum, meta, metaChecksum } = this;
    this.finish(null, { ok: true, opened: { sum, smallSum, meta, metaChecksum } });
    return false;
  }

  private finish(error: Error | null, outcome: ScanOutcome | null): void {
    this.cursor.close();
    this.done(error, outcome);
  }

  private checkRecord(key: Uint8Array, value: Uint8Array): Damage | null {
    const damage = verifyRecord(key, value);
    if (damage !== null) return damage;
    const kind = kindOfKey(key);
    if (kind === RecordKind.revision) return this.takeVersion(key, value);
    if (isNamedKind(kind)) this.state.tables.get(kind)?.restore(value, this.smallSum);
    else if (kind === RecordKind.meta) this.takeMeta(value);
    else this.takeLease(key, value);
    return null;
  }

  private takeMeta(value: Uint8Array): void {
    this.meta = decodeMeta(value);
    this.metaChecksum = stateChecksumOf(value);
    this.smallSum.add(RecordKind.meta, 0, 0, this.metaChecksum);
    // An unfinished copy is not compacted yet, but history without gaps has no more revisions than records.
    const { compacted, revision } = this.meta;
    this.state.changeCounts.forgetBefore(Math.max(compacted, revision - (this.expectedSum?.records ?? 0)));
  }

  private takeLease(key: Uint8Array, value: Uint8Array): void {
    const checksum = stateChecksumOf(value);
    this.smallSum.add(RecordKind.lease, readUint32(key, 2), readUint32(key, 6), checksum);
    this.state.leases.restore(decodeLease(value), checksum);
  }

  private takeVersion(key: Uint8Array, value: Uint8Array): Damage | null {
    const main = mainOf(value);
    const sub = subOf(value);
    if (this.meta === null || main > this.meta.revision) {
      return damageAt('misplaced-record', key, `the state ends at revision ${this.meta?.revision ?? 'none'}`);
    }
    const checksum = checksumOf(value);
    this.sum.add(RecordKind.revision, main, sub, checksum);
    this.state.restore(
      keyOfRecord(value),
      main,
      sub * 2 + (isTombstone(value) ? 1 : 0),
      createRevisionOf(value),
      versionOf(value),
      leaseOf(value),
      checksum,
      value.length,
    );
    return null;
  }

  private checkSum(): Damage | null {
    return damageOfSum(this.sum.plus(this.smallSum), this.expectedSum ?? { high: 0, low: 0, records: 0 });
  }
}
