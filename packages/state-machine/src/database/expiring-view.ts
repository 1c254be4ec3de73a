/**
 * A snapshot of the store that closes itself when its consumer stalls. An open snapshot keeps deleted values on disk,
 * and a peer or a backup target may hang for any length of time.
 */
import { type StoreCursor, StoreError, type StoreRange, type StoreSnapshot } from '@understudy/store';

const MAX_IDLE_MS = 300_000;

export class ExpiringView implements StoreSnapshot {
  readonly #cursors = new Set<StoreCursor>();
  #timer: NodeJS.Timeout | undefined;
  #closed: StoreError | null = null;

  constructor(private readonly view: StoreSnapshot) {
    this.#renew();
  }

  /** After the expiry, this and all reads fail with StoreError `closed`. */
  cursor(range: StoreRange): StoreCursor {
    if (this.#closed !== null) throw this.#closed;
    const cursor = this.view.cursor(range);
    this.#cursors.add(cursor);
    return {
      next: (maxRecords, done) => {
        if (this.#closed !== null) return done(this.#closed, []);
        this.#renew();
        // If the view closes during the read, value files may be gone, and the result must not be used.
        cursor.next(maxRecords, (error, records) =>
          this.#closed === null ? done(error, records) : done(this.#closed, []),
        );
      },
      close: () => {
        if (this.#cursors.delete(cursor)) cursor.close();
      },
    };
  }

  close(): void {
    this.#close('the snapshot is closed');
  }

  #renew(): void {
    clearTimeout(this.#timer);
    const expire = (): void => this.#close(`the snapshot expired: it was not read for ${MAX_IDLE_MS / 1000} s`);
    this.#timer = setTimeout(expire, MAX_IDLE_MS).unref();
  }

  #close(reason: string): void {
    if (this.#closed !== null) return;
    this.#closed = new StoreError('closed', reason);
    clearTimeout(this.#timer);
    for (const cursor of this.#cursors) cursor.close();
    this.#cursors.clear();
    this.view.close();
  }
}
