/** A snapshot of a LevelDB store. The store freezes its view a little later, and the cursors wait for that. */
import { toStoreError } from './level-errors.js';
import type { StoreCursor, StoreRange, StoreRecord, StoreSnapshot } from './store.js';
import { StoreError } from './store-error.js';

export interface FrozenView extends StoreSnapshot {
  /** Throws StoreError `closed` if the store is. */
  assertOpen(): void;
}

export class LevelSnapshot implements StoreSnapshot {
  #isClosed = false;

  constructor(
    private readonly frozen: Promise<FrozenView>,
    private readonly directory: string,
  ) {}

  cursor(range: StoreRange): StoreCursor {
    const opened = this.frozen.then((view) => view.cursor(range));
    const close = (): void => void opened.then((cursor) => cursor.close(), ignore);
    // `next` reports a failure.
    opened.catch(ignore);
    return {
      next: (maxRecords, done) =>
        void this.#read(opened, maxRecords).then(
          (records) => done(null, records),
          (error: unknown) => done(toStoreError(error, `read from ${this.directory}`), []),
        ),
      close,
    };
  }

  close(): void {
    this.#isClosed = true;
    this.frozen.then((view) => view.close(), ignore);
  }

  async #read(opened: Promise<StoreCursor>, maxRecords: number): Promise<readonly StoreRecord[]> {
    const [view, cursor] = [await this.frozen, await opened];
    const reading = new Promise<readonly StoreRecord[]>((resolve, reject) =>
      cursor.next(maxRecords, (error, records) => (error === null ? resolve(records) : reject(error))),
    );
    // LevelDB may delete the tables of a closed view, and that must not look like damage.
    return reading.finally(() => {
      view.assertOpen();
      if (this.#isClosed) throw new StoreError('closed', `read on a closed snapshot of ${this.directory}`);
    });
  }
}

function ignore(): void {}
