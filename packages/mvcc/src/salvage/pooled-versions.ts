/** The versions that several copies of a state have, without their values, outside the heap. Rows ascend by revision. */
import type { StoreRecord } from '@understudy/store';
import { ByteList } from '../collections/byte-list.js';
import { END_OF_KEYS, keyOf } from '../contracts/key-bytes.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import { KeyTree } from '../key-index/key-tree.js';
import { createRevisionOf, isTombstone, keyBytesOf, mainOf, subOf } from '../records/version-record.js';
import { sumOfRecord } from './record-sum.js';

export enum Field {
  main,
  sub,
  /** The low half of its contribution to the sum. */
  hash,
  /** One bit for each copy that has it. */
  holders,
  /** The lowest revision whose compaction drops it, by the rule of `KeyEntry.countDroppedBy`; Infinity if none does. */
  droppedAt,
  /** 1 for a put that no update or tombstone of the same generation follows; else 0. */
  isOpenEnded,
  /** The row of the next version of its key; 0 if there is none. */
  next,
}
const FIELD_BYTES = 8;
const ROW_BYTES = (Field.next + 1) * FIELD_BYTES;

export class PooledVersions {
  private readonly rows = new ByteList();
  /** An entry has its key's first row as `createRevision`, and the last one as `version`. */
  private readonly keys = new KeyTree();

  get length(): number {
    return this.rows.length / ROW_BYTES;
  }

  add(record: StoreRecord, holders: number): void {
    const { value } = record;
    const main = mainOf(value);
    const row = this.rows.extend(ROW_BYTES) / ROW_BYTES;
    this.set(row, Field.main, main);
    this.set(row, Field.sub, subOf(value));
    this.set(row, Field.hash, sumOfRecord(record).low);
    this.set(row, Field.holders, holders);
    this.set(row, Field.droppedAt, isTombstone(value) ? main + 1 : Number.POSITIVE_INFINITY);
    this.set(row, Field.isOpenEnded, isTombstone(value) ? 0 : 1);
    const key = keyOf(keyBytesOf(value));
    const known = this.keys.get(key);
    if (known !== undefined) this.supersede(known.version, row, createRevisionOf(value));
    const entry = known ?? this.keys.table.add(key);
    entry.set(main, 0, known?.createRevision ?? row, row, 0, 0);
    if (known === undefined) this.keys.insert(key, entry);
  }

  get(row: number, field: Field): number {
    return this.rows.view.getFloat64(row * ROW_BYTES + field * FIELD_BYTES, true);
  }

  /** All rows in the order in which compaction visits them: by key, then oldest first. */
  *byKey(): Generator<number> {
    const cursor = new KeyCursor(this.keys, '', END_OF_KEYS);
    for (let entry = cursor.next(); entry !== null; entry = cursor.next()) {
      yield entry.createRevision;
      for (let row = this.get(entry.createRevision, Field.next); row !== 0; row = this.get(row, Field.next)) yield row;
    }
  }

  private supersede(row: number, next: number, nextCreateRevision: number): void {
    const main = this.get(row, Field.main);
    const endedAt = this.get(next, Field.main);
    if (nextCreateRevision <= main) this.set(row, Field.isOpenEnded, 0);
    this.set(row, Field.next, next);
    this.set(row, Field.droppedAt, Math.min(this.get(row, Field.droppedAt), Math.max(endedAt, main + 1)));
  }

  private set(row: number, field: Field, value: number): void {
    this.rows.view.setFloat64(row * ROW_BYTES + field * FIELD_BYTES, value, true);
  }
}
