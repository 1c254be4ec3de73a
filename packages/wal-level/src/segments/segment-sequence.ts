/**
 * The segments of a log in their order: where the next frame goes, the segment after that one, and the removal of the
 * oldest. The next segment is made before it is needed, so that no write waits for it.
 *
 * A new segment is filled with zeros, which makes small writes faster. After a segment of large frames, the zeros would
 * only double the bytes written, so new segments begin as empty files.
 */
import type { Done } from '@understudy/store';
import type { SegmentDevice } from './segment-device.js';

/** The next segment is made once this part of the present one is used. */
const MAKE_AT = 0.75;
/**
 * Making a file takes several syncs. So in a long log, a segment for large frames has this many times the usual size. A
 * short log keeps small segments, since its space is freed a segment at a time.
 */
export const LARGE_SEGMENT_FACTOR = 8;
const LONG_LOG_FACTOR = 4 * LARGE_SEGMENT_FACTOR;
/** How far a segment may grow if no other can be made. A start reads each file at once, which works up to 2 GiB. */
const MAX_GROWN_BYTES = 2 ** 30;

export interface SegmentSize {
  readonly segment: number;
  readonly bytes: number;
}

interface PlannedSegment extends SegmentSize {
  /** Made for large frames, without zeros. */
  readonly isGrowing?: boolean;
}

/** Segments grow with the log, so that a new log writes little: each has twice the size of the one before. */
export interface SegmentSizes {
  readonly firstBytes: number;
  readonly maxBytes: number;
  /** The frames of a segment count as large if they have this length on average. */
  readonly largeFrameBytes: number;
}

export interface SegmentSequenceStart {
  /** Not empty, ascending. */
  readonly segments: readonly SegmentSize[];
  /** Where the log ends: a segment and a position in it; 0 if it has no frame. */
  readonly segment: number;
  readonly end: number;
  readonly sizes: SegmentSizes;
}

export class SegmentSequence {
  readonly #device: SegmentDevice;
  readonly #sizes: SegmentSizes;
  readonly #onIdle: () => void;
  // The segments before the one that is written, with the bytes that they use.
  #earlier: readonly SegmentSize[];
  #written: PlannedSegment;
  #end: number;
  #next: PlannedSegment | null;
  // Once the present segment is filled up to here, the next one is made.
  #makeAt: number;
  // What this process has written to the present segment.
  #frames = 0;
  #frameBytes = 0;
  // Whether the segment before the present one had large frames.
  #hadLargeFrames = false;
  #making = false;
  // The last attempt to make a segment failed.
  #lacksRoom = false;
  #removing = false;
  #stopped = false;
  #failure: Error | null = null;

  /** `onIdle` is called when work in the background has ended. */
  constructor(device: SegmentDevice, start: SegmentSequenceStart, onIdle: () => void) {
    const { segments, sizes, end } = start;
    const found = segments.findIndex(({ segment }) => segment === start.segment);
    const at = Math.max(0, found);
    this.#device = device;
    this.#sizes = sizes;
    this.#onIdle = onIdle;
    this.#earlier = segments.slice(0, at);
    this.#written = segments[at] as SegmentSize;
    this.#end = end;
    this.#next = segments[at + 1] ?? null;
    this.#makeAt = this.#written.bytes * MAKE_AT;
  }

  /** The segment that is written. */
  get newest(): number {
    return this.#written.segment;
  }

  get length(): number {
    return this.#earlier.length + 1;
  }

  /** Whether nothing runs in the background. */
  get idle(): boolean {
    return !this.#making && !this.#removing;
  }

  /** A removal has failed, or the segment that is written is at its limit and no other can be made. */
  get failure(): Error | null {
    return this.#failure;
  }

  /** The place of the next frame. A frame that is longer than a segment makes its file longer. */
  place(frameBytes: number): { readonly segment: number; readonly position: number } {
    const next = this.#next;
    if (next !== null && this.#end > 0 && this.#endsBefore(frameBytes)) this.#begin(next);
    return { segment: this.#written.segment, position: this.#end };
  }

  /** The frame is on the disk. */
  advance(frameBytes: number): void {
    this.#end += frameBytes;
    this.#frames += 1;
    this.#frameBytes += frameBytes;
    if (this.#end >= this.#makeAt && this.#next === null && !this.#making && !this.#stopped) this.#makeNext();
  }

  /** Removes all segments before `needed`, oldest first. The durable log must need no record of them. */
  removeBefore(needed: number): void {
    const oldest = this.#earlier[0]?.segment;
    if (oldest === undefined || oldest >= needed || this.#removing || this.#stopped) return;
    this.#removing = true;
    this.#earlier = this.#earlier.slice(1);
    this.#device.remove(oldest, (error) => {
      this.#removing = false;
      this.#failure ??= error;
      if (error === null) this.removeBefore(needed);
      this.#onIdle();
    });
  }

  /** Begins nothing more in the background. */
  stop(): void {
    this.#stopped = true;
  }

  /** A growing segment also ends once it has too many frames for them to be large, since small writes are slow there. */
  #endsBefore(frameBytes: number): boolean {
    const { bytes, isGrowing } = this.#written;
    return this.#end + frameBytes > bytes || (isGrowing === true && this.#frames * this.#sizes.largeFrameBytes > bytes);
  }

  #begin(next: PlannedSegment): void {
    this.#hadLargeFrames = this.#frames > 0 && this.#frameBytes >= this.#frames * this.#sizes.largeFrameBytes;
    this.#frames = 0;
    this.#frameBytes = 0;
    this.#earlier = [...this.#earlier, { segment: this.#written.segment, bytes: this.#end }];
    this.#written = next;
    // A few large frames fill a segment, and a growing one may end early.
    this.#makeAt = this.#hadLargeFrames || next.isGrowing === true ? 0 : next.bytes * MAKE_AT;
    this.#end = 0;
    this.#next = null;
  }

  #nextBytes(): number {
    const { firstBytes, maxBytes } = this.#sizes;
    if (this.#lacksRoom) return firstBytes;
    const logBytes = this.#earlier.reduce((sum, { bytes }) => sum + bytes, 0);
    if (this.#hadLargeFrames && logBytes >= LONG_LOG_FACTOR * maxBytes) return LARGE_SEGMENT_FACTOR * maxBytes;
    // The file of the present one may have been cut.
    return Math.min(maxBytes, Math.max(firstBytes, 2 * this.#written.bytes));
  }

  #makeNext(): void {
    this.#making = true;
    const segment = this.#written.segment + 1;
    const bytes = this.#nextBytes();
    const isGrowing = this.#hadLargeFrames;
    const made: Done = (error) => {
      this.#making = false;
      this.#lacksRoom = error !== null;
      if (error === null) this.#next = { segment, bytes, isGrowing };
      else if (this.#end >= MAX_GROWN_BYTES) this.#failure ??= error;
      // If the disk is full, the present segment goes on, until a write fails too, or there is room for a small one.
      else this.#makeAt = this.#end + this.#sizes.firstBytes / 4;
      this.#onIdle();
    };
    if (isGrowing && this.#device.makeGrowing !== undefined) this.#device.makeGrowing(segment, bytes, made);
    else this.#device.make(segment, isGrowing ? 0 : bytes, made);
  }
}
