/**
 * Segments in memory, for simulators and tests. A write is on the disk when its step is taken; until then, a crash can
 * leave any part of it.
 */
import type { Done } from '@understudy/store';
import { type Dispatch, runNow } from '@understudy/store/testing';
import type { LogStore } from '../contracts/log-store.js';
import type { ReadDone, SegmentDevice } from '../segments/segment-device.js';
import { SegmentScan } from '../segments/segment-scan.js';
import { SegmentStore } from '../segments/segment-store.js';

interface RunningWrite {
  readonly segment: number;
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** Small, so that a short log has several. */
const SIZES = { firstBytes: 4096, maxBytes: 16 * 1024, largeFrameBytes: 2048 };

/** The simulated disk of a log's segments. It outlives a simulated process. */
export class SegmentMedium {
  /** The content of each segment by its number, in ascending order. */
  readonly segments = new Map<number, Uint8Array>();
  /** The write in flight, if any. */
  running: RunningWrite | null = null;

  /** `mark` has eight bytes, and is different for each log. */
  constructor(readonly mark: Uint8Array) {}

  write({ segment, position, bytes }: RunningWrite): void {
    const before = this.segments.get(segment) ?? new Uint8Array();
    const end = position + bytes.length;
    const content = end > before.length ? new Uint8Array(end) : before;
    if (content !== before) content.set(before);
    content.set(bytes, position);
    this.segments.set(segment, content);
  }

  /** Simulates a crash or power cut: only the first `kept(length)` bytes of the write in flight survive. */
  crash(kept: (length: number) => number = () => 0): void {
    const { running } = this;
    this.running = null;
    if (running !== null) this.write({ ...running, bytes: running.bytes.subarray(0, kept(running.bytes.length)) });
  }

  /** An independent copy, like an image of the disk. */
  clone(): SegmentMedium {
    const copy = new SegmentMedium(this.mark);
    for (const [segment, bytes] of this.segments) copy.segments.set(segment, bytes.slice());
    return copy;
  }
}

export class MemorySegments implements SegmentDevice {
  readonly #medium: SegmentMedium;
  readonly #dispatch: Dispatch;
  // The file of a removed segment, with its content.
  #spare: Uint8Array | null = null;

  constructor(medium: SegmentMedium, dispatch: Dispatch = runNow) {
    this.#medium = medium;
    this.#dispatch = dispatch;
  }

  nameOf(segment: number): string {
    return `segment ${segment}`;
  }

  write(segment: number, position: number, bytes: Uint8Array, done: Done): void {
    const running = { segment, position, bytes };
    this.#medium.running = running;
    this.#dispatch(() => {
      this.#medium.running = null;
      this.#medium.write(running);
      this.#dispatch(() => done(null));
    });
  }

  readSync(segment: number, position: number, length: number): Uint8Array {
    return this.#medium.segments.get(segment)?.slice(position, position + length) ?? new Uint8Array();
  }

  read(segment: number, position: number, length: number, done: ReadDone): void {
    const bytes = this.readSync(segment, position, length);
    this.#dispatch(() => done(null, bytes));
  }

  make(segment: number, bytes: number, done: Done): void {
    this.#dispatch(() => {
      const reused = bytes === 0 || this.#spare?.length === bytes ? this.#spare : null;
      if (reused !== null) this.#spare = null;
      this.#medium.segments.set(segment, reused ?? new Uint8Array(bytes));
      done(null);
    });
  }

  remove(segment: number, done: Done): void {
    this.#dispatch(() => {
      this.#spare = this.#medium.segments.get(segment) ?? null;
      this.#medium.segments.delete(segment);
      done(null);
    });
  }

  close(done: Done): void {
    this.#dispatch(() => done(null));
  }
}

/** Opens the log that is on a medium, or begins one. */
export function openMemorySegments(
  medium: SegmentMedium,
  dispatch: Dispatch = runNow,
  device: SegmentDevice = new MemorySegments(medium, dispatch),
): LogStore {
  if (medium.segments.size === 0) medium.segments.set(1, new Uint8Array(SIZES.firstBytes));
  const scan = new SegmentScan(medium.mark);
  const segments = [...medium.segments].sort(([a], [b]) => a - b);
  for (const [segment, bytes] of segments) scan.add(segment, bytes);
  return new SegmentStore(
    { device, defer: dispatch },
    {
      mark: medium.mark,
      scanned: scan.finish(),
      segments: segments.map(([segment, bytes]) => ({ segment, bytes: bytes.length })),
      sizes: SIZES,
    },
  );
}
