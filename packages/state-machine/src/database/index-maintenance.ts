/**
 * Saves the key index of a large state now and then, and checks in the background the records that a start with a saved
 * index has not read. Both take a small part of the processor, and end when the state closes or is replaced.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { CheckOutcome, Mvcc, UnreadCheck } from '@understudy/mvcc';
import { type Finding, findingOf } from '../store/finding.js';
import { nextTurn } from '../store/store-calls.js';
import { CompactionGate } from './compaction-gate.js';
import { headroomBytes } from './headroom.js';
import type { IndexFolder } from './index-folder.js';

/** From so many versions on, a member saves its key index. A smaller state is read in about 50 ms. */
export const INDEXED_RECORDS = 10_000;
/** Saved again when this share of the records is newer than the index; after a start, at rest or at a stop, a smaller one. */
const STALE_SHARE = 0.5;
const STALE_SHARE_AT_REST = 0.05;
const STALE_SHARE_AT_STOP = 0.002;
/** And when so many bytes are newer, for each record and in all: the time of a start must not grow with the values. */
const STALE_BYTES_A_RECORD = 512;
const MIN_STALE_BYTES = 64 * 1024 * 1024;
/** And when it has so many lists of deleted versions, each of which a start reads. */
const MAX_DROP_LISTS = 256;
/** A state is at rest if it gets no more revisions than these in this time. */
const REST_REVISIONS = 50;
const REST_MS = 1000;
const CHECKED_RECORDS = 256;
/** Pauses are so many times as long as the work before them, but not longer than the limit. */
const PAUSES = 4;
const MAX_PAUSE_MS = 50;

/** Whether a saved index makes the start of this state notably faster. */
export function isWorthAnIndex(mvcc: Mvcc, minRecords: number): boolean {
  const { records, bytes } = mvcc.stats();
  return records >= minRecords || bytes >= MIN_STALE_BYTES;
}

export class IndexMaintenance {
  readonly #end = new AbortController();
  #work: Promise<void> | null = null;
  /** `#written`, and two of the state's counts, as of the saved index. */
  #covered: number;
  #coveredPutBytes = 0;
  #coveredRemoved = 0;
  /** A save suspends compaction, so the two take turns. */
  readonly #gate = new CompactionGate();
  #checking: Promise<void> = Promise.resolve();
  #isRequested = false;
  #isHurried = false;
  #stepBeganMs = 0;
  #rest: NodeJS.Timeout | undefined;

  constructor(
    private readonly mvcc: Mvcc,
    private readonly folder: IndexFolder,
    /** Null if all records were read, or the check of the others is over. */
    private readonly unread: UnreadCheck | null,
    /** That check has failed. */
    private readonly onDamage: (finding: Finding) => void,
    private readonly minRecords: number,
    /** Never rejects. */
    private readonly onSaved: () => Promise<void>,
  ) {
    this.#covered = unread?.records ?? 0;
  }

  /** Only a large state has a saved index. */
  get isSaved(): boolean {
    return this.folder.exists;
  }

  /** Resolves when all records on disk are known to be sound. Rejects if they are not, or if the state closes before. */
  async checked(): Promise<void> {
    const { unread } = this;
    if (unread === null || unread.isPassed) return;
    unread.whenPassed(() => undefined);
    await this.#checking;
    if (!unread.isPassed) throw new Error('the state on disk is damaged');
  }

