/**
 * The format of a saved key index: pieces with some thousand keys each, in key order. The checksum of a piece protects
 * what it says of its keys. Which versions there are is proved by the sum over all records. Each piece has the checksum
 * of the one before it, so that pieces of two saves do not fit together.
 *
 * A piece is a header, the rows and the names of a `KeyPage`, and a note for each key with a lease or older versions.
 * The last note may be for the row after the last one: it has versions of the next key, whose history does not fit.
 * All numbers are little-endian, revisions are doubles.
 */
import { crc32 } from 'node:zlib';
import { ByteList, viewOf } from '../collections/byte-list.js';
import type { KeyValue } from '../contracts/key-value.js';
import { KeyEntry } from '../key-index/key-entry.js';
import { MAX_NAME_BYTES, MAX_ROWS, ROW_BYTES, Row } from '../key-index/key-page.js';
import { RecordKind, RunningSum } from '../records/records-sum.js';
import type { KvState } from '../state/kv-state.js';

const FORMAT_VERSION = 3;

enum Header {
  formatVersion = 0,
  /** CRC-32 of everything after it: Node has that one in native code, which is fast from the first call on. */
  checksum = 4,
  piece = 8,
  isLast = 12,
  revision = 16,
  previous = 24,
  rows = 28,
  nameBytes = 32,
  /** These four are over the versions in the piece. */
  recordBytes = 36,
  records = 44,
  sumHigh = 48,
  sumLow = 52,
}
const HEADER_BYTES = 56;
/** Row, number of older versions, lease. */
const NOTE_BYTES = 16;
/** Main, mark, checksum, size. */
const VERSION_BYTES = 20;

export interface PieceHeader {
  /** Counted from 0. */
  readonly piece: number;
  readonly isLast: boolean;
  /** The index has all versions up to this revision, and none after it. */
  readonly revision: number;
}

/** What a row has of a key's newest version, beyond what is known of every version. */
export type Newest = Pick<KeyValue, 'createRevision' | 'version' | 'lease'>;

export class PieceWriter {
  private readonly rows = new ByteList();
  private readonly names = new ByteList();
  private readonly notes = new ByteList();
  private readonly piece = new ByteList();
  private sum = new RunningSum();
  private recordBytes = 0;
  /** The checksum of the last piece. */
  private previous = 0;

  get hasRoom(): boolean {
    return this.rows.length < MAX_ROWS * ROW_BYTES && this.names.length < MAX_NAME_BYTES;
  }

  /** Adds a key with its versions from position `from` to `newest`. Those before must be at the end of earlier pieces. */
  add(entry: KeyEntry, from: number, newest: number, { createRevision, version, lease }: Newest): void {
    if (newest > 0 || lease !== 0n) this.addNote(entry, from, newest, lease);
    const nameAt = this.names.extend(entry.keyLength);
    entry.copyKey(this.names.bytes, nameAt);
    const at = this.rows.extend(ROW_BYTES);
    const { view } = this.rows;
    view.setFloat64(at + Row.main, entry.mainAt(newest), true);
    view.setFloat64(at + Row.createRevision, createRevision, true);
    view.setFloat64(at + Row.version, version, true);
    view.setUint32(at + Row.mark, entry.markAt(newest), true);
    view.setInt32(at + Row.checksum, entry.checksumAt(newest), true);
    view.setUint32(at + Row.size, entry.sizeAt(newest), true);
    view.setUint32(at + Row.nameAt, nameAt, true);
    view.setUint32(at + Row.nameLength, entry.keyLength, true);
    this.count(entry, newest);
  }

  /** Adds the versions from position `from` to below `to` of the key that is added next. */
  addNote(entry: KeyEntry, from: number, to: number, lease = 0n): void {
    const noteAt = this.notes.extend(NOTE_BYTES + (to - from) * VERSION_BYTES);
    const { view } = this.notes;
    view.setUint32(noteAt, this.rows.length / ROW_BYTES, true);
    view.setUint32(noteAt + 4, to - from, true);
    view.setBigInt64(noteAt + 8, lease, true);
    for (let position = from, at = noteAt + NOTE_BYTES; position < to; position++, at += VERSION_BYTES) {
      view.setFloat64(at, entry.mainAt(position), true);
      view.setUint32(at + 8, entry.markAt(position), true);
      view.setInt32(at + 12, entry.checksumAt(position), true);
      view.setUint32(at + 16, entry.sizeAt(position), true);
      this.count(entry, position);
    }
  }

  /** Returns the piece, valid until the next one is taken, and begins that. */
  take(header: PieceHeader): Uint8Array {
    const { piece } = this;
    this.writeHeader(header);
    piece.length = HEADER_BYTES;
    for (const section of [this.rows, this.names, this.notes]) {
      const at = piece.extend(section.length);
      piece.bytes.set(section.written, at);
      section.length = 0;
    }
    this.previous = crc32(piece.written.subarray(Header.piece));
    piece.view.setUint32(Header.checksum, this.previous, true);
    this.sum = new RunningSum();
    this.recordBytes = 0;
    return piece.written;
  }

