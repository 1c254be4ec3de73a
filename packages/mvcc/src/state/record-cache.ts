/**
 * A cache of the newest flushed records, in one block of memory used as a ring buffer: its size is exact, and it makes
 * no garbage. Each index entry stores the offset of its record. Reads return views, which later additions overwrite.
 */
import type { KeyEntry } from '../key-index/key-entry.js';
import type { KeyTable } from '../key-index/key-table.js';

/** Records above 1/16 of the block are not cached: they would evict too many others. */
const LARGEST_SHARE = 16;
/** Evicted slots at the front of the lists before they are removed. */
const SLACK_SLOTS = 4_096;
/** An offset has 32 bits in the index. */
const MAX_BYTES = 2 ** 32 - 1;

export class RecordCache {
  private block: Uint8Array | null = null;
  /** Where the next record goes. */
  private head = 0;
  /** The cached records, oldest first, from `oldest` on: the ids of their keys and, in parallel, their offsets. */
  private keyIds: number[] = [];
  private offsets: number[] = [];
  private oldest = 0;
  private readonly bytes: number;

  constructor(
    private readonly keys: KeyTable,
    bytes: number,
  ) {
    this.bytes = Math.min(bytes, MAX_BYTES);
  }

  /** Null if it is not cached. */
  view(entry: KeyEntry): Uint8Array | null {
    const at = entry.cachedAt;
    return at < 0 || this.block === null ? null : new Uint8Array(this.block.buffer, at, entry.size);
  }

  /** `record` must be the newest version of a live key. */
  add(entry: KeyEntry, record: Uint8Array): void {
    if (record.length * LARGEST_SHARE > this.bytes) return;
    this.block ??= new Uint8Array(this.bytes);
    if (this.head + record.length > this.bytes) {
      this.evict(this.head, this.bytes);
      this.head = 0;
    }
    const end = this.head + record.length;
    this.evict(this.head, end);
    this.block.set(record, this.head);
    entry.cachedAt = this.head;
    this.keyIds.push(entry.id);
    this.offsets.push(this.head);
    this.head = end;
  }

  /** Removes the records in [from, to), which are the oldest. */
  private evict(from: number, to: number): void {
    while (this.oldest < this.keyIds.length) {
      const offset = this.offsets[this.oldest] as number;
      if (offset < from || offset >= to) break;
      const id = this.keyIds[this.oldest++] as number;
      if (!this.keys.isLive(id)) continue;
      const entry = this.keys.entry(id);
      if (entry.cachedAt === offset) entry.cachedAt = -1;
    }
    if (this.oldest > SLACK_SLOTS && this.oldest > this.keyIds.length / 2) {
      this.keyIds = this.keyIds.slice(this.oldest);
      this.offsets = this.offsets.slice(this.oldest);
      this.oldest = 0;
    }
  }
}
