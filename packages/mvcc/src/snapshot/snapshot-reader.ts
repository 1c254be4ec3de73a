/**
 * Reads and checks a snapshot file: the checksum of every record, the sum over all records, and the hash of the file. A
 * restore writes the records as they arrive, but must not use them before `readSnapshot` has resolved.
 */
import { createHash, type Hash } from 'node:crypto';
import type { StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { MvccError } from '../contracts/mvcc-error.js';
import { KeySet } from '../key-index/key-set.js';
import { kindOfKey } from '../records/record-key.js';
import { RecordKind } from '../records/records-sum.js';
import { isTombstone, keyBytesOf } from '../records/version-record.js';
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

export interface SnapshotStatus extends SnapshotHeader {
  /** The size of the file. */
  readonly bytes: number;
  /** SHA-256 of the file without its trailer, hexadecimal. */
  readonly hash: string;
  readonly records: number;
  /** Keys that exist at the revision. */
  readonly keys: number;
  readonly leases: number;
}

export interface ReadSnapshotOptions {
  /** False: the hash at the end of the file is not checked; the records and their sum still are. Default true. */
  readonly checkHash?: boolean;
}

export interface SnapshotSink {
  /** Gets records to write to the store; their keys have the prefix byte. Awaited before the next call. */
  records(records: readonly StoreRecord[]): Promise<void> | void;
}

/**
 * Rejects with MvccError `damaged-snapshot` if the file is incomplete or damaged, with `foreign-snapshot` if it is a
 * snapshot of etcd, and with the errors of the sink.
 */
export async function readSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  prefix: number,
  sink: SnapshotSink = { records: () => undefined },
  { checkHash = true }: ReadSnapshotOptions = {},
): Promise<SnapshotStatus> {
  const parser = new SnapshotParser(prefix, checkHash);
  const live = new KeySet();
  let leases = 0;
  for await (const chunk of chunks) {
    const records = parser.push(chunk);
    for (const { key, value } of records) {
      const kind = kindOfKey(key);
      if (kind === RecordKind.lease) leases++;
      if (kind !== RecordKind.revision) continue;
      if (isTombstone(value)) live.delete(keyOf(keyBytesOf(value)));
      else live.add(keyOf(keyBytesOf(value)));
    }
    if (records.length > 0) await sink.records(records);
  }
  return { ...parser.end(), keys: live.size, leases };
}

/** Verifies a file and rejects as `readSnapshot` does. It counts no keys, so its memory does not grow with the file. */
export async function verifySnapshot(chunks: AsyncIterable<Uint8Array>): Promise<SnapshotHeader> {
  const parser = new SnapshotParser(ANY_PREFIX, true);
  for await (const chunk of chunks) parser.push(chunk);
  return parser.end();
}

const ANY_PREFIX = 0;
const END_MARK_BYTES = 4;
/** The end mark with its padding, which may reach into a second block, and the trailer. */
const MAX_TAIL_BYTES = 2 * BLOCK_BYTES + TRAILER_BYTES;

class SnapshotParser {
  private readonly hash: Hash = createHash('sha256');
  private readonly verifier = new RecordVerifier();
  private rest: Buffer = Buffer.alloc(0);
  /** Chunks that follow `rest`. They are joined only when they complete a record, so that no byte is copied often. */
  private waiting: Buffer[] = [];
  /** The bytes that the record at the beginning of `rest` still lacks. */
  private missing = 0;
  private header: SnapshotHeader | null = null;
  /** Bytes of the file that are processed and removed from `rest`. */
  private bytes = 0;
  private ended = false;

  constructor(
    private readonly prefix: number,
    private readonly checkHash: boolean,
  ) {}

  push(chunk: Uint8Array): StoreRecord[] {
    if (chunk.length < this.missing) {
      this.waiting.push(Buffer.from(chunk));
      this.missing -= chunk.length;
      return [];
    }
    this.rest = Buffer.concat([this.rest, ...this.waiting, chunk]);
    this.waiting = [];
    this.missing = 0;
    if (this.header === null && !this.takeHeader()) return [];
    const records: StoreRecord[] = [];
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
      const key = Buffer.alloc(1 + keyBytes, this.prefix);
      key.set(this.rest.subarray(at + RECORD_HEADER_BYTES, at + RECORD_HEADER_BYTES + keyBytes), 1);
      const value = this.rest.subarray(at + RECORD_HEADER_BYTES + keyBytes, at + size);
      const record = { key, value };
      this.verifier.add(record, this.bytes + at);
      records.push(record);
      at += size;
    }
    this.take(at);
    if (this.ended && this.rest.length > MAX_TAIL_BYTES) throw damaged(`it has data after its end at ${this.bytes}`);
    return records;
  }

  end(): Omit<SnapshotStatus, 'keys' | 'leases'> {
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
    const found = this.hash.digest();
    if (this.checkHash && !found.equals(trailer)) throw damaged('its hash is not the one at its end');
    this.verifier.end(header);
    return { ...header, bytes: this.bytes + TRAILER_BYTES, hash: found.toString('hex'), records: header.sum.records };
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
    if (typeof this.header?.sum?.records !== 'number') throw damaged('its header has no sum of the records');
    this.take(PREAMBLE_BYTES + size);
    return true;
  }

  private take(bytes: number): void {
    this.hash.update(this.rest.subarray(0, bytes));
    this.bytes += bytes;
    this.rest = this.rest.subarray(bytes);
  }
}

function foreign(): MvccError {
  const advice = '"ctl snapshot restore" converts it';
  return new MvccError('foreign-snapshot', `this is a snapshot of etcd, which has another format: ${advice}`);
}
