/**
 * The records of a log in segments: files of a fixed size that are filled one after the other. A batch is one frame,
 * written by one call that includes the sync. A segment without a needed record is removed, the oldest first.
 */
import assert from 'node:assert/strict';
import { type Done, type StoreCursor, StoreError, type StoreRange } from '@understudy/store';
import type { LogStore, LogWrite, SplitPutStore } from '../contracts/log-store.js';
import { indexOfKey } from '../records/keys.js';
import { EntryCursor } from './entry-cursor.js';
import { type EncodedFrame, type FrameWrite, frameBytes, writeFrame } from './frame.js';
import type { RecordTable } from './record-table.js';
import type { SegmentDevice } from './segment-device.js';
import { findBrokenValues, type ScannedSegments, type SegmentFault } from './segment-scan.js';
import { SegmentSequence, type SegmentSize, type SegmentSizes } from './segment-sequence.js';

/** Memory for larger frames is not kept. */
const MAX_KEPT_BYTES = 1024 * 1024;

const NOTHING: readonly FrameWrite[] = Object.freeze([]);

export interface SegmentStoreDeps {
  readonly device: SegmentDevice;
  /** Runs a task after the current one. */
  readonly defer: (task: () => void) => void;
}

export interface SegmentStoreStart {
  readonly mark: Uint8Array;
  readonly scanned: ScannedSegments;
  /** The segments that exist, with the sizes of their files. Not empty, ascending. */
  readonly segments: readonly SegmentSize[];
  readonly sizes: SegmentSizes;
}

export class SegmentStore implements LogStore, SplitPutStore {
  readonly acceptsSplitPuts = true;
  readonly clearsWithNextBatch = true;
  readonly #device: SegmentDevice;
  readonly #defer: (task: () => void) => void;
  readonly #mark: Uint8Array;
  readonly #records: RecordTable;
  readonly #fault: SegmentFault | null;
  readonly #found: SegmentStoreStart['segments'];
  readonly #segments: SegmentSequence;
  #sequence: number;
  #memory = new Uint8Array(16 * 1024);
  // Deleted entries, which the next frame names.
  #clears: FrameWrite[] = [];
  #writing = false;
  #failure: Error | null = null;
  #closing: Done | null = null;
  #closed = false;

  constructor({ device, defer }: SegmentStoreDeps, { mark, scanned, segments, sizes }: SegmentStoreStart) {
    this.#device = device;
    this.#defer = defer;
    this.#mark = mark;
    this.#records = scanned.records;
    this.#sequence = scanned.sequence;
    this.#fault = scanned.fault;
    this.#found = segments;
    const { segment, end } = scanned;
    this.#segments = new SegmentSequence(device, { segments, segment, end, sizes }, () => this.#closeWhenIdle());
  }

  /**
   * Describes the first fault of the files as they were opened, for a log that is damaged; null if none is found. To be
   * called before anything is written.
   */
  describeFault(): string | null {
    let fault = this.#fault;
    for (const { segment, bytes } of this.#found) {
      fault ??= findBrokenValues(segment, this.#device.readSync(segment, 0, bytes), this.#mark);
    }
    return fault && `${this.#device.nameOf(fault.segment)}: ${fault.detail}`;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    if (this.#closed) throw closedError();
    const index = indexOfKey(key);
    if (index === null) {
      const found = this.#records.named.get(key[0] as number);
      return found === undefined ? undefined : new Uint8Array(found.value);
    }
    const position = this.#records.entries.get(index);
    return position === null ? undefined : this.#device.readSync(position.segment, position.offset, position.length);
  }

  /** Always synced. One at a time. */
  batch(writes: readonly LogWrite[], _options: { readonly sync: boolean }, done: Done): void {
    const refusal = this.#closed || this.#closing !== null ? closedError() : (this.#failure ?? this.#segments.failure);
    if (refusal !== null) {
      this.#defer(() => done(refusal));
      return;
    }
    if (this.#writing) assert.fail('a batch was begun before the last one was done');
    this.#sequence += 1;
    const first = this.#takeFirst();
    const all = first.length === 0 ? writes : [...first, ...writes];
    const memory = this.#reserve(frameBytes(all));
    this.#write(memory, writeFrame(memory, this.#mark, this.#sequence, all), done);
  }

  /** Only for ranges of entries. They are deleted with the next batch. */
  clear(range: StoreRange, done: Done): void {
    const { from, to } = entriesOf(range);
    const last = this.#clears[this.#clears.length - 1];
    if (last?.type === 'clear' && last.to === from) this.#clears[this.#clears.length - 1] = { ...last, to };
    else this.#clears.push({ type: 'clear', from, to });
    this.#defer(() => done(this.#closed ? closedError() : null));
  }

  /** Only for ranges of entries. */
  cursor(range: StoreRange): StoreCursor {
    if (this.#closed) throw closedError();
    const { entries } = this.#records;
    return new EntryCursor(
      { entries, device: this.#device, defer: this.#defer },
      { ...entriesOf(range), reverse: range.reverse === true },
    );
  }

  close(done: Done): void {
    if (this.#closed || this.#closing !== null) {
      this.#defer(() => done(null));
      return;
    }
    this.#closing = done;
    this.#segments.stop();
    this.#closeWhenIdle();
  }

  #write(memory: Uint8Array, { frame, parts }: EncodedFrame, done: Done): void {
    this.#writing = true;
    const { segment, position } = this.#segments.place(frame.end);
    const written: Done = (error) => {
      this.#writing = false;
      if (error !== null) this.#failure = error;
      else {
        this.#records.apply(memory, frame, segment, position);
        this.#segments.advance(frame.end);
        if (this.#segments.length > 1) this.#segments.removeBefore(this.#records.oldestSegment(segment));
      }
      done(error);
      this.#closeWhenIdle();
    };
    const device = this.#device;
    if (parts.length === 1) device.write(segment, position, parts[0] as Uint8Array, written);
    else if (device.writeParts === undefined) device.write(segment, position, Buffer.concat(parts), written);
    else device.writeParts(segment, position, parts, written);
  }

  /**
   * What the next frame begins with: the deletions, and the records that an old segment would be kept for alone, which
   * are written again.
   */
  #takeFirst(): readonly FrameWrite[] {
    if (this.#clears.length === 0 && this.#segments.length === 1) return NOTHING;
    const again = this.#clears;
    this.#clears = [];
    const { entries, named } = this.#records;
    const needed = entries.firstSegment ?? this.#segments.newest;
    for (const [key, { value, segment }] of named) {
      if (segment < needed) again.push({ type: 'put', key: Uint8Array.of(key), value });
    }
    return again;
  }

  #reserve(bytes: number): Uint8Array {
    if (bytes <= this.#memory.length) return this.#memory;
    if (bytes > MAX_KEPT_BYTES) return new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer);
    this.#memory = new Uint8Array(Math.min(MAX_KEPT_BYTES, 2 * bytes));
    return this.#memory;
  }

  #closeWhenIdle(): void {
    const done = this.#closing;
    if (done === null || this.#closed || this.#writing || !this.#segments.idle) return;
    this.#closed = true;
    this.#device.close(done);
  }
}

/** Indexes of [from, to). */
function entriesOf({ gte, lt }: StoreRange): { readonly from: number; readonly to: number } {
  const from = gte === undefined ? 0 : indexOfKey(gte);
  const to = lt === undefined ? null : indexOfKey(lt);
  return { from: from ?? Number.MAX_SAFE_INTEGER, to: to ?? Number.MAX_SAFE_INTEGER };
}

function closedError(): StoreError {
  return new StoreError('closed', 'the segments are closed');
}
