/**
 * A store in an `abstract-level` database or sublevel that its owner has opened, and will close. It reads and writes
 * bytes, whatever the encodings of the database are.
 */
import { toStoreError } from './level-errors.js';
import type { Done, Store, StoreCursor, StoreRange, StoreWrite } from './store.js';
import { StoreError } from './store-error.js';
import { afterDriveFlush } from './sync.js';

/** What is used of a database or sublevel of `abstract-level` 3, such as those of `level` 10. */
export interface LevelDatabase {
  readonly supports: object;
  /** A sublevel has these: the database that it is in, and the beginning of its keys there. */
  readonly db?: object;
  readonly prefix?: string;
  open(options: { passive: boolean }): Promise<void>;
  getSync(key: Uint8Array, options: object): unknown;
  batch(writes: StoreWrite[], options: object): Promise<void>;
  iterator(options: object): { nextv(size: number): Promise<[unknown, unknown][]>; close(): Promise<void> };
  clear(options: object): Promise<void>;
}

type Borrowed = Pick<Store, 'getSync' | 'batch' | 'cursor' | 'clear' | 'close'>;

const BYTES = { keyEncoding: 'view', valueEncoding: 'view' } as const;
const READ_AHEAD_BYTES = 128 * 1024;

/** The prefixes that are borrowed, by database: two sublevels of one name are two objects with the same records. */
const borrowedPrefixes = new WeakMap<object, Set<string>>();

/**
 * Waits until `db` is open. Closing the result leaves it open. Rejects with StoreError: `locked` if it is borrowed
 * already, `closed`, `invalid-argument` if it has no `getSync`.
 */
export async function borrowLevel(db: LevelDatabase): Promise<Borrowed> {
  if ((db?.supports as { getSync?: boolean } | undefined)?.getSync !== true) {
    throw new StoreError('invalid-argument', 'db must be a database of abstract-level 3 that supports getSync');
  }
  const { db: root = db, prefix = '' } = db;
  const name = prefix === '' ? 'the database' : `the sublevel ${prefix}`;
  await db.open({ passive: true }).catch((error: unknown) => {
    throw toStoreError(error, `use ${name}`);
  });
  const prefixes = borrowedPrefixes.get(root) ?? new Set();
  if (prefixes.has(prefix)) throw new StoreError('locked', `${name} is in use in this process`);
  borrowedPrefixes.set(root, prefixes.add(prefix));
  return new BorrowedLevel(db, name, folderOf(root), () => prefixes.delete(prefix));
}

/** Null for a database without files, such as one in memory. */
function folderOf(root: object): string | null {
  return 'location' in root && typeof root.location === 'string' ? root.location : null;
}

class BorrowedLevel implements Borrowed {
  readonly #db: LevelDatabase;
  readonly #name: string;
  readonly #folder: string | null;
  readonly #giveBack: () => void;
  // Each settles after the last call of its kind, and never rejects.
  #batches: Promise<void> = Promise.resolve();
  #clears: Promise<void> = Promise.resolve();
  #closing: Promise<void> | null = null;

  constructor(db: LevelDatabase, name: string, folder: string | null, giveBack: () => void) {
    this.#db = db;
    this.#name = name;
    this.#folder = folder;
    this.#giveBack = giveBack;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#read('get from', () => this.#db.getSync(key, BYTES) as Uint8Array | undefined);
  }

  batch(writes: readonly StoreWrite[], { sync }: { readonly sync: boolean }, done: Done): void {
    // A database in memory keeps the bytes that it is given.
    const copies = writes.map(copyOf);
    const write = (): Promise<void> => {
      const written = this.#db.batch(copies, { ...BYTES, sync });
      return this.#folder === null ? written : afterDriveFlush(written, { sync }, this.#folder);
    };
    this.#batches = this.#after(this.#batches, `batch of ${writes.length} writes to`, write, done);
  }

  clear(range: StoreRange, done: Done): void {
    this.#clears = this.#after(this.#clears, 'clear in', () => this.#db.clear({ ...range, ...BYTES }), done);
  }

  cursor(range: StoreRange): StoreCursor {
    const options = { ...range, ...BYTES, highWaterMarkBytes: READ_AHEAD_BYTES, fillCache: false };
    const iterator = this.#read('cursor in', () => this.#db.iterator(options));
    return {
      next: (maxRecords, done) => {
        iterator.nextv(maxRecords).then(
          (found) => done(null, found.map(recordOf)),
          (error: unknown) => done(toStoreError(error, `read from ${this.#name}`), []),
        );
      },
      close: () => void iterator.close().catch(() => {}),
    };
  }

  close(done: Done): void {
    this.#closing ??= Promise.all([this.#batches, this.#clears]).then(this.#giveBack);
    this.#closing.then(() => done(null));
  }

  #read<T>(doing: string, read: () => T): T {
    try {
      if (this.#closing !== null) throw this.#closedError(doing);
      return read();
    } catch (error) {
      throw toStoreError(error, `${doing} ${this.#name}`);
    }
  }

  #after(earlier: Promise<void>, doing: string, write: () => Promise<void>, done: Done): Promise<void> {
    const work = this.#closing === null ? earlier.then(write) : Promise.reject(this.#closedError(doing));
    work.then(
      () => done(null),
      (error: unknown) => done(toStoreError(error, `${doing} ${this.#name}`)),
    );
    return work.catch(() => {});
  }

  #closedError(doing: string): StoreError {
    return new StoreError('closed', `${doing} ${this.#name} after close`);
  }
}

function copyOf(write: StoreWrite): StoreWrite {
  const key = Buffer.from(write.key);
  return write.type === 'put' ? { type: 'put', key, value: Buffer.from(write.value) } : { type: 'del', key };
}

function recordOf([key, value]: [unknown, unknown]): { key: Uint8Array; value: Uint8Array } {
  return { key: key as Uint8Array, value: value as Uint8Array };
}
