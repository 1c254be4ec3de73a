/**
 * The ordered store of a state, which can be replaced while it is in use. LevelDB cannot drop a corrupt table, and
 * refuses all writes once it has tried to merge one. During a replacement, writes go to the new store, reads of single
 * keys fall back to the former one, and new cursors fail. Open snapshots go on reading the former store.
 */
import type {
  Done,
  Store,
  StoreBatch,
  StoreCursor,
  StoreError,
  StoreRange,
  StoreSnapshot,
  StoreWrite,
} from '@understudy/store';
import { corruptionError, type Finding } from './finding.js';
import { closeStore } from './store-calls.js';

const REPLACING = 'the state is being rebuilt after corruption';
const FAILING_CURSOR: StoreCursor = {
  next: (_maxRecords, done) => queueMicrotask(() => done(corruptionError(REPLACING), [])),
  close: () => undefined,
};

export class ReplaceableStore implements Store {
  /** While it is set, errors that corruption may cause are reported here, and become a `corruptionError`. */
  onFinding: ((finding: Finding) => void) | null = null;
  #active: Store;
  /** Set during a replacement. It gets no more writes, so a crash falls back to it. */
  #former: Store | null = null;
  /** The open snapshots, each with its store and a promise for its end. */
  readonly #snapshots = new Map<StoreSnapshot, { readonly store: Store; readonly closed: Promise<void> }>();
  /** Replaced stores that are not closed yet. */
  readonly #retired = new Set<Store>();

  constructor(store: Store) {
    this.#active = store;
  }

  /** No write may be running. */
  beginReplacement(empty: Store): void {
    this.#former = this.#active;
    this.#retired.add(this.#active);
    this.#active = empty;
  }

  /** Takes effect at once. Resolves when the former store is closed, which waits for its snapshots. */
  async endReplacement(): Promise<void> {
    const former = this.#former as Store;
    this.#former = null;
    for (const { store, closed } of [...this.#snapshots.values()]) if (store === former) await closed;
    await closeStore(former);
    this.#retired.delete(former);
  }

  /** Throws during a replacement, when the store is neither complete nor the one that a start would open. */
  assertComplete(): void {
    if (this.#former !== null) throw corruptionError(REPLACING);
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#get(this.#active, key) ?? (this.#former === null ? undefined : this.#get(this.#former, key));
  }

  batch(writes: readonly StoreWrite[], options: { readonly sync: boolean }, done: Done): void {
    this.#active.batch(writes, options, this.#afterWrite(done));
  }

  startBatch(): StoreBatch {
    const batch = this.#active.startBatch();
    return {
      add: (writes) => batch.add(writes),
      write: (options, done) => batch.write(options, this.#afterWrite(done)),
    };
  }

  cursor(range: StoreRange): StoreCursor {
    return this.#former === null ? this.#cursor(this.#active, this.#active, range) : FAILING_CURSOR;
  }

  snapshot(): StoreSnapshot {
    this.assertComplete();
    const store = this.#active;
    const snapshot = store.snapshot();
    let onClose = (): void => undefined;
    const closed = new Promise<void>((resolve) => {
      onClose = resolve;
    });
    this.#snapshots.set(snapshot, { store, closed });
    return {
      cursor: (range) => this.#cursor(store, snapshot, range),
      close: () => {
        snapshot.close();
        this.#snapshots.delete(snapshot);
        onClose();
      },
    };
  }

  clear(range: StoreRange, done: Done): void {
    this.#active.clear(range, this.#afterWrite(done));
  }

  reclaim(range: StoreRange, done: Done): void {
    this.#active.reclaim(range, this.#afterWrite(done));
  }

  close(done: Done): void {
    Promise.all([this.#active, ...this.#retired].map(closeStore)).then(() => done(null), done);
  }

  #get(store: Store, key: Uint8Array): Uint8Array | undefined {
    try {
      return store.getSync(key);
    } catch (error) {
      throw this.#classify(store, error as Error, 'read', key);
    }
  }

  #cursor(store: Store, view: Pick<Store, 'cursor'>, range: StoreRange): StoreCursor {
    const cursor = view.cursor(range);
    return {
      next: (maxRecords, done) =>
        cursor.next(maxRecords, (error, records) => done(error && this.#classify(store, error, 'read'), records)),
      close: () => cursor.close(),
    };
  }

  #afterWrite(done: Done): Done {
    const store = this.#active;
    return (error) => done(error && this.#classify(store, error, 'write'));
  }

  /** An I/O error of a read may be a bad sector. After that of a write the outcome is unknown, and it stays fatal. */
  #classify(store: Store, error: Error, doing: 'read' | 'write', key?: Uint8Array): Error {
    const { code, message } = error as StoreError;
    const isActive = store === this.#active;
    if (!isActive && key === undefined) return corruptionError(REPLACING);
    if (this.onFinding === null || (code !== 'corrupted' && (code !== 'io' || doing === 'write'))) return error;
    this.onFinding({ detail: message, key, needsRebuild: isActive && code === 'corrupted' });
    return corruptionError(message);
  }
}
