/**
 * Where the newest version of each record is: of entries the position, of the few other records the value itself. It
 * has exactly what the frames on the disk have.
 */
import { readEntryKey } from '../records/keys.js';
import { smallBytes } from '../records/small-bytes.js';
import { EntryPositions } from './entry-positions.js';
import { applyFrame, type Frame, type FrameTarget } from './frame.js';

export interface NamedRecord {
  readonly value: Uint8Array;
  readonly segment: number;
}

export class RecordTable implements FrameTarget {
  readonly entries = new EntryPositions();
  /** The records other than entries, by their one-byte key. */
  readonly named = new Map<number, NamedRecord>();
  // Of the frame that is being applied.
  #segment = 0;
  #offset = 0;

  /** `bytes` begin at `offset` of the segment. */
  apply(bytes: Uint8Array, frame: Frame, segment: number, offset: number): void {
    this.#segment = segment;
    this.#offset = offset;
    applyFrame(bytes, frame, this);
  }

  put(bytes: Uint8Array, keyAt: number, valueAt: number, length: number): void {
    const index = readEntryKey(bytes, keyAt);
    if (index !== null) this.entries.set(index, this.#segment, this.#offset + valueAt, length);
    else {
      const written = bytes.subarray(valueAt, valueAt + length);
      const value = smallBytes(written.length);
      value.set(written);
      this.named.set(bytes[keyAt] as number, { value, segment: this.#segment });
    }
  }

  delete(bytes: Uint8Array, keyAt: number): void {
    const index = readEntryKey(bytes, keyAt);
    if (index !== null) this.entries.clear(index, index + 1);
    else this.named.delete(bytes[keyAt] as number);
  }

  clear(bytes: Uint8Array, fromAt: number, toAt: number): void {
    this.entries.clear(readEntryKey(bytes, fromAt) ?? 0, readEntryKey(bytes, toAt) ?? 0);
  }

  /** The oldest segment with a record that is needed; `newest` if there is no record. */
  oldestSegment(newest: number): number {
    let oldest = this.entries.firstSegment ?? newest;
    this.named.forEach(({ segment }) => {
      if (segment < oldest) oldest = segment;
    });
    return oldest;
  }
}
