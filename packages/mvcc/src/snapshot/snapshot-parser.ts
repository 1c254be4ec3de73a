/** Splits a snapshot file into records, whatever the sizes of its chunks. Its memory does not grow with the file. */
import { createHash, type Hash } from 'node:crypto';
import { compareBytes, type StoreRecord } from '@understudy/store';
import { MvccError } from '../contracts/mvcc-error.js';
import { damaged, RecordVerifier } from './record-verifier.js';
import {
  BBOLT_MAGIC,
  BLOCK_BYTES,
  END_MARK,
  FORMAT_VERSION,
  MAGIC,
  MAX_HEADER_BYTES,
  MAX_RECORD_BYTES,
  PREAMBLE_BYTES,
  RECORD_HEADER_BYTES,
  type SnapshotHeader,
  TRAILER_BYTES,
} from './snapshot-format.js';

export interface ParsedSnapshot extends SnapshotHeader {
  /** The size of the file. */
  readonly bytes: number;
  /** SHA-256 of the file without its trailer, hexadecimal. */
  readonly hash: string;
  readonly records: number;
}

/** A record that can be written to a store as it is. */
export type SnapshotRecord = StoreRecord & { readonly type: 'put' };

/** What is checked beside the layout. */
export interface SnapshotChecks {
  /** Whether the hash of the file is compared with its trailer, only computed, or left empty. */
  readonly hash: 'compare' | 'compute' | 'skip';
  /** The checksum and the order of every record, and the sum over all. */
  readonly records: boolean;
}

export const ALL_CHECKS: SnapshotChecks = { hash: 'compare', records: true };

const END_MARK_BYTES = 4;
/** The end mark with its padding, which may reach into a second block, and the trailer. */
const MAX_TAIL_BYTES = 2 * BLOCK_BYTES + TRAILER_BYTES;

/**
 * Its methods throw MvccError `damaged-snapshot` if the file is incomplete or damaged, and `foreign-snapshot` if it is a
 * snapshot of etcd. The header and the records are known to be right only when `end` has returned.
 */
export class SnapshotParser {
  /** Null until it has arrived. */
  header: SnapshotHeader | null = null;
  private readonly hash: Hash = createHash('sha256');
  private readonly verifier = new RecordVerifier();
  private rest: Buffer = Buffer.alloc(0);
  /** Chunks that follow `rest`. They are joined only when they complete a record, so that no byte is copied often. */
  private waiting: Buffer[] = [];
  /** The bytes that the record at the beginning of `rest` still lacks. */
  private missing = 0;
  /** Bytes of the file that are processed and removed from `rest`. */
  private bytes = 0;
  private ended = false;
  private lastKey: Uint8Array = new Uint8Array(0);

  constructor(
    /** The first byte that every key gets. */
    private readonly prefix: number,
    private readonly checks: SnapshotChecks,
  ) {}

  /** The records that this chunk completes. They do not share its memory. */
  push(chunk: Uint8Array): SnapshotRecord[] {
    if (chunk.length < this.missing) {
      this.waiting.push(Buffer.from(chunk));
      this.missing -= chunk.length;
      return [];
    }
    this.rest = Buffer.concat([this.rest, ...this.waiting, chunk]);
    this.waiting = [];
    this.missing = 0;
    if (this.header === null && !this.takeHeader()) return [];
    const records: SnapshotRecord[] = [];
    let at = 0;
    while (!this.ended && this.rest.length - at >= END_MARK_BYTES) {
      const keyBytes = this.rest.readUInt32LE(at);
      if (keyBytes === END_MARK) {
        this.ended = true;
        break;
      }
      if (this.rest.length - at < RECORD_HEADER_BYTES) break;
      const valueBytes = this.rest.readUInt32LE(at + 4);
      const size = RECORD_HEADER_BYTES + keyBytes + valueBytes;
      if (size > MAX_RECORD_BYTES) throw damaged(`a record of ${size} bytes at ${this.bytes + at}`);
      this.missing = Math.max(0, at + size - this.rest.length);
      if (this.missing > 0) break;
      records.push(this.takeRecord(at, keyBytes, valueBytes));
      at += size;
    }
    this.take(at);
    if (this.ended && this.rest.length > MAX_TAIL_BYTES) throw damaged(`it has data after its end at ${this.bytes}`);
    return records;
  }

