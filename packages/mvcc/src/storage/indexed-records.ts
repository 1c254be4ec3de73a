/**
 * The records of a state in key order, for an opening with a saved index: the versions that the index has are not read,
 * but restored from it. If `unread` is null at the end, the index was missing, damaged or of another time: the state
 * must then be opened without it, whatever was found.
 */
import type { Store, StoreCursor, StoreRecord } from '@understudy/store';
import { applyDropList } from '../history/drop-list.js';
import { revisionKey, stateRange } from '../records/record-key.js';
import type { RecordsSum, RunningSum } from '../records/records-sum.js';
import type { KvState } from '../state/kv-state.js';
import { PieceReader } from './index-piece.js';

/** Where the host keeps the pieces of `Mvcc.saveIndex`. */
export interface SavedIndex {
  /** Piece `piece`, counted from 0, as it was written; null if it cannot be read. */
  read(piece: number, done: (bytes: Uint8Array | null) => void): void;
  /** The results of `FlushWalk.dropList` since the index was saved, counted from 0; null after the last one. */
  readDropList?(list: number, done: (bytes: Uint8Array | null) => void): void;
}

const NO_RECORDS: readonly StoreRecord[] = [];

export class IndexedRecords implements StoreCursor {
  /** Meta record and leases; then, once the index is restored, what follows its last version. */
  private cursor: StoreCursor;
  /** The last revision of the index; null until it is restored. */
  private revision: number | null = null;
  private readonly pieces: PieceReader;

  constructor(
    private readonly store: Store,
    private readonly prefix: number,
    private readonly index: SavedIndex,
    private readonly state: KvState,
    /** Over all records; the versions of the index are added to it. */
    private readonly sum: RunningSum,
  ) {
    this.pieces = new PieceReader(state);
    const { gte } = stateRange(prefix);
    this.cursor = store.cursor({ ...(gte && { gte }), lt: revisionKey(prefix, 0, 0) });
  }

  /** The versions that were not read; null if the index was not used. */
  get unread(): { readonly revision: number; readonly sum: RecordsSum } | null {
    return this.revision === null ? null : { revision: this.revision, sum: this.pieces.sum.value() };
  }

  next(maxRecords: number, done: (error: Error | null, records: readonly StoreRecord[]) => void): void {
    this.cursor.next(maxRecords, (error, records) => {
      if (error !== null || records.length > 0 || this.revision !== null) done(error, records);
      else this.restore(0, (isRestored) => (isRestored ? this.next(maxRecords, done) : done(null, NO_RECORDS)));
    });
  }

  close(): void {
    this.cursor.close();
  }

  private restore(piece: number, done: (isRestored: boolean) => void): void {
    this.index.read(piece, (bytes) => {
      const header = bytes === null ? null : this.pieces.add(bytes);
      if (header === null) done(false);
      else if (!header.isLast) this.restore(piece + 1, done);
      else {
        this.drop(0, () => {
          this.readAfter(header.revision);
          done(true);
        });
      }
    });
  }

  private drop(list: number, done: () => void): void {
    if (this.index.readDropList === undefined) {
      done();
      return;
    }
    this.index.readDropList(list, (bytes) => {
      if (bytes === null) return done();
      applyDropList(bytes, this.state, this.pieces.sum);
      this.drop(list + 1, done);
    });
  }

  private readAfter(revision: number): void {
    this.sum.merge(this.pieces.sum.value());
    this.revision = revision;
    this.cursor.close();
    const { lt } = stateRange(this.prefix);
    this.cursor = this.store.cursor({ gte: revisionKey(this.prefix, revision + 1, 0), ...(lt && { lt }) });
  }
}
