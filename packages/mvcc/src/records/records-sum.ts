/**
 * An order-independent checksum over all stored records: the 64-bit sum of one hash for each record, as two uint32.
 * Each flush adds the records that it writes and subtracts those that it deletes. Opening compares the sum, which
 * detects lost and outdated records; the checksums of single records cannot.
 */

export interface RecordsSum {
  /** uint32 */
  readonly high: number;
  /** uint32 */
  readonly low: number;
  readonly records: number;
}

/** Kinds of records: a byte of their keys, and a part of their hashes. */
export const RecordKind = { meta: 1, lease: 2, revision: 3, auth: 4, user: 5, role: 6, alarm: 7 } as const;
export type RecordKind = (typeof RecordKind)[keyof typeof RecordKind];

/** The kinds of named records, which are the rows of small tables. */
export type NamedKind = 4 | 5 | 6 | 7;

/** A 32-bit finalizer (multiply, xor-shift): every input bit reaches every output bit. */
export function mix32(input: number): number {
  let h = input | 0;
  h = Math.imul(h ^ (h >>> 16), 0x7feb352d);
  h = Math.imul(h ^ (h >>> 15), 0x846ca68b);
  return (h ^ (h >>> 16)) | 0;
}

export class RunningSum {
  private high: number; // uint32
  private low: number; // uint32
  private records: number; // >= 0

  constructor(from: RecordsSum = { high: 0, low: 0, records: 0 }) {
    this.high = from.high;
    this.low = from.low;
    this.records = from.records;
  }

  /** `major` and `minor` identify the record within its kind, `checksum` is its CRC32C. */
  add(kind: RecordKind, major: number, minor: number, checksum: number): void {
    const low = this.low + lowHash(kind, major, minor, checksum);
    this.low = low >>> 0;
    this.high = (this.high + highHash(kind, major, minor, checksum) + (low > 0xffffffff ? 1 : 0)) >>> 0;
    this.records++;
  }

  subtract(kind: RecordKind, major: number, minor: number, checksum: number): void {
    const low = this.low - lowHash(kind, major, minor, checksum);
    this.low = low >>> 0;
    this.high = (this.high - highHash(kind, major, minor, checksum) - (low < 0 ? 1 : 0)) >>> 0;
    this.records--;
  }

  /** Adds the records of another sum. */
  merge(other: RecordsSum): void {
    const low = this.low + other.low;
    this.low = low >>> 0;
    this.high = (this.high + other.high + (low > 0xffffffff ? 1 : 0)) >>> 0;
    this.records += other.records;
  }

  /** The sum over the records of both; neither changes. */
  plus(other: RunningSum): RecordsSum {
    const both = new RunningSum(this.value());
    both.merge(other.value());
    return both.value();
  }

  value(): RecordsSum {
    return { high: this.high, low: this.low, records: this.records };
  }

  /** Combines the sum and the number of records to 32 bits. */
  fold(): number {
    return (mix32(this.high ^ this.records) ^ this.low) >>> 0;
  }
}

export function equalSums(a: RecordsSum, b: RecordsSum): boolean {
  return a.high === b.high && a.low === b.low && a.records === b.records;
}

function lowHash(kind: number, major: number, minor: number, checksum: number): number {
  return mix32(mix32(checksum ^ kind) + mix32(major) + minor) >>> 0;
}

function highHash(kind: number, major: number, minor: number, checksum: number): number {
  return mix32(mix32(checksum + kind) ^ mix32(major / 0x100000000) ^ mix32(major + minor)) >>> 0;
}
