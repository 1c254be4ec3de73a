/**
 * Makes a state that opens from the records of a damaged one, of which no other copy exists. Only the newest version of
 * each key is kept. If that is lost, a placeholder takes its place, with its revisions and a marker as value: so no older
 * value returns. It lacks the value and the lease, so the log may replay with other results than it had.
 *
 * Call `addIndex`, then `add` for every record, then `keep` for every intact one again, and last `finish`.
 */
import type { StoreRecord } from '@understudy/store';
import { bytesOf, END_OF_KEYS, keyOf } from '../contracts/key-bytes.js';
import { resolveOptions } from '../contracts/options.js';
import { applyDropList } from '../history/drop-list.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { kindOfKey, metaKey, readUint32, readUint53, revisionKey } from '../records/record-key.js';
import { RecordTally } from '../records/record-tally.js';
import { RecordKind, type RecordsSum } from '../records/records-sum.js';
import { decodeMeta, encodeMeta, type Meta } from '../records/state-record.js';
import {
  createRevisionOf,
  encodePut,
  isTombstone,
  keyBytesOf,
  mainOf,
  putSize,
  subOf,
  versionOf,
} from '../records/version-record.js';
import { FIRST_REVISION, KvState } from '../state/kv-state.js';
import { PieceReader } from '../storage/index-piece.js';
import { type LostRecord, SmallSalvage } from './small-salvage.js';

// These stand in the place of an entry's size. With any other size, only the saved index knows the version.
const INTACT = 1;
const CORRUPT = 2;
const MAX_GUESSED_KEY_BYTES = 4096;

export interface LostKey {
  readonly key: Uint8Array;
  /** The name is from the corrupt record. If it is garbled, the real key is missing or has an older value. */
  readonly isGuessed: boolean;
}

export class KvSalvage {
  /** The keys with placeholders; complete after `finish`. */
  readonly lostKeys: LostKey[] = [];
  /** Only its key index is used, for the newest version of each key. */
  private state: KvState;
  private readonly small: SmallSalvage;
  private readonly tally = new RecordTally();
  private meta: Meta = { revision: FIRST_REVISION, compacted: -1, scrubbed: -1 };
  /** The saved index names all versions up to this revision. */
  private indexedRevision = 0;
  private lastRevision = FIRST_REVISION;
  /** Records that are intact, or whose loss can be named. */
  private known = 0;
  private nameless = 0;

  constructor(private readonly prefix: number) {
    this.state = this.emptyState();
    this.small = new SmallSalvage(prefix);
  }

  get revision(): number {
    return Math.max(this.meta.revision, this.lastRevision);
  }

  get lostRecords(): readonly LostRecord[] {
    return this.small.lost;
  }

  /** The sum over all that `keep` has accepted and `finish` has returned. */
  get sum(): RecordsSum {
    return this.tally.value();
  }

  /** At least so many records are lost or surplus, without a name. `written` is their true number, if it is known. */
  unaccounted(written = this.known): number {
    return Math.max(this.nameless, Math.abs(written - this.known));
  }

  /** A saved index that is incomplete is ignored. */
  addIndex(pieces: Iterable<Uint8Array>, dropLists: Iterable<Uint8Array>): void {
    const state = this.emptyState();
    const reader = new PieceReader(state);
    const header = Array.from(pieces, (piece) => reader.add(piece)).at(-1);
    if (header?.isLast !== true) return;
    for (const list of dropLists) applyDropList(list, state, reader.sum);
    this.state = state;
    this.known = state.records;
    this.indexedRevision = header.revision;
    this.lastRevision = header.revision;
  }

  add(record: StoreRecord, isIntact: boolean): void {
    const kind = kindOfKey(record.key);
    if (kind === RecordKind.revision) {
      this.addVersion(record, isIntact);
      return;
    }
    if (kind !== null) this.known++;
    if (kind !== RecordKind.meta) this.small.add(record, isIntact);
    else if (isIntact) this.meta = decodeMeta(record.value);
  }

  /** Whether an intact record is the newest version of a key that exists. */
  keep(record: StoreRecord): boolean {
    const { key, value } = record;
    if (kindOfKey(key) !== RecordKind.revision) return false;
    const entry = this.state.index.get(keyOf(keyBytesOf(value)));
    const isKept = entry?.live === true && order(value, entry) === 0;
    if (isKept) this.tally.add(record);
    return isKept;
  }

  /** All other records of the new state. `marker` is the value of the placeholders. */
  *finish(marker: Uint8Array): Generator<StoreRecord> {
    const meta = { ...this.meta, revision: this.revision };
    const small = [{ key: metaKey(this.prefix), value: encodeMeta(meta) }, ...this.small.records()];
    for (const records of [small, this.placeholders(marker)]) {
      for (const record of records) {
        this.tally.add(record);
        yield record;
      }
    }
  }

  private addVersion({ key, value }: StoreRecord, isIntact: boolean): void {
    const [main, sub] = [readUint53(key, 2), readUint32(key, 10)];
    const isIndexed = main <= this.indexedRevision;
    if (isIndexed && !isIntact) return;
    const name = keyBytesOf(value);
    const hasName =
      mainOf(value) === main && subOf(value) === sub && name.length > 0 && name.length <= MAX_GUESSED_KEY_BYTES;
    if (!isIntact && !hasName) {
      this.nameless++;
      return;
    }
    if (!isIndexed) this.known++;
    this.lastRevision = Math.max(this.lastRevision, main);
    const found = this.state.index.get(keyOf(name));
    // A version that the index should know, and does not, has lost its deletion.
    if (found === undefined ? isIndexed : order(value, found) < 0) return;
    // The flag of a corrupt record may be the flipped bit, so its key is listed in any case.
    const [mark, status] = [2 * sub + Number(isIntact && isTombstone(value)), isIntact ? INTACT : CORRUPT];
    this.state.restore(keyOf(name), main, mark, createRevisionOf(value), versionOf(value), 0n, 0, status);
  }

  private *placeholders(marker: Uint8Array): Generator<StoreRecord> {
    const cursor = new KeyCursor(this.state.index, '', END_OF_KEYS);
    for (let entry = cursor.nextLive(); entry !== null; entry = cursor.nextLive()) {
      if (entry.size === INTACT) continue;
      const { main, mark, createRevision, version } = entry;
      const key = bytesOf(entry.key);
      this.lostKeys.push({ key, isGuessed: entry.size === CORRUPT });
      const value = Buffer.alloc(putSize(key, marker));
      encodePut(value, 0, main, mark >>> 1, Math.min(createRevision, main), Math.min(version, main), 0n, key, marker);
      yield { key: revisionKey(this.prefix, main, mark >>> 1), value };
    }
  }

  private emptyState(): KvState {
    // No value is ever read from this state.
    const state = new KvState({ store: { getSync: () => undefined }, prefix: this.prefix }, resolveOptions({}));
    state.changeCounts.forgetBefore(Number.POSITIVE_INFINITY);
    return state;
  }
}

/** Compares the version in a record with the newest one of an entry. */
function order(record: Uint8Array, { main, mark }: KeyEntry): number {
  return mainOf(record) - main || subOf(record) - (mark >>> 1);
}
