/**
 * Records that were copied from another store and are not flushed yet. Unlike those of `UnflushedLog`, their revisions
 * may have gaps, and a flush may divide a revision.
 */
import type { StoreWrite } from '@understudy/store';
import { revisionKey } from '../records/record-key.js';
import { RecordKind, type RunningSum } from '../records/records-sum.js';
import { checksumOf, mainOf, subOf } from '../records/version-record.js';

export class CopiedRecords {
  private growing = new Map<string, Uint8Array>();
  private flushing = new Map<string, Uint8Array>();
  /** Of all records, with those that were dropped since the last flush began. */
  bytes = 0;
  private flushingBytes = 0;

  get size(): number {
    return this.growing.size + this.flushing.size;
  }

  add(main: number, sub: number, record: Uint8Array): void {
    this.growing.set(nameOf(main, sub), record);
    this.bytes += record.length;
  }

  get(main: number, sub: number): Uint8Array | undefined {
    if (this.size === 0) return undefined;
    return this.growing.get(nameOf(main, sub)) ?? this.flushing.get(nameOf(main, sub));
  }

  /** Drops a compacted record. False if the store has it or is about to. */
  drop(main: number, sub: number): boolean {
    return this.growing.size > 0 && this.growing.delete(nameOf(main, sub));
  }

  /** Adds the records to a flush and to the sum. */
  collect(prefix: number, writes: StoreWrite[], sum: RunningSum): void {
    this.flushingBytes = this.bytes;
    if (this.growing.size === 0) return;
    for (const value of this.growing.values()) {
      const [main, sub] = [mainOf(value), subOf(value)];
      writes.push({ type: 'put', key: revisionKey(prefix, main, sub), value });
      sum.add(RecordKind.revision, main, sub, checksumOf(value));
    }
    this.flushing = this.growing;
    this.growing = new Map();
  }

  endFlush(): void {
    this.flushing.clear();
    this.bytes -= this.flushingBytes;
  }
}

function nameOf(main: number, sub: number): string {
  return `${main}.${sub}`;
}
