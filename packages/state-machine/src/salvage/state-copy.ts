/** One source of a reassembly. Its records are verified again here. If it fails, it counts as having no further ones. */
import { compareBytes, type StoreRecord } from '@understudy/store';
import { APPLIED_KEY, type AppliedRecord, decodeAppliedRecord } from '../database/applied-record.js';
import { MVCC_PREFIX } from '../database/state-database.js';
import { FIRST_KEY, keyAfter, META_KEY, nameOf, VERSIONS_END, VERSIONS_START } from '../database/store-keys.js';
import type { RecordSource } from '../integrity/contracts.js';
import { verifies } from './damaged-state.js';

export class StateCopy {
  applied: AppliedRecord | null = null;
  meta: StoreRecord | null = null;
  /** The rows of the host's tables, by `nameOf`. */
  readonly rows = new Map<string, StoreRecord>();
  /** Leases, users, roles and alarms, by `nameOf`. */
  readonly small = new Map<string, StoreRecord>();
  failure: Error | null = null;

  constructor(
    private readonly source: RecordSource,
    /** Identifies it among the holders of a version. */
    readonly bit: number,
    private readonly pause: () => Promise<void>,
  ) {}

  /** Reads all records but the versions. They are read together, since a live source changes them. */
  async readMutable(): Promise<void> {
    for await (const record of this.#scan(FIRST_KEY, VERSIONS_START)) this.#keep(record);
    for await (const record of this.#scan(VERSIONS_END, Uint8Array.of(MVCC_PREFIX + 1))) this.#keep(record);
  }

  versions(): AsyncGenerator<StoreRecord, undefined> {
    return this.#scan(VERSIONS_START, VERSIONS_END);
  }

  async get(keys: readonly Uint8Array[]): Promise<readonly StoreRecord[]> {
    return (await this.#ask(() => this.source.get(keys))).filter(({ key, value }) => verifies(key, value));
  }

  #keep(record: StoreRecord): void {
    const { key, value } = record;
    if (compareBytes(key, APPLIED_KEY) === 0) this.applied = decodeAppliedRecord(value);
    else if (compareBytes(key, META_KEY) === 0) this.meta = record;
    else (key[0] === MVCC_PREFIX ? this.small : this.rows).set(nameOf(key), record);
  }

  async *#scan(gte: Uint8Array, lt: Uint8Array): AsyncGenerator<StoreRecord, undefined> {
    for (let from = gte; ;) {
      const page = await this.#ask(() => this.source.scan(from));
      if (page.length === 0) return;
      for (const record of page) {
        if (compareBytes(record.key, lt) >= 0 || compareBytes(record.key, from) < 0) return;
        if (verifies(record.key, record.value)) yield record;
      }
      from = keyAfter((page.at(-1) as StoreRecord).key);
    }
  }

  async #ask(call: () => Promise<readonly StoreRecord[]>): Promise<readonly StoreRecord[]> {
    await this.pause();
    try {
      return this.failure === null ? await call() : [];
    } catch (error) {
      this.failure = error as Error;
      return [];
    }
  }
}
