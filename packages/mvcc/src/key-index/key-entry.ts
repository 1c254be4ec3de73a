/**
 * The index entry of a key: its stored versions. The newest one is in the key's row of a page, the older ones are in
 * its histories. A tombstone ends a generation; the next version begins a new one. The object is only a view of
 * the row, valid until the key is removed from the index.
 *
 * Versions are addressed by position; the oldest has 0. New versions do not change positions; compaction does.
 */
import { type KeyPage, MAX_ROWS, ROW_BYTES, Row } from './key-page.js';
import type { Lease } from './lease-table.js';
import { Word } from './long-history.js';
import { PageHistories } from './page-histories.js';

export class KeyEntry {
  constructor(
    private readonly page: KeyPage,
    private readonly row: number,
  ) {}

  /** For `KeyTable`. */
  get id(): number {
    return this.page.firstId + this.row;
  }

  /** A new string each time. */
  get key(): string {
    return this.page.name(this.row);
  }

  get keyLength(): number {
    return this.page.nameLength(this.row);
  }

  /** Revision of the newest version. Versions ascend by (main, sub). Only a transaction makes several with one `main`. */
  get main(): number {
    return this.page.rows.getFloat64(this.row * ROW_BYTES + Row.main, true);
  }

  /** 2 * sub, or 2 * sub + 1 for a tombstone. */
  get mark(): number {
    return this.page.rows.getUint32(this.row * ROW_BYTES + Row.mark, true);
  }

  /** The create revision of the newest version; 0 for a tombstone. */
  get createRevision(): number {
    return this.page.rows.getFloat64(this.row * ROW_BYTES + Row.createRevision, true);
  }

  get version(): number {
    return this.page.rows.getFloat64(this.row * ROW_BYTES + Row.version, true);
  }

  /** CRC32C of the newest version's record, as an int32. */
  get checksum(): number {
    return this.page.rows.getInt32(this.row * ROW_BYTES + Row.checksum, true);
  }

  /** Bytes of the newest version's record. */
  get size(): number {
    return this.page.rows.getUint32(this.row * ROW_BYTES + Row.size, true);
  }

  /** Offset of the newest version's record in the cache; -1 if it is not cached, which is 0 in the row. */
  get cachedAt(): number {
    return this.page.rows.getUint32(this.row * ROW_BYTES + Row.cachedAt, true) - 1;
  }

  set cachedAt(offset: number) {
    this.page.rows.setUint32(this.row * ROW_BYTES + Row.cachedAt, offset + 1, true);
  }

  /** The lease that the key is attached to. Null for a tombstone. */
  get lease(): Lease | null {
    return this.page.leases?.[this.row] ?? null;
  }

  set lease(lease: Lease | null) {
    this.page.leases ??= new Array(MAX_ROWS).fill(null);
    this.page.links ??= new Int32Array(2 * MAX_ROWS);
    this.page.leases[this.row] = lease;
  }

  /** The ids of its neighbours among the keys of its lease. Only while it has one. */
  get previousOnLease(): number {
    return (this.page.links as Int32Array)[2 * this.row] as number;
  }

  set previousOnLease(id: number) {
    (this.page.links as Int32Array)[2 * this.row] = id;
  }

  get nextOnLease(): number {
    return (this.page.links as Int32Array)[2 * this.row + 1] as number;
  }

  set nextOnLease(id: number) {
    (this.page.links as Int32Array)[2 * this.row + 1] = id;
  }

  /** Whether the key exists now. */
  get live(): boolean {
    return this.page.isLive(this.row);
  }

  /** Position of the newest version. */
  get newest(): number {
    return this.count - 1;
  }

  get count(): number {
    const { histories } = this.page;
    return histories === null ? 1 : histories.count(this.row) + 1;
  }

  copyKey(target: Uint8Array, at: number): void {
    this.page.copyName(this.row, target, at);
  }

  /** Sets the first version of a new key. */
  set(main: number, mark: number, createRevision: number, version: number, checksum: number, size: number): void {
    const { rows } = this.page;
    const at = this.row * ROW_BYTES;
    rows.setFloat64(at + Row.main, main, true);
    rows.setFloat64(at + Row.createRevision, createRevision, true);
    rows.setFloat64(at + Row.version, version, true);
    rows.setUint32(at + Row.mark, mark, true);
    rows.setInt32(at + Row.checksum, checksum, true);
    rows.setUint32(at + Row.size, size, true);
    this.cachedAt = -1;
  }

  /** Adds a version as the newest. */
  advance(main: number, mark: number, createRevision: number, version: number, checksum: number, size: number): void {
    this.addOlder(this.main, this.mark, this.checksum, this.size);
    this.set(main, mark, createRevision, version, checksum, size);
  }

  /** Adds a version after the older ones, and before the newest. */
  addOlder(main: number, mark: number, checksum: number, size: number): void {
    this.page.histories ??= new PageHistories(MAX_ROWS);
    this.page.histories.push(this.row, main, mark, checksum, size);
  }

  isNewest(position: number): boolean {
    return position === this.count - 1;
  }

  mainAt(position: number): number {
    if (this.isNewest(position)) return this.main;
    return this.older(position, Word.mainHigh) * 2 ** 32 + this.older(position, Word.mainLow);
  }

  markAt(position: number): number {
    return this.isNewest(position) ? this.mark : this.older(position, Word.mark);
  }

  subAt(position: number): number {
    return this.markAt(position) >>> 1;
  }

  liveAt(position: number): boolean {
    return (this.markAt(position) & 1) === 0;
  }

  checksumAt(position: number): number {
    return this.isNewest(position) ? this.checksum : this.older(position, Word.checksum) | 0;
  }

  sizeAt(position: number): number {
    return this.isNewest(position) ? this.size : this.older(position, Word.size);
  }

  /** Position of the newest version at or before `revision`; -1 if there is none. It may be a tombstone. */
  positionAt(revision: number): number {
    if (this.main <= revision) return this.count - 1;
    return this.countBefore(revision + 1) - 1;
  }

  existsAt(revision: number): boolean {
    const position = this.positionAt(revision);
    return position >= 0 && this.liveAt(position);
  }

  /** How many versions are older than `revision`. */
  countBefore(revision: number): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.mainAt(middle) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** How many versions are older than version `main`.`sub`, which need not exist. */
  countBeforeVersion(main: number, sub: number): number {
    let position = this.countBefore(main);
    while (position < this.count && this.mainAt(position) === main && this.subAt(position) < sub) position++;
    return position;
  }

  /**
   * How many of the oldest versions a compaction at `revision` drops. It keeps all versions from `revision` on, for
   * watches, and the version that is live at `revision`, for reads.
   */
  countDroppedBy(revision: number): number {
    const before = this.countBefore(revision);
    if (before === 0) return 0;
    const replacedAtRevision = before < this.count && this.mainAt(before) === revision;
    return replacedAtRevision || !this.liveAt(before - 1) ? before : before - 1;
  }

  /** Removes the `dropped` oldest versions, never the newest. */
  dropOldest(dropped: number): void {
    this.page.dropOlder(this.row, dropped);
  }

  // The cast is sound: callers pass positions of this key.
  private older(position: number, word: Word): number {
    return (this.page.histories as PageHistories).word(this.row, position, word);
  }
}
