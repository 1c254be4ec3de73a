/**
 * The older versions of the keys of a page, by row, oldest first. They are outside the heap: history that nobody compacts
 * would fill it long before the quota. Short histories share one block of memory, in which each has room for a power of
 * two of versions, and moves to the end when it outgrows that.
 */
import { LongHistory, VERSION_WORDS, type Word, writeVersion } from './long-history.js';

/** A key with more older versions has a `LongHistory`. A power of two. */
export const SHORT_VERSIONS = 64;
/** The smallest size of the shared block, in versions. */
const LEAST_ROOM = 1024;

export class PageHistories {
  /** By row: the number of versions, and for a short history the word of `shared` at which it begins. */
  private readonly counts: Uint32Array;
  private readonly starts: Uint32Array;
  private readonly long = new Map<number, LongHistory>();
  private shared = new Uint32Array(0);
  /** In words. used <= end <= shared.length. The difference of the first two is what histories have left behind. */
  private used = 0;
  private end = 0;

  constructor(rows: number) {
    this.counts = new Uint32Array(rows);
    this.starts = new Uint32Array(rows);
  }

  get isEmpty(): boolean {
    return this.used === 0 && this.long.size === 0;
  }

  count(row: number): number {
    return this.counts[row] as number;
  }

  word(row: number, position: number, word: Word): number {
    if (this.count(row) > SHORT_VERSIONS) return this.longOf(row).word(position, word);
    return this.shared[this.startOf(row) + position * VERSION_WORDS + word] as number;
  }

  push(row: number, main: number, mark: number, checksum: number, size: number): void {
    const count = this.count(row);
    if (count < SHORT_VERSIONS) {
      if (roomFor(count + 1) > roomFor(count)) this.move(row, count, count + 1);
      writeVersion(this.shared, this.startOf(row) + count * VERSION_WORDS, main, mark, checksum, size);
    } else {
      if (count === SHORT_VERSIONS) this.makeLong(row);
      this.longOf(row).push(main, mark, checksum, size);
    }
    this.counts[row] = count + 1;
    if (count === SHORT_VERSIONS) this.shrink();
  }

  /** dropped <= count(row) */
  dropOldest(row: number, dropped: number): void {
    const count = this.count(row);
    const left = count - dropped;
    if (left > SHORT_VERSIONS) this.longOf(row).dropOldest(dropped);
    else if (count > SHORT_VERSIONS) this.makeShort(row, left);
    else {
      const start = this.startOf(row);
      this.shared.copyWithin(start, start + dropped * VERSION_WORDS, start + count * VERSION_WORDS);
      this.used -= roomFor(count) - roomFor(left);
    }
    this.counts[row] = left;
    this.shrink();
  }

  private shrink(): void {
    if (this.shared.length > 4 * (this.used + LEAST_ROOM * VERSION_WORDS)) this.pack(0);
  }

  private startOf(row: number): number {
    return this.starts[row] as number;
  }

  private longOf(row: number): LongHistory {
    return this.long.get(row) as LongHistory;
  }

  private makeLong(row: number): void {
    const start = this.startOf(row);
    this.long.set(row, new LongHistory(this.shared.subarray(start, start + roomFor(SHORT_VERSIONS))));
    this.used -= roomFor(SHORT_VERSIONS);
  }

  /** Keeps the newest versions. */
  private makeShort(row: number, kept: number): void {
    const long = this.longOf(row);
    this.long.delete(row);
    this.move(row, 0, kept);
    let at = this.startOf(row);
    for (let position = long.count - kept; position < long.count; position++) {
      for (let word = 0; word < VERSION_WORDS; word++) this.shared[at++] = long.word(position, word);
    }
  }

  /** Gives the `count` versions that a row has in the shared block a new place, with room for `wanted`. */
  private move(row: number, count: number, wanted: number): void {
    const room = roomFor(wanted);
    if (this.end + room > this.shared.length) this.pack(room);
    this.place(row, count, this.shared, room);
    this.used += room - roomFor(count);
  }

  /** Copies all short histories to a new block, without gaps. It has at least `free` words after them. */
  private pack(free: number): void {
    const from = this.shared;
    this.shared = new Uint32Array(Math.ceil(1.5 * this.used) + free + LEAST_ROOM * VERSION_WORDS);
    this.end = 0;
    for (let row = 0; row < this.counts.length; row++) {
      const count = this.count(row);
      if (count > 0 && count <= SHORT_VERSIONS) this.place(row, count, from, roomFor(count));
    }
  }

  /** Copies a history to the end of the shared block. By a loop: it is short, and a view for `set` would cost more. */
  private place(row: number, count: number, from: Uint32Array, room: number): void {
    const start = this.startOf(row);
    for (let i = 0; i < count * VERSION_WORDS; i++) this.shared[this.end + i] = from[start + i] as number;
    this.starts[row] = this.end;
    this.end += room;
  }
}

/** The words that a short history takes. */
function roomFor(versions: number): number {
  return versions === 0 ? 0 : VERSION_WORDS << (32 - Math.clz32(versions - 1));
}
