/**
 * The first entries of the queue of a lock or an election, in the order of their create revisions, and of their keys within
 * one revision. New entries only ever join at the end, so the front stays correct until all its entries are deleted.
 */
import { type Event, EventType, type KeyValue, type Mvcc } from '@understudy/mvcc';
import { RangeRequest, SortOrder, SortTarget } from '@understudy/protocol';
import type { Task } from '@understudy/protocol/internal';

/**
 * A front has this share of a long queue. So each deletion pays for a constant part of the walk that reads the next front,
 * and a name with very many keys takes little memory.
 */
const KEPT_SHARE = 1 / 16;
const MIN_CAPACITY = 1024;
const KEYS_A_STEP = 100;
/** A place in a front, beside its key. */
const PLACE_BYTES = 150;

/** The memory that all fronts of a member share. Without it, a front has only its first entry, and is read more often. */
export interface FrontMemory {
  freeBytes: number;
}

export interface Place {
  /** In latin-1. */
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
}

export class QueueFront {
  /** In the order of the queue. */
  readonly #places = new Map<string, Place>();
  readonly #capacity: number;
  readonly #memory: FrontMemory;
  /** No entry of the queue is missing. */
  #isWhole = true;
  #firstKey: string | undefined;

  /** Call `release` when it is not needed any more. */
  constructor(capacity: number, memory: FrontMemory) {
    this.#memory = memory;
    this.#capacity = capacity;
  }

  get first(): Place | undefined {
    return this.#firstKey === undefined ? undefined : this.#places.get(this.#firstKey);
  }

  /** The queue may have entries, but none of them is known: the front must be read again. */
  get isUsedUp(): boolean {
    return !this.#isWhole && this.#places.size === 0;
  }

  /** Takes the entry that follows all earlier ones. */
  append(kv: KeyValue): void {
    const { size } = this.#places;
    this.#isWhole &&= size === 0 || (size < this.#capacity && this.#memory.freeBytes > 0);
    if (!this.#isWhole) return;
    this.#memory.freeBytes -= PLACE_BYTES + kv.key.length;
    const place = placeOf(kv);
    this.#places.set(place.key, place);
    this.#firstKey ??= place.key;
  }

  /** Takes all events of one revision. */
  apply(events: readonly Event[]): void {
    const created = new Map<string, KeyValue>();
    for (const { type, kv } of events) {
      const place = placeOf(kv);
      if (type === EventType.delete) {
        // A transaction may delete a key that it has created.
        created.delete(place.key);
        this.#delete(place.key);
      } else if (kv.createRevision === kv.modRevision) created.set(place.key, kv);
      else if (this.#places.has(place.key)) this.#places.set(place.key, place);
    }
    for (const kv of [...created.values()].sort((a, b) => Buffer.compare(a.key, b.key))) this.append(kv);
  }

  release(): void {
    for (const key of this.#places.keys()) this.#memory.freeBytes += PLACE_BYTES + key.length;
    this.#places.clear();
  }

  #delete(key: string): void {
    if (this.#places.delete(key)) this.#memory.freeBytes += PLACE_BYTES + key.length;
    if (key === this.#firstKey) this.#firstKey = this.#places.keys().next().value;
  }
}

function placeOf({ key, createRevision, modRevision }: KeyValue): Place {
  return { key: Buffer.from(key).toString('latin1'), createRevision, modRevision };
}

/** Keys of the queue: those below `name/`. */
export function prefixOf(name: Uint8Array): { key: Uint8Array; rangeEnd: Uint8Array } {
  return { key: Buffer.concat([name, Buffer.from('/')]), rangeEnd: Buffer.concat([name, Buffer.from('0')]) };
}

export function keyOf({ key }: Place): Uint8Array {
  return Buffer.from(key, 'latin1');
}

/**
 * Reads the front as of `revision`, with one walk over the queue. Null if that revision is compacted, or if `isObsolete`
 * holds between two steps.
 */
export function* readFront(
  mvcc: Mvcc,
  name: Uint8Array,
  revision: number,
  memory: FrontMemory,
  isObsolete: () => boolean,
): Task<QueueFront | null> {
  function* read(fields: Partial<RangeRequest>, visit: (kv: KeyValue) => void): Task<number | null> {
    const opened = mvcc.openRange(RangeRequest.create({ ...prefixOf(name), revision, ...fields }));
    if (!opened.ok) return null;
    const { cursor } = opened;
    try {
      while (
        !cursor.prepare(KEYS_A_STEP) ||
        cursor.visit(KEYS_A_STEP, Number.POSITIVE_INFINITY, visit) === KEYS_A_STEP
      ) {
        yield;
        if (isObsolete()) return null;
      }
      return cursor.count;
    } finally {
      cursor.close();
    }
  }
  const count = yield* read({ countOnly: true }, () => {});
  if (count === null) return null;
  const capacity = Math.max(MIN_CAPACITY, Math.ceil(count * KEPT_SHARE));
  const front = new QueueFront(capacity, memory);
  const first = { sortTarget: SortTarget.CREATE, sortOrder: SortOrder.ASCEND, limit: capacity + 1, keysOnly: true };
  let isRead = false;
  try {
    isRead = (yield* read(first, (kv) => front.append(kv))) !== null;
    return isRead ? front : null;
  } finally {
    if (!isRead) front.release();
  }
}