  /** Call it once, after the last chunk. */
  end(): ParsedSnapshot {
    const { header } = this;
    if (header === null || !this.ended) {
      const read = this.waiting.reduce((sum, chunk) => sum + chunk.length, this.bytes + this.rest.length);
      throw damaged(`it ends after ${read} bytes`);
    }
    const tail = Math.ceil((this.bytes + END_MARK_BYTES) / BLOCK_BYTES) * BLOCK_BYTES - this.bytes;
    if (this.rest.length !== tail + TRAILER_BYTES) {
      throw damaged(`${this.rest.length} bytes follow its last record, not ${tail + TRAILER_BYTES}`);
    }
    const trailer = this.rest.subarray(tail);
    this.take(tail);
    const found = this.checks.hash === 'skip' ? Buffer.alloc(0) : this.hash.digest();
    if (this.checks.hash === 'compare' && !found.equals(trailer)) throw damaged('its hash is not the one at its end');
    if (this.checks.records) this.verifier.end(header);
    return { ...header, bytes: this.bytes + TRAILER_BYTES, hash: found.toString('hex'), records: header.sum.records };
  }

  private takeRecord(at: number, keyBytes: number, valueBytes: number): SnapshotRecord {
    const { rest } = this;
    const keyAt = at + RECORD_HEADER_BYTES;
    // For short keys, a loop costs less than a view and a call of `set`.
    const key = Buffer.allocUnsafe(1 + keyBytes);
    key[0] = this.prefix;
    for (let i = 0; i < keyBytes; i++) key[1 + i] = rest[keyAt + i] as number;
    const value = rest.subarray(keyAt + keyBytes, keyAt + keyBytes + valueBytes);
    const record = { type: 'put', key, value } as const;
    if (this.checks.records) this.check(record, this.bytes + at);
    return record;
  }

  private check(record: StoreRecord, at: number): void {
    this.verifier.add(record, at);
    // The sum does not depend on the order, but an index that is built from the records does.
    if (compareBytes(this.lastKey, record.key) >= 0) throw damaged(`the record at ${at} is out of order`);
    this.lastKey = record.key;
  }

  private takeHeader(): boolean {
    if (this.rest.length < PREAMBLE_BYTES) return false;
    if (!this.rest.subarray(0, MAGIC.length).equals(MAGIC)) {
      if (this.rest.length < BBOLT_MAGIC.at + 4) return false;
      throw this.rest.readUInt32LE(BBOLT_MAGIC.at) === BBOLT_MAGIC.value
        ? foreign()
        : damaged('it has no snapshot header');
    }
    const version = this.rest[MAGIC.length];
    if (version !== FORMAT_VERSION) throw damaged(`it has format version ${version}; ${FORMAT_VERSION} is supported`);
    const size = this.rest.readUInt32LE(MAGIC.length + 1);
    if (size > MAX_HEADER_BYTES) throw damaged(`its header has ${size} bytes`);
    if (this.rest.length < PREAMBLE_BYTES + size) return false;
    try {
      this.header = JSON.parse(this.rest.toString('utf8', PREAMBLE_BYTES, PREAMBLE_BYTES + size)) as SnapshotHeader;
    } catch (cause) {
      throw damaged('its header cannot be read', cause);
    }
    const { high, low, records } = this.header?.sum ?? {};
    if (![high, low, records].every(Number.isInteger)) throw damaged('its header has no sum of the records');
    this.take(PREAMBLE_BYTES + size);
    return true;
  }

  private take(bytes: number): void {
    if (this.checks.hash !== 'skip') this.hash.update(this.rest.subarray(0, bytes));
    this.bytes += bytes;
    this.rest = this.rest.subarray(bytes);
  }
}

function foreign(): MvccError {
  const advice = '"ctl snapshot restore" converts it';
  return new MvccError('foreign-snapshot', `this is a snapshot of etcd, which has another format: ${advice}`);
}
