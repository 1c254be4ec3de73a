/** The segments of a member's log on a simulated disk: what a crash leaves of them, and damage. */
import { SegmentMedium } from '@understudy/wal-level/testing';
import type { Random } from '../random.js';
import type { StoreDamage } from './damage.js';

const MARK_BYTES = 8;
/** Segments are small here. */
const SECTOR_BYTES = 512;
const MAX_HOLE_BYTES = 8 * SECTOR_BYTES;
/** How often an older copy of the files is replaced. */
const COPIES = 0.02;
/** The beginning of an identity record: version, kind, length. */
const IDENTITY = Buffer.from([1, 5, 0, 0, 48, 0, 0, 0]);

export class LogFiles {
  readonly medium: SegmentMedium;
  private readonly random: Random;
  /** A copy of the files from some time ago. */
  private older: ReadonlyMap<number, Uint8Array> = new Map();

  constructor(random: Random) {
    this.random = random;
    this.medium = new SegmentMedium(Buffer.from(random.hex(2 * MARK_BYTES), 'hex'));
  }

  /** Something was written. */
  written(): void {
    if (this.random.chance(COPIES)) this.older = this.medium.clone().segments;
  }

  /** The write that is running is finished, torn or lost. */
  crash(): 'lost the write under way' | 'tore the write under way' | null {
    const fate = this.random.unit();
    const { running } = this.medium;
    this.medium.crash((length) => (fate < 0.3 ? 0 : fate < 0.6 ? this.random.below(length) : length));
    if (running === null || fate >= 0.6) return null;
    return fate < 0.3 ? 'lost the write under way' : 'tore the write under way';
  }

  /** Returns false if there is nothing to damage. */
  damage(how: StoreDamage): boolean {
    return damageSegments(this.medium.segments, this.older, how, this.random);
  }

  /** Every copy of the identity record. */
  damageIdentities(): void {
    for (const bytes of this.medium.segments.values()) {
      const content = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      for (let at = content.indexOf(IDENTITY); at >= 0; at = content.indexOf(IDENTITY, at + 1)) content[at] = 0;
    }
  }
}

/** Changes `segments` in place; `older` is a copy from some time ago. Returns false if there is nothing to damage. */
export function damageSegments<Name>(
  segments: Map<Name, Uint8Array>,
  older: ReadonlyMap<Name, Uint8Array>,
  how: StoreDamage,
  random: Random,
): boolean {
  const used = [...segments].filter(([, bytes]) => endOfData(bytes) > 0);
  if (used.length === 0) return false;
  const [segment, bytes] = random.pick(used);
  const at = random.below(endOfData(bytes));
  const from = at - (at % SECTOR_BYTES);
  switch (how) {
    case 'flip':
      bytes[at] = (bytes[at] as number) ^ (1 << random.below(8));
      return true;
    case 'zero':
      bytes.fill(0, from, from + SECTOR_BYTES);
      return true;
    case 'hole':
      bytes.fill(0, at, at + random.integer(1, MAX_HOLE_BYTES));
      return true;
    case 'lose':
      return segments.delete(segment);
    case 'older':
      if (older.size === 0) return false;
      segments.clear();
      for (const [name, content] of older) segments.set(name, content.slice());
      return true;
    case 'unopenable':
      segments.clear();
      return true;
  }
}

/** One past the last byte that is not zero. */
function endOfData(bytes: Uint8Array): number {
  return bytes.findLastIndex((byte) => byte !== 0) + 1;
}
