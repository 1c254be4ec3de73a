/**
 * The hash that etcd's HashKV gives for the same history at its last revision: CRC32C over the entries of its bucket
 * `key`, each a revision and a `KeyValue` in protobuf. Of the compacted revisions, only versions that are still live count.
 */
import { crc32c, type StoreRecord } from '@understudy/store';
import { keyOf } from '../contracts/key-bytes.js';
import { kindOfKey, writeUint53 } from '../records/record-key.js';
import { RecordKind } from '../records/records-sum.js';
import * as version from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

const BUCKET = Buffer.from('key');
const SEPARATOR = '_'.charCodeAt(0);
const TOMBSTONE = 't'.charCodeAt(0);
/** Of the fields of `KeyValue`, with their wire types. */
const Tag = { key: 0x0a, createRevision: 0x10, modRevision: 0x18, version: 0x20, value: 0x2a, lease: 0x30 } as const;

export class EtcdHash {
  private crc = crc32c(BUCKET);
  /** What comes before a key, between it and the value, or after that; `length` bytes of it are not hashed yet. */
  private readonly head = Buffer.alloc(64);
  private length = 0;
  private readonly compacted: number;
  /** The revision at which a compacted version must be live. */
  private readonly liveAt: number;

  /**
   * `bumpRevision` is that of the entry without a key by which `etcdutl snapshot restore --bump-revision` has raised
   * etcd's revision; 0 if there is none. etcd takes it for a key that lives for ever.
   */
  constructor(
    private readonly state: KvState,
    private bumpRevision: number,
  ) {
    this.compacted = state.compacted;
    // If no key is live, etcd filters nothing, and hashes what its compaction has left.
    this.liveAt = state.index.live === 0 && bumpRevision === 0 ? state.compacted : state.revision;
  }

  /** Takes all records of the store, in its order. */
  add(records: readonly StoreRecord[]): void {
    for (const { key, value } of records) {
      if (kindOfKey(key) !== RecordKind.revision) continue;
      const [main, sub] = [version.mainOf(value), version.subOf(value)];
      if (main > this.bumpRevision) this.addBump();
      if (main > this.compacted || this.isKept(value, main, sub)) this.addVersion(value, main, sub);
    }
  }

  /** A uint32. */
  end(): number {
    this.addBump();
    this.drain();
    return this.crc;
  }

  private isKept(record: Uint8Array, main: number, sub: number): boolean {
    const entry = this.state.index.get(keyOf(version.keyBytesOf(record)));
    const at = entry?.positionAt(this.liveAt) ?? -1;
    return entry !== undefined && at >= 0 && entry.liveAt(at) && entry.mainAt(at) === main && entry.subAt(at) === sub;
  }

  private addBump(): void {
    if (this.bumpRevision !== 0) this.addRevision(this.bumpRevision, 0);
    this.bumpRevision = 0;
  }

  private addVersion(record: Uint8Array, main: number, sub: number): void {
    const isTombstone = version.isTombstone(record);
    this.addRevision(main, sub);
    if (isTombstone) this.head[this.length++] = TOMBSTONE;
    this.addBytes(Tag.key, version.keyBytesOf(record));
    if (isTombstone) return;
    this.addNumber(Tag.createRevision, version.createRevisionOf(record));
    this.addNumber(Tag.modRevision, main);
    this.addNumber(Tag.version, version.versionOf(record));
    this.addBytes(Tag.value, version.valueBytesOf(record));
    this.addLease(version.leaseOf(record));
  }

  private addRevision(main: number, sub: number): void {
    this.drain();
    writeUint53(this.head, main, 0);
    this.head[8] = SEPARATOR;
    writeUint53(this.head, sub, 9);
    this.length = 17;
  }

  private addBytes(tag: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.addNumber(tag, bytes.length);
    this.drain();
    this.crc = crc32c(bytes, this.crc);
  }

  private addNumber(tag: number, value: number): void {
    this.head[this.length++] = tag;
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.head[this.length++] = (rest % 0x80) | 0x80;
    this.head[this.length++] = rest;
  }

  private addLease(id: bigint): void {
    if (id === 0n) return;
    this.head[this.length++] = Tag.lease;
    let rest = BigInt.asUintN(64, id);
    for (; rest >= 0x80n; rest >>= 7n) this.head[this.length++] = Number(rest & 0x7fn) | 0x80;
    this.head[this.length++] = Number(rest);
  }

  private drain(): void {
    this.crc = crc32c(this.head, this.crc, 0, this.length);
    this.length = 0;
  }
}
