/** The files beneath a segmented log. A simulator replaces them. */
import type { Done } from '@understudy/store';

export type ReadDone = (error: Error | null, bytes: Uint8Array | null) => void;

export interface SegmentDevice {
  /** The name of a segment's file, for messages. */
  nameOf(segment: number): string;
  /** The bytes are on the disk when `done` is called. They must not change before. One write at a time. */
  write(segment: number, position: number, bytes: Uint8Array, done: Done): void;
  /** Like `write`, for bytes in several parts. Without it, the parts are copied together. */
  writeParts?(segment: number, position: number, parts: readonly Uint8Array[], done: Done): void;
  readSync(segment: number, position: number, length: number): Uint8Array;
  read(segment: number, position: number, length: number, done: ReadDone): void;
  /** Allocates a segment of `bytes` in the background; it is durable when `done` is called. */
  make(segment: number, bytes: number, done: Done): void;
  /** Like `make`, but a new file is empty and will grow to `bytes`. Without it, `make` is asked for 0 bytes. */
  makeGrowing?(segment: number, bytes: number, done: Done): void;
  /** Deletes the oldest segment, or keeps its file for a later `make`. */
  remove(segment: number, done: Done): void;
  /** Waits for running calls. */
  close(done: Done): void;
}
