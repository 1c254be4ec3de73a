/**
 * Collects one batch of writes: new versions since the last flush, deletions by compaction, changed leases, users,
 * roles and alarms, and the meta record. Also updates the sum over all stored records.
 */
import type { StoreWrite } from '@understudy/store';
import type { Compaction, Deletions } from '../history/compaction.js';
import { metaKey, revisionKey } from '../records/record-key.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { encodeMeta, type Meta, stateChecksumOf } from '../records/state-record.js';
import { checksumOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import type { Segment } from '../state/unflushed-log.js';
import type { Opened } from './open-scan.js';

export interface FlushBatch {
  /**
   * To be written as one batch with the host's applied record, with `sync: true`. The bytes are valid until `flushed`,
   * which reuses their memory.
   */
  readonly writes: readonly StoreWrite[];
  /** The sum over all records including this batch. The host stores it in its applied record. */
  readonly sum: RecordsSum;
  /** The revision of the store after this batch. */
  readonly revision: number;
}

type Sums = Pick<Opened, 'sum' | 'smallSum'>;

/** The writes of one flush, in pieces. */
export class FlushWalk {
  private at = 0;
  /** The lowest revision that the next record can have. */
  private main: number;
  private deletesAt = 0;
  private isRestTaken = false;
  /** Where the versions are added: the state's sum, until `rewind`. */
  private running: RunningSum;

  constructor(
    private readonly segment: Segment,
    private readonly deletions: Deletions,
    /** Copied versions, and all writes that are not versions. They come last. */
    private readonly rest: readonly StoreWrite[],
    private readonly prefix: number,
    private readonly sums: Sums,
    /** The revision of the store after this flush. */
    readonly revision: number,
  ) {
    this.main = segment.first;
    this.running = sums.sum;
  }

  /** The sum over all records including this flush. Valid only after `next` has returned everything. */
  get sum(): RecordsSum {
    return this.sums.sum.plus(this.sums.smallSum);
  }

  /**
   * What this flush deletes of a saved index; null if it deletes nothing. Once the batch is durable, keep it for
   * `SavedIndex.readDropList`, and the index still fits.
   */
  dropList(): Uint8Array | null {
    return this.deletions.dropList?.encode() ?? null;
  }

  /** The next writes, with at most `maxRecords` versions and deletions of versions. An empty list is the end. */
  next(maxRecords: number): readonly StoreWrite[] {
    const writes: StoreWrite[] = [];
    if (!this.addVersions(writes, maxRecords) || !this.addDeletes(writes, maxRecords)) return writes;
    if (!this.isRestTaken) for (const write of this.rest) writes.push(write);
    this.isRestTaken = true;
    return writes;
  }

  /** Starts again, to write the same batch to another store. `next` must have returned everything. */
  rewind(): void {
    this.at = 0;
    this.main = this.segment.first;
    this.deletesAt = 0;
    this.isRestTaken = false;
    this.running = new RunningSum();
  }

  /** True if there are no more. */
  private addVersions(writes: StoreWrite[], maxRecords: number): boolean {
    const { segment, prefix } = this;
    for (; this.at < segment.length && writes.length < maxRecords; this.at++) {
      while (segment.startOf(this.main + 1) <= this.at) this.main++;
      const value = segment.view(this.at);
      if (value === null) continue;
      const sub = this.at - segment.startOf(this.main);
      writes.push({ type: 'put', key: revisionKey(prefix, this.main, sub), value });
      this.running.add(RecordKind.revision, this.main, sub, checksumOf(value));
    }
    return this.at === segment.length;
  }

  private addDeletes(writes: StoreWrite[], maxRecords: number): boolean {
    const deletes = this.deletions.versions;
    for (; this.deletesAt < deletes.length && writes.length < maxRecords; this.deletesAt += 3) {
      // The casts are sound: each deletion has three numbers.
      const main = deletes[this.deletesAt] as number;
      const sub = deletes[this.deletesAt + 1] as number;
      writes.push({ type: 'del', key: revisionKey(this.prefix, main, sub) });
      this.running.subtract(RecordKind.revision, main, sub, deletes[this.deletesAt + 2] as number);
    }
    return this.deletesAt === deletes.length;
  }
}

export class Flush {
  /** The revision of the store. */
  revision: number;

  /** Records of the flushed segment that are already released from memory. */
  private released = 0;
  private isMetaTouched = false;

  constructor(
    private readonly state: KvState,
    private readonly compaction: Compaction,
    private readonly prefix: number,
    /** The sums over the stored records, including the batch in progress. */
    private readonly sums: Sums,
    /** The checksum of the stored meta record; null if there is none. */
    private storedMeta: number | null,
  ) {
    this.revision = state.revision;
  }

  get sum(): RecordsSum {
    return this.sums.sum.plus(this.sums.smallSum);
  }

  get smallSum(): RecordsSum {
    return this.sums.smallSum.value();
  }

  /** The next flush writes the meta record. */
  touchMeta(): void {
    this.isMetaTouched = true;
  }

  /** The flush contains everything applied before the call, and nothing that is applied later. */
  begin(): FlushWalk {
    const segment = this.state.log.beginFlush();
    const deletions = this.compaction.takeDeletions();
    const rest: StoreWrite[] = [];
    this.state.log.copied.collect(this.prefix, rest, this.sums.sum);
    this.state.leases.collect(this.prefix, rest, this.sums.smallSum);
    for (const table of this.state.tables.values()) table.collect(this.prefix, rest, this.sums.smallSum);
    this.collectMeta(rest);
    return new FlushWalk(segment, deletions, rest, this.prefix, this.sums, this.state.revision);
  }

  /**
   * The batch is durable: releases at most `maxRecords` of its records from memory. True if all are released.
   */
  finish(maxRecords: number): boolean {
    const { log, reader } = this.state;
    const { written } = log;
    const end = Math.min(written.length, this.released + maxRecords);
    reader.release(written, this.released, end);
    this.released = end;
    if (end < written.length) return false;
    this.released = 0;
    this.revision = written.end - 1;
    log.endFlush();
    return true;
  }

  private collectMeta(writes: StoreWrite[]): void {
    const { revision, compacted } = this.state;
    const meta: Meta = { revision, compacted, scrubbed: this.compaction.scrubbed };
    const value = encodeMeta(meta);
    const checksum = stateChecksumOf(value);
    if (checksum === this.storedMeta && !this.isMetaTouched) return;
    this.isMetaTouched = false;
    if (this.storedMeta !== null) this.sums.smallSum.subtract(RecordKind.meta, 0, 0, this.storedMeta);
    this.sums.smallSum.add(RecordKind.meta, 0, 0, checksum);
    this.storedMeta = checksum;
    writes.push({ type: 'put', key: metaKey(this.prefix), value });
  }
}
