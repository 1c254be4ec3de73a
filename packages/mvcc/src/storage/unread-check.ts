/**
 * Checks the versions that an opening with a saved index has not read: each record, and the sum over them. It sees the
 * store as it was at the opening, whatever is flushed or compacted meanwhile.
 */
import type { StoreCursor } from '@understudy/store';
import type { Damage } from '../contracts/mvcc-error.js';
import { damageOfSum, damageOfVersion } from '../records/record-damage.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { checksumOf, mainOf, subOf } from '../records/version-record.js';

/** `more` is false at the end, and after damage. */
export interface CheckOutcome {
  readonly damage: Damage | null;
  readonly more: boolean;
}

export class UnreadCheck {
  private readonly sum = new RunningSum();
  /** Null when the check has passed. */
  private waiting: (() => void)[] | null = [];

  constructor(
    private readonly cursor: StoreCursor,
    private readonly expected: RecordsSum,
    /** They are the versions up to this revision. */
    readonly revision: number,
  ) {}

  /** All records are sound. */
  get isPassed(): boolean {
    return this.waiting === null;
  }

  /** Somebody waits for the end of the check: pause no more. */
  get isAwaited(): boolean {
    return this.waiting !== null && this.waiting.length > 0;
  }

  /** Calls `passed` when all records are found to be sound, and never if they are not. */
  whenPassed(passed: () => void): void {
    if (this.waiting === null) passed();
    else this.waiting.push(passed);
  }

  /** How many there are. */
  get records(): number {
    return this.expected.records;
  }

  /** Checks the next records, at most `maxRecords`. The error is a StoreError. */
  next(maxRecords: number, done: (error: Error | null, outcome: CheckOutcome | null) => void): void {
    this.cursor.next(maxRecords, (error, records) => {
      if (error !== null) {
        done(error, null);
        return;
      }
      for (const { key, value } of records) {
        const damage = damageOfVersion(key, value);
        if (damage !== null) {
          done(null, { damage, more: false });
          return;
        }
        this.sum.add(RecordKind.revision, mainOf(value), subOf(value), checksumOf(value));
      }
      if (records.length > 0) {
        done(null, { damage: null, more: true });
        return;
      }
      const damage = damageOfSum(this.sum.value(), this.expected);
      if (damage === null) this.pass();
      done(null, { damage, more: false });
    });
  }

  /** Until then, the store keeps what it would delete. */
  close(): void {
    this.cursor.close();
  }

  private pass(): void {
    const waiting = this.waiting ?? [];
    this.waiting = null;
    for (const passed of waiting) passed();
  }
}
