/** Reads the records of a state database that cannot be opened. It changes no file. */

import { TABLE_KEYS } from '@understudy/cluster/internal/tables';
import { verifyRecord } from '@understudy/mvcc';
import {
  compareBytes,
  type DamagedStore,
  type Disk,
  type SalvagedKey,
  type Store,
  type StoreRecord,
} from '@understudy/store';
import { APPLIED_KEY, decodeAppliedRecord } from '../database/applied-record.js';
import { MVCC_PREFIX } from '../database/state-database.js';
import { isVersionKey, keyAfter } from '../database/store-keys.js';
import type { RecordSource } from '../integrity/contracts.js';
import { decodePointer } from '../store/pointer.js';
import { closeStore, nextRecords } from '../store/store-calls.js';
import { ValueReader } from './value-reader.js';

const PAGE_BYTES = 1024 * 1024;
const PAGE_RECORDS = 4096;

export interface FoundRecord extends StoreRecord {
  /** If false, `value` is whatever could be read. */
  readonly isIntact: boolean;
  /** Orders the writes to the database; 0 if the disk does not tell. */
  readonly sequence: number;
}

/** The intact records of the database at `path`, which must not be open. Some may be outdated, or deleted ones. */
export function openDamagedState(disk: Disk, path: string): Promise<RecordSource & { close(): Promise<void> }> {
  return DamagedState.open(disk, path);
}

export class DamagedState implements RecordSource {
  static async open(disk: Disk, path: string): Promise<DamagedState> {
    const values = new ValueReader(disk, path);
    if (disk.readDamagedStore) return new DamagedState(await disk.readDamagedStore(path), values, async () => {});
    const store = await disk.openStore(path);
    return new DamagedState({ read: (gte) => readStore(store, gte) }, values, () => closeStore(store));
  }

  private constructor(
    private readonly store: DamagedStore,
    private readonly values: ValueReader,
    readonly close: () => Promise<void>,
  ) {}

  async get(keys: readonly Uint8Array[]): Promise<readonly StoreRecord[]> {
    const records: StoreRecord[] = [];
    let page: readonly SalvagedKey[] = [];
    let [at, bytes] = [0, 0];
    for (const [position, key] of keys.entries()) {
      // Ascending keys share a page.
      while (at < page.length && compareBytes((page[at] as SalvagedKey).key, key) < 0) at++;
      const isAscending = compareBytes(keys[position - 1] ?? key, key) <= 0;
      if (at === page.length || !isAscending) [page, at] = [await this.store.read(key), 0];
      const stored = page[at];
      const found = stored && compareBytes(stored.key, key) === 0 ? await this.#resolve(stored) : null;
      if (found?.isIntact !== true) continue;
      records.push({ key, value: found.value });
      bytes += found.value.length;
      if (bytes >= PAGE_BYTES) break;
    }
    return records;
  }

  async scan(gte: Uint8Array): Promise<readonly StoreRecord[]> {
    const records: StoreRecord[] = [];
    let bytes = 0;
    for await (const { key, value, isIntact } of this.records(gte)) {
      if (!isIntact) continue;
      records.push({ key, value });
      bytes += value.length;
      if (bytes >= PAGE_BYTES || records.length === PAGE_RECORDS) break;
    }
    return records;
  }

  /** All records in key order from `gte` on, including the corrupt ones. */
  async *records(gte: Uint8Array): AsyncGenerator<FoundRecord> {
    for (let page = await this.store.read(gte); page.length > 0;) {
      for (const stored of page) {
        const found = await this.#resolve(stored);
        if (found !== null) yield found;
      }
      page = await this.store.read(keyAfter((page.at(-1) as SalvagedKey).key));
    }
  }

  /** The newest write that verifies, else the newest. Null if the key is deleted. */
  async #resolve({ key, writes }: SalvagedKey): Promise<FoundRecord | null> {
    let corrupt: FoundRecord | null = null;
    for (const { value: stored, sequence } of writes) {
      // The deletion may come from a damaged block, and a surplus version does less harm than a lost one.
      if (stored === null && isVersionKey(key)) continue;
      if (stored === null) break;
      const place = key[0] === MVCC_PREFIX ? decodePointer(stored) : null;
      const value = place === null ? stored : await this.values.read(place);
      if (verifies(key, value)) return { key, value, sequence, isIntact: true };
      corrupt ??= { key, value, sequence, isIntact: false };
    }
    return corrupt;
  }
}

/** Rows of the tables pass, since they have no checksum of their own. */
export function verifies(key: Uint8Array, value: Uint8Array): boolean {
  if (key[0] === MVCC_PREFIX) return verifyRecord(key, value) === null;
  if (compareBytes(key, APPLIED_KEY) === 0) return decodeAppliedRecord(value) !== null;
  return compareBytes(key, TABLE_KEYS.gte) >= 0 && compareBytes(key, TABLE_KEYS.lt) < 0;
}

async function readStore(store: Store, gte: Uint8Array): Promise<SalvagedKey[]> {
  const cursor = store.cursor({ gte });
  const records = await nextRecords(cursor, PAGE_RECORDS).finally(() => cursor.close());
  return records.map(({ key, value }) => ({ key, writes: [{ value, sequence: 0 }] }));
}
