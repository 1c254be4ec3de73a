/** What the host gives to the state. */
import type { Store, StoreCursor } from '@understudy/store';
import type { Damage } from '../contracts/mvcc-error.js';
import type { RecordsSum } from '../records/records-sum.js';
import type { SavedIndex } from './indexed-records.js';

export interface MvccDeps {
  readonly store: Store;
  /** The first byte of every key that this state writes. The host may use all other keys of the store. */
  readonly prefix: number;
  /**
   * The sum that the host stored in its last applied record. Null if it stored none; there must then be no keys with
   * this prefix.
   */
  readonly expectedSum: RecordsSum | null;
  /**
   * The records with this prefix, in key order, if the host has them at hand while it writes them to the store: so they
   * are not read again. All must be in the store when `done` is called. Default: they are read from the store.
   */
  readonly records?: StoreCursor | undefined;
  /**
   * What `saveIndex` made last for this state, if the host has it: then only the records since are read, and `unread`
   * checks the others later. An index that does not fit the store is ignored.
   */
  readonly savedIndex?: SavedIndex | undefined;
  /**
   * Called when any read finds a damaged record, before the error is thrown or reported. No saved index may be used from
   * then on, so that the next opening reads every record. Do that before returning: the error may end the process.
   */
  readonly onDamagedRecord?: (() => void) | undefined;
  /**
   * For a host that repairs records: see `Mvcc.stored`. Its store must check what it returns with `verifyRecord`, and
   * fail with MvccError `damaged-record`. This is called for what only the index can tell: a missing or outdated record.
   * A watch that needs a damaged record then waits for `Mvcc.retryWatches`, and `onFailure` is not called for it.
   */
  readonly onCorruption?: ((damage: Damage) => void) | undefined;
  /** Called if there is work for `step`, and there was none before. Any method may call it: only schedule `step` in it. */
  readonly onWork?: (() => void) | undefined;
  /**
   * Called if a read of history for a watch fails, with StoreError or MvccError `damaged-record`. The state must then
   * be deleted. Without this callback, the error is thrown in the store's callback.
   */
  readonly onFailure?: ((error: Error) => void) | undefined;
}
