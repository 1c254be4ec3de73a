/**
 * A small replicated table of named rows, for users, roles and alarms. Each row is stored as JSON in a record of its
 * own, which is part of the sum over all records.
 */
import { crc32c, type StoreWrite } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { namedKey } from '../records/record-key.js';
import type { NamedKind, RunningSum } from '../records/records-sum.js';
import { decodeRow, encodeRow, stateChecksumOf } from '../records/state-record.js';

interface Row<T> {
  readonly value: T;
  readonly heapBytes: number;
  /** Checksum of the stored record; null if none is stored. */
  stored: number | null;
}

interface Estimate<T> {
  /** The heap that a row takes. */
  heapBytesOf(value: T): number;
}

export class NamedTable<T extends object> {
  private readonly rows = new Map<string, Row<T>>();
  /** Rows that the next flush writes or deletes, with the checksums of their stored records. */
  private readonly changed = new Map<string, number | null>();

  /** The estimate for all rows. */
  heapBytes = 0;

  constructor(
    private readonly kind: NamedKind,
    private readonly estimate: Estimate<T> = { heapBytesOf: () => 0 },
  ) {}

  get size(): number {
    return this.rows.size;
  }

  get(name: string): T | undefined {
    return this.rows.get(name)?.value;
  }

  /** In the order of the names' bytes. */
  list(): T[] {
    return this.names().map((name) => (this.rows.get(name) as Row<T>).value);
  }

  names(): string[] {
    // As latin-1, the bytes of a name compare natively.
    const encoded = Array.from(this.rows.keys(), (name) => ({ name, bytes: keyOf(Buffer.from(name)) }));
    return encoded.sort((a, b) => (a.bytes < b.bytes ? -1 : 1)).map(({ name }) => name);
  }

  /** In any order. Rows may be replaced meanwhile. */
  *values(): Generator<T> {
    for (const { value } of this.rows.values()) yield value;
  }

  set(name: string, value: T): void {
    this.place(name, value, this.markChanged(name));
  }

  delete(name: string): void {
    const row = this.rows.get(name);
    if (row === undefined) return;
    this.markChanged(name);
    this.heapBytes -= row.heapBytes;
    this.rows.delete(name);
  }

  /** Adds a stored row while opening. The record must be verified. */
  restore(record: Uint8Array, sum: RunningSum): void {
    const { name, value } = decodeRow(record);
    const stored = stateChecksumOf(record);
    this.place(name, value as T, stored);
    sum.add(this.kind, hashOf(name), 0, stored);
  }

  /** The next flush writes every row. */
  touchAll(): void {
    for (const name of this.rows.keys()) this.markChanged(name);
  }

  /** Adds the changed rows to a flush and to the sum. */
  collect(prefix: number, writes: StoreWrite[], sum: RunningSum): void {
    for (const [name, stored] of this.changed) {
      if (stored !== null) sum.subtract(this.kind, hashOf(name), 0, stored);
      const row = this.rows.get(name);
      if (row !== undefined) {
        const value = encodeRow(name, row.value);
        row.stored = stateChecksumOf(value);
        sum.add(this.kind, hashOf(name), 0, row.stored);
        writes.push({ type: 'put', key: namedKey(prefix, this.kind, name), value });
      } else if (stored !== null) {
        writes.push({ type: 'del', key: namedKey(prefix, this.kind, name) });
      }
    }
    this.changed.clear();
  }

  private place(name: string, value: T, stored: number | null): void {
    const heapBytes = this.estimate.heapBytesOf(value);
    this.heapBytes += heapBytes - (this.rows.get(name)?.heapBytes ?? 0);
    this.rows.set(name, { value, heapBytes, stored });
  }

  private markChanged(name: string): number | null {
    const stored = this.rows.get(name)?.stored ?? null;
    // If a row with this name was deleted since the last flush, the stored record is that one's.
    if (!this.changed.has(name)) this.changed.set(name, stored);
    return stored;
  }
}

function hashOf(name: string): number {
  return crc32c(Buffer.from(name));
}
