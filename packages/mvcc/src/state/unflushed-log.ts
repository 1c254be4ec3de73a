/**
 * The records that are not flushed yet, in the order of their revisions. Revisions have no gaps, so that a record's
 * position can be computed. There are two segments: new records go to one, while the host writes the other, which
 * `endFlush` then drops. Records are returned as views; their memory is reused after the flush.
 */
import { BlockList } from '../collections/block-list.js';
import { SlabPool } from '../collections/slab-pool.js';
import { MvccError } from '../contracts/mvcc-error.js';
import { keyIn } from '../records/version-record.js';
import { CopiedRecords } from './copied-records.js';

/** In `slabOf`: the record was compacted before it was written. */
const DROPPED = -1;

export class Segment {
  /** starts[i]: the position of the first record of revision first + i. */
  readonly starts: number[] = [];
  /** These four lists are indexed by position. The ids are those of `KeyTable`. */
  readonly keyIds = new BlockList();
  readonly slabOf = new BlockList();
  readonly offsets = new BlockList();
  readonly sizes = new BlockList();
  readonly slabs: Buffer[] = [];
  /** The total size of the records. */
  bytes = 0;

  constructor(readonly first: number) {}

  /** The number of records. */
  get length(): number {
    return this.keyIds.length;
  }

  /** The revision after the last one in this segment. */
  get end(): number {
    return this.first + this.starts.length;
  }

  startOf(main: number): number {
    const start = this.starts[main - this.first];
    return start === undefined ? this.length : start;
  }

  /** Null like `view`. */
  key(position: number): string | null {
    const slab = this.slabs[this.slabOf.at(position) ?? DROPPED];
    return slab === undefined ? null : keyIn(slab, this.offsets.at(position) as number);
  }

  /** Null if there is no such record, or it was compacted before it was written. */
  view(position: number): Uint8Array | null {
    const slab = this.slabs[this.slabOf.at(position) ?? DROPPED];
    if (slab === undefined) return null;
    return new Uint8Array(slab.buffer, this.offsets.at(position) as number, this.sizes.at(position) as number);
  }
}

export class UnflushedLog {
  private growing: Segment;
  private flushing: Segment | null = null;
  /** Unflushed too, but of revisions before the growing segment. */
  readonly copied = new CopiedRecords();
  private readonly pool = new SlabPool();
  /** After `reserve`, the next record must be written to `slab` at offset `at`. */
  slab: Buffer = Buffer.alloc(0);
  at = 0;

  /** `revision` is the revision of the store. */
  constructor(revision: number) {
    this.growing = new Segment(revision + 1);
  }

  /** Called while opening, with the revision found in the store, and by a copy. The growing segment must be empty. */
  startAfter(revision: number): void {
    this.growing = new Segment(revision + 1);
  }

  /** The first revision that is not in the store. */
  get first(): number {
    return this.flushing === null ? this.growing.first : this.flushing.first;
  }

  get bytes(): number {
    return this.growing.bytes + (this.flushing === null ? 0 : this.flushing.bytes) + this.copied.bytes;
  }

  get records(): number {
    return this.growing.length + (this.flushing === null ? 0 : this.flushing.length) + this.copied.size;
  }

  /** Whether a segment has records, which requests have made. */
  get hasOwnRecords(): boolean {
    return this.records > this.copied.size;
  }

  /** Makes room for a record. Write it to `slab` from `at` on, then call `append`. */
  reserve(size: number): void {
    if (this.at + size <= this.slab.length) return;
    this.slab = this.pool.take(size);
    this.at = 0;
    this.growing.slabs.push(this.slab);
  }

  append(main: number, keyId: number, size: number): void {
    const segment = this.growing;
    if (main === segment.end) segment.starts.push(segment.length);
    segment.keyIds.push(keyId);
    segment.slabOf.push(segment.slabs.length - 1);
    segment.offsets.push(this.at);
    segment.sizes.push(size);
    segment.bytes += size;
    this.at += size;
  }

  /** The segment that contains `main`, which must be an unflushed revision. */
  segmentOf(main: number): Segment {
    return main < this.growing.first && this.flushing !== null ? this.flushing : this.growing;
  }

  /** Null if the record is flushed or was dropped by compaction. */
  view(main: number, sub: number): Uint8Array | null {
    if (main < this.first) return null;
    const segment = this.segmentOf(main);
    return segment.view(segment.startOf(main) + sub);
  }

  /** Drops a compacted record. False if the store already has it or is about to: it must then be deleted there. */
  drop(main: number, sub: number): boolean {
    const segment = this.growing;
    if (main < segment.first) return this.copied.drop(main, sub);
    const position = segment.startOf(main) + sub;
    segment.bytes -= segment.sizes.at(position) as number;
    segment.slabOf.replace(position, DROPPED);
    return true;
  }

  /** Returns the segment to write. */
  beginFlush(): Segment {
    if (this.flushing !== null) throw new MvccError('misuse', 'collectFlush before the last batch was flushed');
    this.flushing = this.growing;
    this.growing = new Segment(this.flushing.end);
    this.slab = Buffer.alloc(0);
    this.at = 0;
    return this.flushing;
  }

  /** The segment that is being written. */
  get written(): Segment {
    if (this.flushing === null) throw new MvccError('misuse', 'flushed without a batch from collectFlush');
    return this.flushing;
  }

  /** The segment is durable, and its records must not be read from memory any more. */
  endFlush(): void {
    const { written } = this;
    this.flushing = null;
    this.copied.endFlush();
    this.pool.release(written.slabs);
  }
}
