/**
 * The segments of a log in their order: where the next frame goes, the segment after that one, and the removal of the
 * oldest. The next segment is made before it is needed, so that no write waits for it.
 *
 * A new segment is filled with zeros, which makes small writes faster. After a segment of large frames, the zeros would
 * only double the bytes written, so new segments begin as empty files.
 */
import type { SegmentDevice } from './segment-device.js';

/** The next segment is made once this part of the present one is used. */
const MAKE_AT = 0.75;
/** How far a segment may grow if no other can be made. A start reads each file at once, which works up to 2 GiB. */
const MAX_GROWN_BYTES = 2 ** 30;

export interface SegmentSize {
  readonly segment: number;
  readonly bytes: number;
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
  // From the oldest to the one that is written.
  #segments: readonly number[];
  #written: SegmentSize;
  #end: number;
  #next: SegmentSize | null;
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
    this.#segments = segments.slice(0, at + 1).map(({ segment }) => segment);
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
    return this.#segments.length;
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
    if (this.#end > 0 && this.#end + frameBytes > this.#written.bytes && next !== null) this.#begin(next);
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
    const oldest = this.#segments[0] as number;
    if (oldest >= needed || this.#removing || this.#stopped) return;
    this.#removing = true;
    this.#segments = this.#segments.slice(1);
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

  #begin(next: SegmentSize): void {
    this.#hadLargeFrames = this.#frames > 0 && this.#frameBytes >= this.#frames * this.#sizes.largeFrameBytes;
    this.#frames = 0;
    this.#frameBytes = 0;
    this.#segments = [...this.#segments, next.segment];
    this.#written = next;
    // A few large frames fill a segment, so its successor is needed soon.
    this.#makeAt = this.#hadLargeFrames ? 0 : next.bytes * MAKE_AT;
    this.#end = 0;
    this.#next = null;
  }

  #makeNext(): void {
    this.#making = true;
    const segment = this.#written.segment + 1;
    const { firstBytes, maxBytes } = this.#sizes;
    // The file of the present one may have been cut.
    const bytes = this.#lacksRoom ? firstBytes : Math.min(maxBytes, Math.max(firstBytes, 2 * this.#written.bytes));
    this.#device.make(segment, this.#hadLargeFrames ? 0 : bytes, (error) => {
      this.#making = false;
      this.#lacksRoom = error !== null;
      if (error === null) this.#next = { segment, bytes };
      else if (this.#end >= MAX_GROWN_BYTES) this.#failure ??= error;
      // If the disk is full, the present segment goes on, until a write fails too, or there is room for a small one.
      else this.#makeAt = this.#end + firstBytes / 4;
      this.#onIdle();
    });
  }
}