  private writeHeader({ piece, isLast, revision }: PieceHeader): void {
    const { view } = this.piece;
    const { high, low, records } = this.sum.value();
    view.setUint32(Header.formatVersion, FORMAT_VERSION, true);
    view.setUint32(Header.piece, piece, true);
    view.setUint32(Header.isLast, isLast ? 1 : 0, true);
    view.setFloat64(Header.revision, revision, true);
    view.setUint32(Header.previous, this.previous, true);
    view.setUint32(Header.rows, this.rows.length / ROW_BYTES, true);
    view.setUint32(Header.nameBytes, this.names.length, true);
    view.setFloat64(Header.recordBytes, this.recordBytes, true);
    view.setUint32(Header.records, records, true);
    view.setUint32(Header.sumHigh, high, true);
    view.setUint32(Header.sumLow, low, true);
  }

  private count(entry: KeyEntry, position: number): void {
    this.sum.add(RecordKind.revision, entry.mainAt(position), entry.subAt(position), entry.checksumAt(position));
    this.recordBytes += entry.sizeAt(position);
  }
}

/** Adds pieces, in their order, to a state that has its leases and no keys yet. */
export class PieceReader {
  /** Over the versions that were added. */
  readonly sum = new RunningSum();
  /** The header and the checksum of the last piece. */
  private last: PieceHeader | null = null;
  private previous = 0;
  /** Versions of the next key that were at the end of earlier pieces. */
  private carried: DataView[] = [];

  constructor(private readonly state: KvState) {}

  /** Null, and nothing is added, if the piece is damaged, has another format, or is not the next one of the same save. */
  add(bytes: Uint8Array): PieceHeader | null {
    const header = this.nextHeader(bytes);
    if (header === null) return null;
    const { state } = this;
    const view = viewOf(bytes);
    const namesAt = HEADER_BYTES + view.getUint32(Header.rows, true) * ROW_BYTES;
    const notesAt = namesAt + view.getUint32(Header.nameBytes, true);
    const page = state.index.append(bytes.subarray(HEADER_BYTES, namesAt), bytes.subarray(namesAt, notesAt));
    for (let at = notesAt; at < bytes.length;) {
      const row = view.getUint32(at, true);
      const end = at + NOTE_BYTES + view.getUint32(at + 4, true) * VERSION_BYTES;
      if (row < page.length) this.complete(new KeyEntry(page, row), view, at, end);
      else this.carried.push(viewOf(new Uint8Array(bytes.subarray(at + NOTE_BYTES, end))));
      at = end;
    }
    for (let row = 0; row < page.length; row++) this.countChanges(new KeyEntry(page, row));
    const records = view.getUint32(Header.records, true);
    this.sum.merge({ high: view.getUint32(Header.sumHigh, true), low: view.getUint32(Header.sumLow, true), records });
    state.records += records;
    state.bytes += view.getFloat64(Header.recordBytes, true);
    this.last = header;
    this.previous = view.getUint32(Header.checksum, true);
    return header;
  }

  private countChanges(entry: KeyEntry): void {
    for (let position = entry.newest; position >= 0; position--) this.state.changeCounts.add(entry.mainAt(position));
  }

  private nextHeader(bytes: Uint8Array): PieceHeader | null {
    if (bytes.length < HEADER_BYTES) return null;
    const view = viewOf(bytes);
    if (view.getUint32(Header.formatVersion, true) !== FORMAT_VERSION) return null;
    if (view.getUint32(Header.checksum, true) !== crc32(bytes.subarray(Header.piece))) return null;
    if (view.getUint32(Header.previous, true) !== this.previous) return null;
    const piece = view.getUint32(Header.piece, true);
    const revision = view.getFloat64(Header.revision, true);
    const follows = this.last === null ? piece === 0 : piece === this.last.piece + 1 && revision === this.last.revision;
    return follows ? { piece, isLast: view.getUint32(Header.isLast, true) === 1, revision } : null;
  }

  /** Gives a key what the note from `at` to `end` has. */
  private complete(entry: KeyEntry, view: DataView, at: number, end: number): void {
    if (this.carried.length > 0) {
      for (const versions of this.carried.splice(0)) addVersions(entry, versions, 0, versions.byteLength);
    }
    addVersions(entry, view, at + NOTE_BYTES, end);
    const { leases } = this.state;
    const lease = view.getBigInt64(at + 8, true);
    if (lease !== 0n) leases.attach(entry, leases.get(lease) ?? null);
  }
}

function addVersions(entry: KeyEntry, view: DataView, from: number, to: number): void {
  for (let at = from; at < to; at += VERSION_BYTES) {
    const mark = view.getUint32(at + 8, true);
    entry.addOlder(view.getFloat64(at, true), mark, view.getInt32(at + 12, true), view.getUint32(at + 16, true));
  }
}
