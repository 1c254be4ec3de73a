/**
 * The memory of some thousand keys of the index: a row of numbers for each, and their names. Both are bytes outside the
 * heap. So a key takes half the memory of an object with a string, the garbage collector does not visit it, and a saved
 * page is loaded by one copy. Rows are in no order, and never move.
 */
import type { Lease } from './lease-table.js';
import type { PageHistories } from './page-histories.js';

/** The id of a key is the number of its page, followed by so many bits for its row. */
export const ROW_BITS = 12;
export const MAX_ROWS = 1 << ROW_BITS;
/** A page with so many bytes of names takes no more keys, since it copies them all when it grows. */
export const MAX_NAME_BYTES = 512 * 1024;

/** The offsets of the fields in a row, little-endian. The first three are doubles, the others have 32 bits. */
export enum Row {
  main = 0,
  createRevision = 8,
  version = 16,
  mark = 24,
  checksum = 28,
  size = 32,
  cachedAt = 36,
  nameAt = 40,
  nameLength = 44,
}
export const ROW_BYTES = 48;

const FIRST_ROWS = 64;
const NO_NAMES: Buffer = Buffer.alloc(0);
const NO_ROWS: DataView = new DataView(new ArrayBuffer(0));

export class KeyPage {
  rows = NO_ROWS;
  /** Rows in use, and free ones between them. length <= MAX_ROWS */
  length = 0;
  /** Null while no key of this page has older versions. */
  histories: PageHistories | null = null;
  /** By row; null until a key of this page has a lease. */
  leases: (Lease | null)[] | null = null;
  /** Two ids for each row, of the keys before and after it on its lease. Null with `leases`. */
  links: Int32Array | null = null;
  private free: number[] = [];
  private names = NO_NAMES;
  /** nameBytes <= namesEnd <= names.length. The difference of the first two are the names of removed keys. */
  private nameBytes = 0;
  private namesEnd = 0;

  constructor(readonly firstId: number) {}

  get hasRoom(): boolean {
    return this.length - this.free.length < MAX_ROWS && this.nameBytes < MAX_NAME_BYTES;
  }

  /** Fills an empty page with copies of rows and of the names that they refer to. */
  load(rows: Uint8Array, names: Uint8Array): void {
    this.rows = new DataView(new Uint8Array(rows).buffer);
    this.length = rows.length / ROW_BYTES;
    this.names = Buffer.from(new Uint8Array(names).buffer);
    this.nameBytes = names.length;
    this.namesEnd = names.length;
  }

  /** Returns a row that has this name. Its other fields are to be set. */
  add(key: string): number {
    if (this.namesEnd + key.length > this.names.length) {
      this.moveNames(Math.min(2 * this.nameBytes, 1.25 * MAX_NAME_BYTES) + key.length);
    }
    const row = this.free.pop() ?? this.newRow();
    this.rows.setUint32(row * ROW_BYTES + Row.nameAt, this.namesEnd, true);
    this.rows.setUint32(row * ROW_BYTES + Row.nameLength, key.length, true);
    const { names, namesEnd } = this;
    for (let i = 0; i < key.length; i++) names[namesEnd + i] = key.charCodeAt(i);
    this.namesEnd += key.length;
    this.nameBytes += key.length;
    return row;
  }

  /** The key must have no lease. The page gives its memory back with its last key. */
  remove(row: number): void {
    this.nameBytes -= this.nameLength(row);
    this.rows.setUint32(row * ROW_BYTES + Row.nameLength, 0, true);
    this.dropOlder(row, this.histories?.count(row) ?? 0);
    this.free.push(row);
    if (this.free.length < this.length) return;
    this.load(NO_NAMES, NO_NAMES);
    this.free = [];
    this.leases = null;
    this.links = null;
  }

  /** Removes so many of a key's older versions, the oldest first. */
  dropOlder(row: number, dropped: number): void {
    this.histories?.dropOldest(row, dropped);
    if (this.histories?.isEmpty === true) this.histories = null;
  }

  isLive(row: number): boolean {
    return (this.rows.getUint8(row * ROW_BYTES + Row.mark) & 1) === 0;
  }

  name(row: number): string {
    const at = this.nameAt(row);
    return this.names.toString('latin1', at, at + this.nameLength(row));
  }

  nameLength(row: number): number {
    return this.rows.getUint32(row * ROW_BYTES + Row.nameLength, true);
  }

  /** Returns the position after the copy. By a loop: names are short, and a view for `set` would cost more. */
  copyName(row: number, target: Uint8Array, to: number): number {
    const at = this.nameAt(row);
    const length = this.nameLength(row);
    for (let i = 0; i < length; i++) target[to + i] = this.names[at + i] as number;
    return to + length;
  }

  /**
   * Compares a name with `key`, of which the first `equal` bytes are known to match. 0 if they are the same. Else the
   * number of equal bytes plus one, negative if the name is lower.
   */
  compare(row: number, key: string, equal: number): number {
    const at = this.nameAt(row);
    const length = this.nameLength(row);
    const shorter = Math.min(length, key.length);
    const { names } = this;
    for (let i = equal; i < shorter; i++) {
      const difference = (names[at + i] as number) - key.charCodeAt(i);
      if (difference !== 0) return difference < 0 ? ~i : i + 1;
    }
    if (length === key.length) return 0;
    return length < key.length ? ~shorter : shorter + 1;
  }

  /** Negative if the name in `row` is below that in `otherRow` of `other`, positive if it is above. */
  compareRows(row: number, other: KeyPage, otherRow: number): number {
    const at = this.nameAt(row);
    const otherAt = other.nameAt(otherRow);
    const shorter = Math.min(this.nameLength(row), other.nameLength(otherRow));
    for (let i = 0; i < shorter; i++) {
      const difference = (this.names[at + i] as number) - (other.names[otherAt + i] as number);
      if (difference !== 0) return difference;
    }
    return this.nameLength(row) - other.nameLength(otherRow);
  }

  private nameAt(row: number): number {
    return this.rows.getUint32(row * ROW_BYTES + Row.nameAt, true);
  }

  private newRow(): number {
    if (this.length * ROW_BYTES === this.rows.byteLength) {
      const larger = new Uint8Array(Math.min(MAX_ROWS, Math.max(FIRST_ROWS, 4 * this.length)) * ROW_BYTES);
      larger.set(new Uint8Array(this.rows.buffer));
      this.rows = new DataView(larger.buffer);
    }
    return this.length++;
  }

  /** Into new memory, without the names of removed keys. */
  private moveNames(bytes: number): void {
    const names = Buffer.allocUnsafeSlow(bytes);
    if (this.nameBytes === this.namesEnd) {
      this.names.copy(names, 0, 0, this.namesEnd);
      this.names = names;
      return;
    }
    let end = 0;
    for (let row = 0; row < this.length; row++) {
      const at = end;
      end = this.copyName(row, names, at);
      this.rows.setUint32(row * ROW_BYTES + Row.nameAt, at, true);
    }
    this.names = names;
    this.namesEnd = end;
  }
}
