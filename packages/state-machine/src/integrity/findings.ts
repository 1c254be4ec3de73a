/** The corruption that is known and not repaired yet: corrupt versions, and local work that is still to be done. */
import { type EventEmitter, once } from 'node:events';
import { nameOf } from '../database/store-keys.js';
import type { Corruption, IntegrityEvents } from './contracts.js';

/** More are not remembered: another pass finds them after these are repaired. */
const MAX_RECORDS = 100_000;

export class Findings {
  /** The store keys of the corrupt versions, by `nameOf`. */
  readonly #keys = new Map<string, Uint8Array>();
  readonly #work = new Set<object>();
  /** Null exactly if both are empty. */
  #episode: { readonly sinceMs: number; readonly detail: string; readonly repairedBefore: number } | null = null;
  /** A corrupt version was not remembered. */
  hasOverflowed = false;
  /** See `Corruption` and `IntegrityStatus`. */
  lacksCopies = false;
  lackingKeys: readonly Uint8Array[] = [];
  blocksApply = false;
  missingBytes = 0;
  failedChecks = 0;
  repairedRecords = 0;

  constructor(private readonly events: EventEmitter<IntegrityEvents>) {}

  get corruption(): Corruption | null {
    if (this.#episode === null) return null;
    const { sinceMs, detail } = this.#episode;
    const { records, lacksCopies, lackingKeys, blocksApply, missingBytes } = this;
    return {
      sinceMs,
      detail,
      records,
      lacksCopies,
      lackingKeys,
      blocksApply,
      missingBytes,
      isWide: this.hasOverflowed,
    };
  }

  get records(): number {
    return this.#keys.size;
  }

  keys(): Uint8Array[] {
    return [...this.#keys.values()];
  }

  has(key: Uint8Array): boolean {
    return this.#keys.has(nameOf(key));
  }

  /** True if the version was not known to be corrupt, and is now. */
  add(key: Uint8Array, detail: string): boolean {
    if (this.has(key)) return false;
    if (this.records >= MAX_RECORDS) {
      this.hasOverflowed = true;
      return false;
    }
    this.#keys.set(nameOf(key), Uint8Array.from(key));
    this.#found(detail);
    return true;
  }

  /** The version is intact again, or no longer needed. */
  remove(key: Uint8Array): void {
    this.#keys.delete(nameOf(key));
    this.#settle();
  }

  /** The state counts as corrupt until the returned function is called. */
  beginWork(detail: string): () => void {
    const work = {};
    this.#work.add(work);
    this.#found(detail);
    return () => {
      this.#work.delete(work);
      this.#settle();
    };
  }

  /** A verified database has replaced the corrupt one. */
  clear(): void {
    this.#keys.clear();
    this.#work.clear();
    this.hasOverflowed = false;
    this.missingBytes = 0;
    this.#settle();
  }

  /** Resolves when no corruption is known. */
  async repaired(signal: AbortSignal): Promise<void> {
    while (this.#episode !== null) await once(this.events, 'repaired', { signal });
  }

  #found(detail: string): void {
    this.failedChecks += 1;
    if (this.#episode !== null) return;
    this.#episode = { sinceMs: Date.now(), detail, repairedBefore: this.repairedRecords };
    const corruption = this.corruption as Corruption;
    // After the turn: a finding is made in the middle of a read or an apply.
    queueMicrotask(() => this.events.emit('corrupt', corruption));
  }

  #settle(): void {
    if (this.records > 0) return;
    this.lacksCopies = false;
    this.lackingKeys = [];
    if (this.#work.size > 0 || this.hasOverflowed || this.#episode === null) return;
    const { sinceMs, repairedBefore } = this.#episode;
    const outcome = { records: this.repairedRecords - repairedBefore, tookMs: Math.max(0, Date.now() - sinceMs) };
    this.#episode = null;
    queueMicrotask(() => this.events.emit('repaired', outcome));
  }
}
