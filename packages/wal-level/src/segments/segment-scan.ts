/**
 * Reads the segments of a log, oldest first, and finds where it ends. Pure.
 *
 * Frames have growing sequence numbers. The last one may have been written in part: it is dropped, and the next write has
 * its number again, in its place or in the next segment. What else is unreadable is skipped up to the next frame, which the
 * mark finds; the log's own checks notice what is lost by that. The bytes of an earlier use of a file have lower sequence
 * numbers, so they never count.
 */
import { type Frame, hasWholeValues, MARK_BYTES, readFrame } from './frame.js';
import { RecordTable } from './record-table.js';

/** The content of the segments. */
export interface ScannedSegments {
  readonly records: RecordTable;
  /** The sequence number of the last frame; 0 if there is none. */
  readonly sequence: number;
  /** The segment that the log ends in, and the position there; 0 if there is no frame. */
  readonly segment: number;
  readonly end: number;
  /**
   * The last frame, if it is whole. It may be in the system's memory alone: its process was killed before the sync, or
   * the sync failed.
   */
  readonly last: WrittenFrame | null;
  /** The first fault of the files; null if there is none. It explains a loss, if one is found. */
  readonly fault: SegmentFault | null;
}

export interface WrittenFrame {
  readonly segment: number;
  readonly position: number;
  readonly bytes: Uint8Array;
}

export interface SegmentFault {
  readonly segment: number;
  /** `writes 5 to 7 before byte 1200 are missing`. */
  readonly detail: string;
}

interface HeldFrame {
  readonly bytes: Uint8Array;
  readonly frame: Frame;
  readonly segment: number;
  readonly at: number;
}

export class SegmentScan {
  readonly #mark: Uint8Array;
  readonly #records = new RecordTable();
  #sequence = 0;
  #previous = 0;
  #fault: SegmentFault | null = null;
  // The newest frame, until a later one shows that it was written completely.
  #held: HeldFrame | null = null;

  constructor(mark: Uint8Array) {
    this.#mark = mark;
  }

  /** `bytes` are the whole file; they must not change before `finish`. */
  add(segment: number, bytes: Uint8Array): void {
    if (this.#previous > 0 && segment !== this.#previous + 1) this.#note(this.#previous + 1, 'the file is missing');
    this.#previous = segment;
    const marks = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let end = 0;
    for (let at = 0; at >= 0;) {
      const frame = readFrame(bytes, at, this.#mark);
      if (frame !== null && (frame.sequence > this.#sequence || this.#replacesHeld(frame))) {
        if (at > end) this.#note(segment, `bytes ${end} to ${at - 1} are not readable`);
        else if (frame.sequence > this.#sequence + 1 && this.#sequence > 0) {
          // If a segment begins with a whole frame, the writes before it were in the previous one.
          const [damaged, place] = at === 0 ? [segment - 1, 'at its end'] : [segment, `before byte ${at}`];
          this.#note(damaged, missingWrites(this.#sequence + 1, frame.sequence - 1, place));
        }
        if (frame.sequence > this.#sequence) this.#applyHeld();
        this.#held = { bytes, frame, segment, at };
        this.#sequence = frame.sequence;
        end = frame.end;
        at = frame.end;
      } else {
        at = marks.indexOf(this.#mark, at + 1);
      }
    }
  }

  finish(): ScannedSegments {
    const held = this.#held;
    const records = this.#records;
    if (held === null) return { records, sequence: 0, segment: 0, end: 0, last: null, fault: this.#fault };
    const { bytes, frame, segment, at } = held;
    if (hasWholeValues(bytes, frame)) {
      records.apply(bytes, frame, segment, 0);
      this.#noteBroken(held);
      const last = { segment, position: at, bytes: bytes.subarray(at, frame.end) };
      return { records, sequence: frame.sequence, segment, end: frame.end, last, fault: this.#fault };
    }
    this.#note(segment, `the last write, at byte ${at}, is incomplete`);
    return { records, sequence: frame.sequence - 1, segment, end: at, last: null, fault: this.#fault };
  }

  #applyHeld(): void {
    const held = this.#held;
    if (held !== null) this.#records.apply(held.bytes, held.frame, held.segment, 0);
  }

  /** The held frame was written in part, and dropped by an earlier start. */
  #replacesHeld({ sequence }: Frame): boolean {
    const held = this.#held;
    return held !== null && held.frame.sequence === sequence && !hasWholeValues(held.bytes, held.frame);
  }

  /** Another write seems to have begun after the last frame. The damage may be in its mark. */
  #noteBroken({ bytes, frame, segment }: HeldFrame): void {
    const equalBytes = this.#mark.filter((byte, at) => bytes[frame.end + at] === byte).length;
    if (equalBytes > MARK_BYTES / 2 && readFrame(bytes, frame.end, this.#mark) === null) {
      this.#note(segment, `the last write, at byte ${frame.end}, is incomplete`);
    }
  }

  #note(segment: number, detail: string): void {
    this.#fault ??= { segment, detail };
  }
}

function missingWrites(first: number, last: number, place: string): string {
  return first === last ? `write ${first} ${place} is missing` : `writes ${first} to ${last} ${place} are missing`;
}

/**
 * Looks for a frame whose values are not what was written. Opening a log does not, since every record has a checksum of
 * its own; this finds the place of a damaged one, or that of a write that a crash has interrupted at a segment's end.
 */
export function findBrokenValues(segment: number, bytes: Uint8Array, mark: Uint8Array): SegmentFault | null {
  for (let at = 0; ;) {
    const frame = readFrame(bytes, at, mark);
    if (frame === null) return null;
    if (!hasWholeValues(bytes, frame)) return { segment, detail: `the write at byte ${at} fails its checksum` };
    at = frame.end;
  }
}
