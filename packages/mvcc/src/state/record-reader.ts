/**
 * Reads the record of a version from the unflushed log, the cache or the store. A record from the store is compared
 * with the checksum in the index, so that a damaged, outdated or misplaced one is never returned.
 */
import type { Store } from '@understudy/store';
import { type Damage, MvccError } from '../contracts/mvcc-error.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import type { KeyTable } from '../key-index/key-table.js';
import { revisionKey } from '../records/record-key.js';
import { checksumOf, faultOf } from '../records/version-record.js';
import { type CacheSize, RecordCache } from './record-cache.js';
import type { Segment, UnflushedLog } from './unflushed-log.js';

/** The part of `MvccDeps` that reads need. */
export interface ReaderDeps {
  readonly store: Pick<Store, 'getSync'>;
  readonly prefix: number;
  readonly onDamagedRecord?: (() => void) | undefined;
  readonly onCorruption?: ((damage: Damage) => void) | undefined;
}

export class RecordReader {
  private readonly cache: RecordCache;

  constructor(
    private readonly deps: ReaderDeps,
    private readonly log: UnflushedLog,
    private readonly keys: KeyTable,
    cacheSize: CacheSize,
  ) {
    this.cache = new RecordCache(keys, cacheSize);
  }

  /** A view, valid until the next call of any method. Throws MvccError `damaged-record`, StoreError. */
  peek(entry: KeyEntry, position: number): Uint8Array {
    return this.inMemory(entry, position) ?? this.stored(entry, position);
  }

  /** Bytes that stay valid. Throws MvccError `damaged-record`, StoreError. */
  copy(entry: KeyEntry, position: number): Uint8Array {
    const view = this.inMemory(entry, position);
    return view === null ? this.stored(entry, position) : Buffer.from(view);
  }

  /** Called when records of a segment are flushed, before their memory is reused. Caches the newest record of each key. */
  release(segment: Segment, from: number, to: number): void {
    for (let at = from; at < to; at++) {
      const id = segment.keyIds.at(at) as number;
      if (!this.keys.isLive(id)) continue;
      const entry = this.keys.entry(id);
      if (entry.main < segment.first || entry.main >= segment.end) continue;
      if (segment.startOf(entry.main) + (entry.mark >>> 1) !== at) continue;
      const view = segment.view(at);
      if (view !== null) this.cache.add(entry, view, 'write');
    }
  }

  /** Like `peek`; null if the store would have to be read. */
  inMemory(entry: KeyEntry, position: number): Uint8Array | null {
    if (!entry.isNewest(position)) return this.log.view(entry.mainAt(position), entry.subAt(position));
    return entry.main >= this.log.first ? this.log.view(entry.main, entry.mark >>> 1) : this.cache.view(entry);
  }

  private stored(entry: KeyEntry, position: number): Uint8Array {
    const main = entry.mainAt(position);
    const sub = entry.subAt(position);
    const { store, prefix, onCorruption } = this.deps;
    const key = revisionKey(prefix, main, sub);
    const record = this.log.copied.get(main, sub) ?? store.getSync(key);
    if (record === undefined) throw this.damaged(key, `version ${main}.${sub} is missing in the database`);
    // The store of a host that repairs has verified the checksum.
    const isIntact = onCorruption !== undefined || faultOf(record) === null;
    if (!isIntact || checksumOf(record) !== entry.checksumAt(position)) {
      throw this.damaged(key, `version ${main}.${sub} in the database is not what was written`);
    }
    if (entry.isNewest(position) && entry.live) this.cache.add(entry, record, 'read');
    return record;
  }

  private damaged(key: Uint8Array, message: string): MvccError {
    this.deps.onDamagedRecord?.();
    this.deps.onCorruption?.({ kind: 'bad-record', key: Buffer.from(key).toString('hex'), message });
    return new MvccError('damaged-record', message);
  }
}
