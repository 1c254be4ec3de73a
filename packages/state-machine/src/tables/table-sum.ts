/**
 * An order-independent checksum over the rows of the small tables, like the one that mvcc keeps over its records. It
 * detects lost and outdated rows when the database is opened. Each flush updates it.
 */
import { crc32c, type StoreRecord, type StoreWrite } from '@understudy/store';

export interface TableSum {
  readonly rows: number;
  /** The sum of the rows' checksums, modulo 2^32. */
  readonly sum: number;
}

export const EMPTY_TABLE_SUM: TableSum = Object.freeze({ rows: 0, sum: 0 });

export function checksumOfRow({ key, value }: StoreRecord): number {
  return crc32c(value, crc32c(key));
}

export class RunningTableSum {
  /** Each row with its checksum, by its key in hexadecimal. */
  readonly #rows = new Map<string, { readonly value: Uint8Array; readonly checksum: number }>();
  #sum = 0;

  add({ key, value }: StoreRecord): void {
    const name = Buffer.from(key).toString('hex');
    const checksum = checksumOfRow({ key, value });
    this.#sum = (this.#sum - (this.#rows.get(name)?.checksum ?? 0) + checksum) >>> 0;
    this.#rows.set(name, { value: new Uint8Array(value), checksum });
  }

  /** Adds the writes of a flush. */
  apply(writes: readonly StoreWrite[]): void {
    for (const write of writes) {
      if (write.type === 'put') this.add(write);
      else this.#remove(write.key);
    }
  }

  /** What the store has, or would have if it were intact. */
  rows(): StoreRecord[] {
    return Array.from(this.#rows, ([name, { value }]) => ({ key: Buffer.from(name, 'hex'), value }));
  }

  value(): TableSum {
    return { rows: this.#rows.size, sum: this.#sum };
  }

  #remove(key: Uint8Array): void {
    const name = Buffer.from(key).toString('hex');
    this.#sum = (this.#sum - (this.#rows.get(name)?.checksum ?? 0)) >>> 0;
    this.#rows.delete(name);
  }
}