  /** To be called once, before the state is used. */
  async start(): Promise<void> {
    await this.folder.prepare();
    const { unread } = this;
    this.#run(async () => {
      if (unread !== null) {
        this.#checking = this.#check(unread);
        await this.#checking;
      }
      if (this.#isDue(STALE_SHARE_AT_REST)) await this.#save();
    });
  }

  /** To be called after each flush. */
  flushed(dropList: Uint8Array | null): void {
    if (dropList !== null) this.folder.addDropList(dropList);
    if (this.#isDue(STALE_SHARE)) this.#run(() => this.#save());
    this.#saveAtRest();
  }

  /** Saves the index, however small the state is: now, or after a later flush. */
  saveSoon(): void {
    this.#isRequested = true;
    this.flushed(null);
  }

  /** Saves the index if it is stale. From now on, the work takes as much of the processor as it can get. */
  async catchUp(): Promise<void> {
    if (this.unread?.isPassed === false && !this.#isDue(STALE_SHARE_AT_REST)) return;
    this.#isHurried = true;
    await this.#work;
    if (this.#isDue(STALE_SHARE_AT_STOP)) this.#run(() => this.#save());
    await this.#work;
  }

  /** Resolves when nothing uses the state any more. */
  async end(): Promise<void> {
    this.#end.abort();
    clearTimeout(this.#rest);
    await this.#work;
    await this.folder.close();
  }

  /** A damaged record was read: the next start reads all, even if the process ends as soon as this returns. */
  invalidate(): void {
    this.folder.invalidate();
  }

  /** The versions in the store, and those that compaction has removed since the start. */
  get #written(): number {
    const { records, removed, unflushedRecords } = this.mvcc.stats();
    return records + removed - unflushedRecords;
  }

  #isDue(staleShare: number): boolean {
    const { records, putBytes, removed } = this.mvcc.stats();
    const { exists, isInvalid, isLost, dropLists } = this.folder;
    if (this.#isRequested) return true;
    if (isInvalid || (!exists && !isWorthAnIndex(this.mvcc, this.minRecords))) return false;
    if (isLost || dropLists >= MAX_DROP_LISTS) return true;
    if (putBytes - this.#coveredPutBytes >= Math.max(MIN_STALE_BYTES, records * STALE_BYTES_A_RECORD)) return true;
    if (this.#written - this.#covered >= Math.max(1, records * staleShare)) return true;
    return removed - this.#coveredRemoved > records * STALE_SHARE;
  }

  /** Under load, the processor is needed for writes. After it, a save spares the next start the records of that load. */
  #saveAtRest(): void {
    clearTimeout(this.#rest);
    if (this.#end.signal.aborted || !this.#isDue(STALE_SHARE_AT_REST)) return;
    const { revision } = this.mvcc;
    this.#rest = setTimeout(() => {
      if (this.#work !== null || this.mvcc.revision - revision > REST_REVISIONS) this.#saveAtRest();
      else if (this.#isDue(STALE_SHARE_AT_REST)) this.#run(() => this.#save());
    }, REST_MS).unref();
  }

  #run(work: () => Promise<void>): void {
    if (this.#end.signal.aborted || this.#work !== null) return;
    this.#stepBeganMs = performance.now();
    this.#work = work()
      .catch((error) => {
        if (!this.#end.signal.aborted) throw error;
      })
      .finally(() => {
        this.#work = null;
      });
  }

  async #save(): Promise<void> {
    if (!this.#gate.tryPass(this.mvcc)) return;
    this.#isRequested = false;
    this.#covered = this.#written;
    const { putBytes, removed, bytes, keys } = this.mvcc.stats();
    this.#coveredPutBytes = putBytes;
    this.#coveredRemoved = removed;
    // Without a new index, the next start only takes longer.
    await this.folder
      .save(this.mvcc, () => this.#pauseSaving(), headroomBytes(bytes, keys))
      .then(this.onSaved, () => undefined);
    // Or each flush would try again.
    if (this.folder.dropLists >= MAX_DROP_LISTS && !this.#end.signal.aborted) await this.folder.remove();
  }

  async #check(unread: UnreadCheck): Promise<void> {
    try {
      for (let more = true; more;) {
        const outcome = (await promisify(unread.next).call(unread, CHECKED_RECORDS)) as CheckOutcome;
        if (outcome.damage !== null) this.onDamage(findingOf(outcome.damage));
        more = outcome.more;
        if (more) await (unread.isAwaited ? this.#nextTurn() : this.#pause());
      }
    } catch (error) {
      if (this.#end.signal.aborted) throw error;
      this.onDamage({ detail: (error as Error).message });
    } finally {
      unread.close();
    }
  }

  /** A compaction waits for the end of the save. */
  #pauseSaving(): Promise<void> {
    return this.mvcc.stats().compacting ? this.#nextTurn() : this.#pause();
  }

  async #nextTurn(): Promise<void> {
    await nextTurn();
    this.#end.signal.throwIfAborted();
  }

  async #pause(): Promise<void> {
    if (this.#isHurried) return this.#nextTurn();
    const pauseMs = Math.min((performance.now() - this.#stepBeganMs) * PAUSES, MAX_PAUSE_MS);
    await delay(pauseMs, undefined, { ref: false, signal: this.#end.signal });
    this.#stepBeganMs = performance.now();
  }
}
