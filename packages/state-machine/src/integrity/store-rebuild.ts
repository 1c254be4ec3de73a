/**
 * Replaces a corrupt ordered store while the state serves. The state in memory says what the new one must contain:
 * versions are copied from the former store, those that it has lost are repaired from peers, and all other records are
 * written from memory. Value files are linked, not copied.
 *
 * Until CURRENT names the new directory, no flush counts as durable, so the log keeps the entries since the start of the
 * rebuild. The former directory is kept until a pass has verified the new one.
 */
import { dirname, join } from 'node:path';
import { isDamagedRecord } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import { openOrderedStore } from '../database/state-database.js';
import { isValueFile } from '../store/value-files.js';
import { afterFlush, type Context, pause } from './context.js';

const KEYS_A_STEP = 512;
const RETRY_MS = 100;
const SPACE_RETRY_MS = 5000;
/** For what is written meanwhile, and LevelDB's merges. */
const SPARE_BYTES = 32 * 1024 * 1024;

export class StoreRebuild {
  /** The new directory, until it is the current one. */
  target: string | null = null;
  /** Set from a request until the new directory is the current one. */
  #endWork: (() => void) | null = null;

  constructor(
    private readonly context: Context,
    /** Runs a pass over all records. */
    private readonly verify: () => Promise<void>,
  ) {}

  get isPending(): boolean {
    return this.#endWork !== null;
  }

  /** A fault of the new store during a rebuild is found again by the pass after it. */
  request(detail: string): void {
    if (this.isPending) return;
    this.#endWork = this.context.findings.beginWork(detail);
    this.context.spawn(this.#beginWhenPossible());
  }

  /** Only while no flush runs. True if it has begun a requested rebuild: the store then takes writes again. */
  async begin(): Promise<boolean> {
    const { host, database, signal, spawn } = this.context;
    if (signal.aborted || !this.isPending || this.target !== null || !(await this.#fitsOnDisk())) return false;
    const target = host.directory.newDirectory();
    this.target = target;
    await host.rebuilding();
    await database.store.beginReplacement(await openOrderedStore(host.directory.disk, target));
    spawn(this.#run(target));
    return true;
  }

  async #beginWhenPossible(): Promise<void> {
    for (;;) {
      await this.context.host.exclusively(() => this.begin());
      if (!this.isPending || this.target !== null) return;
      await pause(this.context, SPACE_RETRY_MS);
    }
  }

  async #fitsOnDisk(): Promise<boolean> {
    const { disk, current } = this.context.host.directory;
    let bytes = SPARE_BYTES;
    for (const name of await disk.list(current)) {
      if (!isValueFile(name)) bytes += (await disk.sizeOf?.(join(current, name))) ?? 0;
    }
    const missingBytes = Math.max(0, bytes - ((await disk.freeBytes?.(dirname(current))) ?? bytes));
    this.context.findings.missingBytes = missingBytes;
    return missingBytes === 0;
  }

  async #run(target: string): Promise<void> {
    const { host, database, findings, signal } = this.context;
    const former = host.directory.current;
    await this.#copyVersions();
    for (const _ of database.mvcc.stored.touchSmallRecords()) await this.#afterFlush(() => undefined);
    const { formerClosed } = await this.#afterFlush((at) => this.#switchTo(target, at));
    database.mvcc.retryWatches();
    await Promise.all([this.verify(), formerClosed]);
    // A read of history that had begun in the former store may have failed only after the switch.
    database.mvcc.retryWatches();
    await findings.repaired(signal);
    // Precondition: every record of the new directory was read back intact, or has been repaired since.
    await host.exclusively(async () => {
      if (!signal.aborted) await host.directory.remove(former);
    });
  }

  async #copyVersions(): Promise<void> {
    const { database, report } = this.context;
    const { stored } = database.mvcc;
    for (const versions of stored.versions(KEYS_A_STEP)) {
      // Decided in the turn of the write: a version that compaction has deleted by then must not return.
      const needed = () => versions.filter((version) => stored.needs(version)).map(({ storeKey }) => storeKey);
      for (const key of await database.store.carryOver(needed)) report({ key, detail: 'a version is unreadable' });
      await pause(this.context);
    }
  }

  async #switchTo(target: string, at: SnapshotMeta): Promise<{ readonly formerClosed: Promise<void> }> {
    const { host, database, spawn } = this.context;
    const { store, tablesSum } = database;
    await store.putInTurn(() => tablesSum.rows());
    await store.moveFilesTo(target);
    await host.directory.markCurrentDamaged();
    await host.directory.replaceCurrent(target);
    this.target = null;
    const formerClosed = store.ordered.endReplacement();
    spawn(formerClosed);
    await host.rebuilt(at);
    this.#endWork?.();
    this.#endWork = null;
    return { formerClosed };
  }

  /** Waits while a half-applied entry keeps the state from being flushed. */
  async #afterFlush<T>(work: (at: SnapshotMeta) => T | Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await afterFlush(this.context, work);
      } catch (error) {
        if (!isDamagedRecord(error)) throw error;
        await pause(this.context, RETRY_MS);
      }
    }
  }
}
