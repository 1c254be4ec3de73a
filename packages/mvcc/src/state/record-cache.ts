/**
 * A cache of the newest flushed records, in one block of memory used as a ring buffer: its size is exact, and it makes
 * no garbage. Each index entry stores the offset of its record. Reads return views, which later additions overwrite.
 * The ring grows if reads have filled most of it, so a state that is only written keeps the smallest one.
 */
import { NumberQueue } from '../collections/number-queue.js';
import type { ResolvedOptions } from '../contracts/options.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import type { KeyTable } from '../key-index/key-table.js';

/** Records above 1/16 of the block are not cached: they would evict too many others. */
const LARGEST_SHARE = 16;
/** Longer records are cached only once they are read. Copying every written one costs more than the reads that it saves. */
const MAX_WRITTEN_BYTES = 16 * 1024;
const GROWTH = 1.25;
/** An offset has 32 bits in the index. */
const MAX_BYTES = 2 ** 32 - 1;

export type CacheSize = Pick<ResolvedOptions, 'cacheBytes' | 'maxCacheBytes'>;

export class RecordCache {
  private block: Uint8Array | null = null;
  /** Where the next record goes. */
  private head = 0;
  /** The cached records, oldest first: the ids of their keys and, in parallel, their offsets. */
  private readonly keyIds = new NumberQueue();
  private readonly offsets = new NumberQueue();
  /** The size of the ring. bytes <= maxBytes */
  private bytes: number;
  private readonly maxBytes: number;
  /** Bytes that were added for reads, less those that were added for writes, since the ring last was full. */
  private readExcess = 0;

  constructor(
    private readonly keys: KeyTable,
    { cacheBytes, maxCacheBytes = cacheBytes }: CacheSize,
  ) {
    this.bytes = Math.min(cacheBytes, MAX_BYTES);
    this.maxBytes = Math.min(maxCacheBytes, MAX_BYTES);
  }

  /** Null if it is not cached. */
  view(entry: KeyEntry): Uint8Array | null {
    const at = entry.cachedAt;
    return at < 0 || this.block === null ? null : new Uint8Array(this.block.buffer, at, entry.size);
  }

  /** `record` must be the newest version of a live key. */
  add(entry: KeyEntry, record: Uint8Array, cause: 'read' | 'write'): void {
    if (record.length * LARGEST_SHARE > this.bytes) return;
    if (cause === 'write' && record.length > MAX_WRITTEN_BYTES) return;
    this.readExcess += cause === 'read' ? record.length : -record.length;
    if (this.head + record.length > this.bytes) this.growOrWrap(record.length);
    this.block ??= new Uint8Array(this.bytes);
    const end = this.head + record.length;
    this.evict(this.head, end);
    this.block.set(record, this.head);
    entry.cachedAt = this.head;
    this.keyIds.push(entry.id);
    this.offsets.push(this.head);
    this.head = end;
  }

  private growOrWrap(needed: number): void {
    const grown = Math.min(Math.ceil(this.bytes * GROWTH), this.maxBytes);
    if (this.readExcess > 0 && this.head + needed <= grown) {
      this.bytes = grown;
      if (this.block !== null && this.block.length < grown) {
        // Allocated once, since a copy of a large ring would stop the process. The system gives it pages as they are used.
        const whole = new Uint8Array(this.maxBytes);
        whole.set(this.block);
        this.block = whole;
      }
    } else {
      this.evict(this.head, this.bytes);
      this.head = 0;
    }
    this.readExcess = 0;
  }

  /** Removes the records in [from, to), which are the oldest. */
  private evict(from: number, to: number): void {
    const { keyIds, offsets } = this;
    while (offsets.length > 0 && offsets.first >= from && offsets.first < to) {
      const offset = offsets.take();
      const id = keyIds.take();
      if (!this.keys.isLive(id)) continue;
      const entry = this.keys.entry(id);
      if (entry.cachedAt === offset) entry.cachedAt = -1;
    }
  }
}
