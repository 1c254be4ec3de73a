/**
 * Rebuilds the index from the records, a limited number at a time. Checks the checksum and the key of each
 * record, and at the end the sum over all. If a check fails, the state is damaged and is not opened.
 */
import type { StoreCursor, StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import type { Damage } from '../contracts/mvcc-error.js';
import { damageAt, damageOfSum, damageOfVersion, describeFault } from '../records/record-damage.js';
import { isNamedKind, kindOfKey, readUint32 } from '../records/record-key.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import {
  decodeLease,
  decodeMeta,
  type Meta,
  SMALL_RECORD_BYTES,
  stateChecksumOf,
  stateFaultOf,
} from '../records/state-record.js';
import {
  checksumOf,
  createRevisionOf,
  isTombstone,
  keyBytesOf,
  leaseOf,
  mainOf,
  subOf,
  versionOf,
} from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

export interface Opened {
  readonly sum: RunningSum;
  /** Null if the store was empty. */
  readonly meta: Meta | null;
  readonly metaChecksum: number | null;
}

type ScanOutcome = { readonly ok: true; readonly opened: Opened } | { readonly ok: false; readonly damage: Damage };

export class OpenScan {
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
    const { sum, meta, metaChecksum } = this;
    this.finish(null, { ok: true, opened: { sum, meta, metaChecksum } });
    return false;
  }

  private finish(error: Error | null, outcome: ScanOutcome | null): void {
    this.cursor.close();
    this.done(error, outcome);
  }

  private checkRecord(key: Uint8Array, value: Uint8Array): Damage | null {
    const kind = kindOfKey(key);
    if (kind === RecordKind.revision) return this.checkVersion(key, value);
    if (kind === null) return damageAt('misplaced-record', key, 'no record of this state has such a key');
    const fault = stateFaultOf(value, isNamedKind(kind) ? undefined : SMALL_RECORD_BYTES);
    if (fault !== null) return damageAt(fault, key, describeFault(fault, value));
    if (isNamedKind(kind)) {
      const placed = this.state.tables.get(kind)?.restore(key, value, this.sum) === true;
      return placed ? null : damageAt('misplaced-record', key, 'it contains a row with another name');
    }
    return kind === RecordKind.meta ? this.takeMeta(value) : this.checkLease(key, value);
  }

  private takeMeta(value: Uint8Array): null {
    this.meta = decodeMeta(value);
    this.metaChecksum = stateChecksumOf(value);
    this.sum.add(RecordKind.meta, 0, 0, this.metaChecksum);
    return null;
  }

  private checkLease(key: Uint8Array, value: Uint8Array): Damage | null {
    const lease = decodeLease(value);
    const major = readUint32(key, 2);
    const minor = readUint32(key, 6);
    if ((BigInt(major) << 32n) + BigInt(minor) !== BigInt.asUintN(64, lease.id)) {
      return damageAt('misplaced-record', key, `it contains lease ${lease.id}`);
    }
    const checksum = stateChecksumOf(value);
    this.sum.add(RecordKind.lease, major, minor, checksum);
    this.state.leases.restore(lease, checksum);
    return null;
  }

  private checkVersion(key: Uint8Array, value: Uint8Array): Damage | null {
    const damage = damageOfVersion(key, value);
    if (damage !== null) return damage;
    const main = mainOf(value);
    const sub = subOf(value);
    if (this.meta === null || main > this.meta.revision) {
      return damageAt('misplaced-record', key, `the state ends at revision ${this.meta?.revision ?? 'none'}`);
    }
    const checksum = checksumOf(value);
    this.sum.add(RecordKind.revision, main, sub, checksum);
    this.state.restore(
      keyOf(keyBytesOf(value)),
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
    return damageOfSum(this.sum.value(), this.expectedSum ?? { high: 0, low: 0, records: 0 });
  }
}
