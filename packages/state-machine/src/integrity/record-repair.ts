/**
 * Replaces corrupt versions by copies from peers. A copy is accepted only if it has the checksum that the own key index
 * has for that version, so the peer may be behind, ahead, or corrupt elsewhere.
 */
import { isDamagedRecord, type StoredVersion } from '@understudy/mvcc';
import type { StoreRecord } from '@understudy/store';
import { backoffMs } from '@understudy/waiting';
import { nameOf } from '../database/store-keys.js';
import { coalesced } from './coalesced.js';
import { type Context, pause } from './context.js';
import type { RecordSource } from './contracts.js';

const KEYS_A_REQUEST = 256;
const KEYS_A_TURN = 1000;
const NAMED_KEYS = 20;
const BACKOFF = { baseMs: 100, maxMs: 2000 };

export class RecordRepair {
  readonly #attempt = coalesced(() => this.#repairAll());
  #retry: NodeJS.Timeout | undefined;
  #failures = 0;
  /** What the last walk over the index has seen: until either number changes, another one finds nothing new. */
  #walked = { failedChecks: -1, removed: -1 };

  constructor(
    private readonly context: Context,
    private readonly peers: () => readonly RecordSource[],
    /** Called after each attempt. */
    private readonly onAttempt: () => void,
  ) {
    context.signal.addEventListener('abort', () => clearTimeout(this.#retry));
  }

  /** Retries with backoff until no corrupt version is left. */
  start(): void {
    this.#failures = 0;
    this.context.spawn(this.#attempt());
  }

  async #repairAll(): Promise<void> {
    const { findings, signal, spawn } = this.context;
    clearTimeout(this.#retry);
    signal.throwIfAborted();
    const keys = findings.keys();
    try {
      const sources = new Set(this.peers());
      for (let at = 0; at < keys.length; at += KEYS_A_REQUEST) {
        await this.#repair(keys.slice(at, at + KEYS_A_REQUEST), sources);
      }
      await this.#lookUp(keys.filter((key) => findings.has(key)));
      findings.lacksCopies = keys.some((key) => findings.has(key));
    } catch (error) {
      // The ordered store takes no writes until its rebuild has begun.
      if (!isDamagedRecord(error)) throw error;
    }
    signal.throwIfAborted();
    this.onAttempt();
    if (findings.records === 0) return;
    this.#failures += 1;
    this.#retry = setTimeout(() => spawn(this.#attempt()), backoffMs(this.#failures, BACKOFF)).unref();
  }

  /** A source that fails is removed from `sources`, so that it delays an attempt only once. */
  async #repair(keys: readonly Uint8Array[], sources: Set<RecordSource>): Promise<void> {
    const { database, findings } = this.context;
    // The error may have been transient, or found in a view from before a repair.
    for (const key of keys) {
      const value = await database.store.readIntact(key);
      if (value !== undefined && database.mvcc.stored.expects({ key, value })) findings.remove(key);
    }
    for (const source of sources) {
      for (let isUseful = true; isUseful;) {
        const wanted = keys.filter((key) => findings.has(key));
        if (wanted.length === 0) break;
        const copies = await source.get(wanted).catch(() => null);
        if (copies === null) sources.delete(source);
        isUseful = copies !== null && (await this.#install(copies));
      }
    }
    await pause(this.context);
  }

  /** True if a copy was of use. */
  async #install(copies: readonly StoreRecord[]): Promise<boolean> {
    const { database, findings, signal } = this.context;
    signal.throwIfAborted();
    // Decided in the turn of the write: a version that compaction has deleted by then must not return.
    const written = await database.store.putInTurn(() =>
      copies.filter((copy) => findings.has(copy.key) && database.mvcc.stored.expects(copy)),
    );
    findings.repairedRecords += written.length;
    for (const { key } of written) findings.remove(key);
    return written.length > 0;
  }

  /**
   * For the versions that no peer has. A corrupt record does not tell which key it belongs to, so only a walk over the
   * index shows whether it is still needed, and whether the cache has it.
   */
  async #lookUp(keys: readonly Uint8Array[]): Promise<void> {
    const { host, database, findings } = this.context;
    const { stored } = database.mvcc;
    const now = { failedChecks: findings.failedChecks, removed: database.mvcc.stats().removed };
    const isNew = now.failedChecks !== this.#walked.failedChecks || now.removed !== this.#walked.removed;
    if (keys.length === 0 || !isNew) return;
    // Findings since the start of this attempt are not among `keys`, and need a walk of their own.
    if (keys.length === findings.records) this.#walked = now;
    const unneeded = new Map(keys.map((key) => [nameOf(key), key]));
    const lacking: StoredVersion[] = [];
    for (const versions of stored.versions(KEYS_A_TURN)) {
      const corrupt = versions.filter(({ storeKey }) => unneeded.delete(nameOf(storeKey)));
      const copies = corrupt.flatMap((version) => {
        const value = stored.cached(version);
        if (value === undefined && lacking.length < NAMED_KEYS) lacking.push(version);
        return value === undefined ? [] : { key: version.storeKey, value };
      });
      if (copies.length > 0) await this.#install(copies);
      if (unneeded.size === 0) break;
      await pause(this.context);
    }
    for (const key of unneeded.values()) findings.remove(key);
    findings.lackingKeys = lacking.map(({ key }) => Buffer.from(key, 'latin1'));
    if (lacking.length > 0) host.saveIndex();
  }
}
