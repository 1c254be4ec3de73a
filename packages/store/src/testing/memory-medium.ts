/**
 * The medium of an in-memory store: what remains when a store is dropped and opened again. It knows which batches were
 * synced. A crash loses the newest others first, as with an ordered log on a disk, and also some from the middle if the
 * store has begun another log. A test can also damage records in place.
 */
import { compareBytes } from '../compare-bytes.js';
import type { StoreRange, StoreRecord, StoreWrite } from '../store.js';

/** The record that a batch replaced: null if the key did not exist. */
type Undo = { readonly key: Uint8Array; readonly value: Uint8Array | null };

interface Batch {
  readonly undo: readonly Undo[];
  synced: boolean;
}

export class MemoryMedium {
  // Ascending by key. Views share this array until the next write, which copies it instead of changing it.
  #records: StoreRecord[] = [];
  #shared = false;
  // Oldest first, beginning with the first one that a crash may lose.
  #batches: Batch[] = [];
  // The index of the first batch in the present log: a sync covers the batches from there on.
  #logStart = 0;
  /** Whether an open store uses it. */
  inUse = false;

  /** The bytes of all keys and values. */
  get bytes(): number {
    return this.#records.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  }

  get unsyncedBatches(): number {
    return this.#batches.filter(({ synced }) => !synced).length;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const at = this.#find(key);
    const record = this.#records[at];
    return record !== undefined && compareBytes(record.key, key) === 0 ? record.value : undefined;
  }

  /** All records as they are now; later writes do not change the list. */
  view(): readonly StoreRecord[] {
    this.#shared = true;
    return this.#records;
  }

  apply(writes: readonly StoreWrite[], sync: boolean): void {
    const undo: Undo[] = [];
    for (const write of writes) {
      undo.push({ key: write.key, value: this.get(write.key) ?? null });
      if (write.type === 'put') this.#put(write.key, write.value);
      else this.#delete(write.key);
    }
    this.#batches.push({ undo, synced: sync });
    if (!sync) return;
    if (this.#logStart === 0) this.settle();
    else for (let at = this.#logStart; at < this.#batches.length; at++) (this.#batches[at] as Batch).synced = true;
  }

  /** The store begins another log, as LevelDB does when its buffer is full: a later sync does not cover the old one. */
  changeLog(): void {
    this.#logStart = this.#batches.length;
  }

  /** Everything is on disk, as after LevelDB has turned its logs into tables. Opening a store does that. */
  settle(): void {
    this.#batches = [];
    this.#logStart = 0;
  }

  /** The power fails: of the unsynced batches, the oldest `kept` are on the disk. */
  crash(kept = 0): void {
    let unsynced = this.unsyncedBatches;
    // Keys that a later remaining batch wrote.
    const written = new Set<string>();
    for (const { undo, synced } of this.#batches.reverse()) {
      const stays = synced || --unsynced < kept;
      for (const { key, value } of [...undo].reverse()) {
        const name = key.join();
        if (stays) written.add(name);
        else if (written.has(name)) continue;
        else if (value === null) this.#delete(key);
        else this.#put(key, value);
      }
    }
    this.settle();
    this.inUse = false;
  }

  /** Replaces a record, or deletes it (with null), without the store's knowledge. */
  damage(key: Uint8Array, value: Uint8Array | null): void {
    if (value === null) this.#delete(key);
    else this.#put(key, value);
  }

  /** An independent copy with the same records, like an image of the disk. */
  clone(): MemoryMedium {
    const copy = new MemoryMedium();
    copy.#records = this.#records.slice();
    copy.#batches = this.#batches.map((batch) => ({ ...batch }));
    copy.#logStart = this.#logStart;
    return copy;
  }

  #put(key: Uint8Array, value: Uint8Array): void {
    this.#unshare();
    const at = this.#find(key);
    const found = this.#records[at];
    const record = { key: copyOfBytes(key), value: copyOfBytes(value) };
    if (found !== undefined && compareBytes(found.key, key) === 0) this.#records[at] = record;
    else this.#records.splice(at, 0, record);
  }

  #delete(key: Uint8Array): void {
    const at = this.#find(key);
    const found = this.#records[at];
    if (found === undefined || compareBytes(found.key, key) !== 0) return;
    this.#unshare();
    this.#records.splice(at, 1);
  }

  #unshare(): void {
    if (!this.#shared) return;
    this.#records = this.#records.slice();
    this.#shared = false;
  }

  #find(key: Uint8Array): number {
    return lowerBound(this.#records, key);
  }
}

/** The records of `range`, in its direction. */
export function selectRange(records: readonly StoreRecord[], range: StoreRange): readonly StoreRecord[] {
  const from = range.gte === undefined ? 0 : lowerBound(records, range.gte);
  const to = range.lt === undefined ? records.length : lowerBound(records, range.lt);
  const selected = records.slice(from, Math.max(from, to));
  return range.reverse === true ? selected.reverse() : selected;
}

/** Position of the first record whose key is not below `key`. */
function lowerBound(records: readonly StoreRecord[], key: Uint8Array): number {
  let low = 0;
  let high = records.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareBytes((records[middle] as StoreRecord).key, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** In memory of its own, also for a Buffer, whose `slice` would share it. */
export function copyOfBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
