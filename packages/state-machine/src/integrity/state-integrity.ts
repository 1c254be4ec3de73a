/** The `Integrity` of a `ReplicatedState`. It outlasts the databases that snapshots replace. */
import { EventEmitter } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { StoreRecord } from '@understudy/store';
import type { StateDatabase } from '../database/state-database.js';
import { corruptionError, type Finding } from '../store/finding.js';
import type { IntegrityHost } from './context.js';
import type { Integrity, IntegrityEvents, IntegrityStatus, RepairPeer } from './contracts.js';
import { Findings } from './findings.js';
import { readScrubMark, writeScrubMark } from './scrub-mark.js';
import { SelfRepair } from './self-repair.js';

const ANSWER_BYTES = 1024 * 1024;
/** How long a snapshot or a backup waits for a repair before it fails. */
const REPAIR_WAIT_MS = 5000;
const POLL_MS = 20;

export interface SelfRepairOptions {
  /** The time between two passes of the scrubber; 0 for no periodic pass. */
  readonly scrubIntervalMs: number;
}

export class StateIntegrity extends EventEmitter<IntegrityEvents> implements Integrity {
  readonly findings = new Findings(this);
  #peers: () => readonly RepairPeer[] = () => [];
  /** Null without `options`. */
  #repair: SelfRepair | null = null;
  #verifiedBytes = 0;

  constructor(
    private readonly host: IntegrityHost,
    private readonly database: () => StateDatabase,
    private readonly options: SelfRepairOptions | undefined,
  ) {
    super();
    // Each rebuild or caller that waits for a repair listens.
    this.setMaxListeners(0);
    this.on('repaired', () => database().mvcc.retryWatches());
  }

  /** The directory of an unfinished rebuild; null if there is none. Flushes are not durable meanwhile. */
  get rebuildTarget(): string | null {
    return this.#repair?.rebuild.target ?? null;
  }

  /** Starts the tasks for the current database. One that was `received` has been verified whole. */
  async start(origin: 'opened' | 'received'): Promise<void> {
    const { host, findings, options } = this;
    if (options === undefined) return;
    const mark =
      origin === 'opened' ? await readScrubMark(host.directory) : { verifiedAtMs: Date.now(), position: null };
    const onVerified = (bytes: number): void => {
      this.#verifiedBytes += bytes;
    };
    findings.clear();
    const deps = { host, database: this.database(), findings, peers: () => this.#peers(), onVerified };
    this.#repair = new SelfRepair(deps, mark, options.scrubIntervalMs);
    if (origin === 'received') await writeScrubMark(host.directory, mark);
  }

  stop(): void {
    this.#repair?.stop();
  }

  /** To be called after `stop` and the last flush. */
  async saveProgress(): Promise<void> {
    await this.#repair?.scrubber.save();
  }

  report(finding: Finding): void {
    this.#repair?.report(finding);
  }

  /** For a flush that a corrupt store has refused. True if another store now takes its writes. */
  async replaceStore(): Promise<boolean> {
    return (await this.#repair?.rebuild.begin()) ?? false;
  }

  /**
   * Waits a limited time for the repair of the version with this store key, or without one of all known corruption.
   * Rejects with a `corruptionError` after that time, or if no peer has a copy.
   */
  async repaired(key?: Uint8Array): Promise<void> {
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const { corruption } = this.findings;
      if (corruption === null || (key !== undefined && !this.findings.has(key))) return;
      if (corruption.lacksCopies || waitedMs >= REPAIR_WAIT_MS) throw corruptionError(corruption.detail);
      await delay(POLL_MS);
    }
  }

  status(): IntegrityStatus {
    const { corruption, failedChecks, repairedRecords } = this.findings;
    const scrubber = this.#repair?.scrubber;
    return {
      corruption,
      verifiedAtMs: scrubber?.mark.verifiedAtMs ?? null,
      passProgress: scrubber?.progress ?? null,
      failedChecks,
      repairedRecords,
      verifiedBytes: this.#verifiedBytes,
    };
  }

  repairFrom(peers: () => readonly RepairPeer[]): void {
    this.#peers = peers;
  }

  async verify(): Promise<void> {
    if (this.#repair === null) throw new Error('the state was opened without selfRepair');
    await this.#repair.scrubber.verify();
  }

  async get(keys: readonly Uint8Array[]): Promise<readonly StoreRecord[]> {
    const { mvcc, store } = this.database();
    const records: StoreRecord[] = [];
    let bytes = 0;
    for (const key of keys) {
      const value = mvcc.stored.unflushed(key) ?? (await store.readIntact(key));
      if (value === undefined) continue;
      records.push({ key, value });
      bytes += value.length;
      if (bytes >= ANSWER_BYTES) break;
    }
    return records;
  }

  async scan(gte: Uint8Array): Promise<readonly StoreRecord[]> {
    const records: StoreRecord[] = [];
    let bytes = 0;
    for await (const batch of this.database().store.intactRecords({ gte })) {
      for (const record of batch) {
        records.push(record);
        bytes += record.key.length + record.value.length;
        if (bytes >= ANSWER_BYTES) return records;
      }
    }
    return records;
  }
}
