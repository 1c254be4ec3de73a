/**
 * The keys of a range as the list of an answer. A short list is read before it is sent. A long one is read while it is sent,
 * a few milliseconds in each turn of the event loop, all at one revision: it is never whole in memory.
 */
import { bytesOfResults, isDamagedRecord, type Mvcc, type RangeCursor, type RangeRequest } from '@understudy/mvcc';
import { KeyValue, sizeOfLength } from '@understudy/protocol';
import { forSlice, type Task } from '@understudy/protocol/internal';
import { StreamedList } from '@understudy/rpc-server';
import type { AnswerMemory } from '../member/answer-memory.js';
import { errorForReason, fromState } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { decodeKeys, EncodedKeys, PIECE_BYTES } from './encoded-keys.js';

/** The longest list that is read before it is sent. A usual page of Kubernetes fits. */
const SHORT_KEYS = 5000;
const SHORT_BYTES = 2 * 1024 * 1024;
/** How much of a longer list is read before its answer begins. */
const FIRST_BYTES = 1024 * 1024;
/** Keys read between two looks at the clock: a few, since one may take 10 ms if memory is collected meanwhile. */
const KEYS_PER_STEP = 16;
/** The same for a walk that reads no values. If it sorts, shorter parts would take longer to merge. */
const KEYS_A_PART = 100;
/** In an encoded KeyValue, a value that is not empty stands behind its tag. */
const VALUE_TAG_BYTES = 1;
/**
 * Compaction waits this long for an answer. Then it may continue between any two reads, and the answer fails if its revision
 * is compacted.
 */
const HOLD_MS = 30_000;
/** An answer that has begun reads a corrupt record again at this interval, so many times. */
const REREAD_MS = 50;
const MAX_REREADS = 40;

const NO_BYTES = new Uint8Array(0);

/** Reads the keys of `cursor`, and closes it. `memory` counts what stays in memory until the answer is sent. */
export function* readRange(
  member: Pick<Member, 'state'>,
  cursor: RangeCursor,
  memory: Pick<AnswerMemory, 'demand'>,
): Task<readonly KeyValue[] | StreamedList<KeyValue>> {
  let list: RangeList | null = null;
  try {
    yield* prepare(cursor, memory);
    const { ordered, request } = cursor;
    // The count includes the keys that a filter has dropped.
    const count = ordered.keys > 0 ? ordered.keys : cursor.count;
    const wanted = request.limit > 0 ? Math.min(request.limit, count) : count;
    const kvs: KeyValue[] = [];
    // A list that seems to fit into one piece stays an array, which is sent without further steps.
    for (let bytes = 0; kvs.length < SHORT_KEYS && bytes * wanted <= PIECE_BYTES * kvs.length;) {
      const piece = cursor.next(KEYS_PER_STEP, PIECE_BYTES);
      for (const kv of piece) kvs.push(kv);
      bytes += bytesOf(piece);
      memory.demand(bytesOfResults(piece));
      if (piece.length === 0 || kvs.length >= wanted) return kvs;
      yield;
    }
    const keys = new EncodedKeys();
    for (const kv of kvs) keys.add(kv);
    const seemsShort = (): boolean => keys.bytes * wanted <= SHORT_BYTES * keys.count;
    while (keys.count < SHORT_KEYS && (keys.bytes < FIRST_BYTES || seemsShort())) {
      const bytesBefore = keys.bytes;
      const read = keys.read(cursor, KEYS_PER_STEP);
      memory.demand(keys.bytes - bytesBefore);
      if (read === 0 || keys.count >= wanted) return keys;
      yield;
    }
    list = new RangeList(member, cursor, keys);
    return list;
  } finally {
    if (list === null) cursor.close();
  }
}

/** Visits the keys that must be visited before the first is returned. */
export function* prepare(cursor: RangeCursor, memory: Pick<AnswerMemory, 'demand'>): Task<void> {
  for (let heldBytes = 0; ;) {
    const isDone = cursor.prepare(KEYS_A_PART);
    memory.demand(Math.max(0, cursor.orderedBytes - heldBytes));
    heldBytes = Math.max(heldBytes, cursor.orderedBytes);
    if (isDone) return;
    yield;
  }
}

/** Passes over the next keys. `prepare` must be done. */
export function* skip(cursor: RangeCursor, keys: number): Task<void> {
  for (let left = keys; left > 0 && cursor.skip(Math.min(left, KEYS_A_PART)); left -= KEYS_A_PART) yield;
}

/** Reads the next keys, for one slice of time at most. An empty list is the end. `prepare` must be done. */
export function readSome(cursor: RangeCursor, maxKeys: number, maxBytes: number): KeyValue[] {
  const kvs: KeyValue[] = [];
  let bytes = 0;
  forSlice(() => {
    const piece = cursor.next(Math.min(maxKeys - kvs.length, KEYS_PER_STEP), maxBytes - bytes);
    for (const kv of piece) kvs.push(kv);
    bytes += bytesOf(piece);
    return piece.length > 0 && kvs.length < maxKeys && bytes < maxBytes;
  });
  return kvs;
}

function bytesOf(kvs: readonly KeyValue[]): number {
  let bytes = 0;
  for (const { key, value } of kvs) bytes += key.length + value.length;
  return bytes;
}

class RangeList extends StreamedList<KeyValue> {
  readonly #member: Pick<Member, 'state'>;
  /** The request, pinned to the revision of the answer. */
  readonly #request: RangeRequest;
  /** Null while a client takes nothing, and after the end. */
  #cursor: RangeCursor | null;
  /** The state that the cursor reads: another one may take its place, out of a snapshot. Null without a cursor. */
  #mvcc: Mvcc | null;
  /** Counts all keys that were read, and has those that were not returned yet. */
  readonly #keys: EncodedKeys;
  #measured = 0;
  /** Keys that the cursor is past. */
  #passed: number;
  #ended = false;
  readonly #hold: NodeJS.Timeout;
  /** Compaction no longer waits between two reads. */
  #late = false;
  /** True if nothing was read since the last check. */
  #idle = false;
  /** Failed reads in a row, and when the next one is due. */
  #rereads = 0;
  #rereadAtMs = 0;

  /** `keys` were read from the cursor already. */
  constructor(member: Pick<Member, 'state'>, cursor: RangeCursor, keys: EncodedKeys) {
    super();
    this.#member = member;
    this.#request = { ...cursor.request, revision: cursor.revision };
    this.#cursor = cursor;
    this.#mvcc = member.state.mvcc;
    this.#keys = keys;
    this.#passed = keys.count;
    this.#hold = setInterval(() => this.#letCompact(), HOLD_MS).unref();
  }

  measure(add: (bytes: number) => void): boolean {
    return this.#read((cursor) => this.#measure(cursor, add));
  }

  next(): readonly KeyValue[] | null {
    return decodeKeys(this.nextEncoded());
  }

  override nextEncoded(): Uint8Array | null {
    return this.#ended ? null : this.#read((cursor) => this.#next(cursor));
  }

  close(): void {
    this.#ended = true;
    clearInterval(this.#hold);
    this.#release();
  }

  #read<T>(read: (cursor: RangeCursor) => T): T {
    try {
      const result = read(this.#open());
      if (this.#late) this.#cursor?.release();
      return result;
    } catch (error) {
      throw fromState(error);
    }
  }

  #measure(cursor: RangeCursor, add: (bytes: number) => void): boolean {
    if (this.#measured === 0) {
      this.#keys.measure(add);
      this.#measured = this.#keys.count;
    }
    if (!this.#advance(cursor, this.#measured)) return true;
    const visit = (kv: KeyValue, valueBytes: number): void => {
      this.#passed += 1;
      this.#measured += 1;
      add(KeyValue.sizeOf(kv) + (valueBytes > 0 ? VALUE_TAG_BYTES + sizeOfLength(valueBytes) : 0));
    };
    const more = forSlice(() => cursor.measure(KEYS_PER_STEP, visit));
    if (!more) {
      cursor.rewind();
      this.#passed = 0;
    }
    return more;
  }

  #next(cursor: RangeCursor): Uint8Array | null {
    const piece = this.#keys.nextEncoded();
    if (piece !== null) return piece;
    if (this.#readOn(cursor)) return this.#keys.nextEncoded() ?? NO_BYTES;
    this.close();
    return null;
  }

  /**
   * Reads for one slice of time at most; false at the end. A corrupt record gets time to be repaired: gRPC clients take
   * an error in the middle of a message for a broken stream, and do not retry.
   */
  #readOn(cursor: RangeCursor): boolean {
    const keys = this.#keys;
    const before = keys.count;
    if (performance.now() < this.#rereadAtMs) return true;
    try {
      if (!this.#advance(cursor, before)) return true;
      forSlice(() => keys.read(cursor, KEYS_PER_STEP) > 0 && !keys.hasPiece);
      this.#passed = keys.count;
      this.#rereads = 0;
      return keys.count > before;
    } catch (error) {
      if (!isDamagedRecord(error) || ++this.#rereads > MAX_REREADS) throw error;
      this.#rereadAtMs = performance.now() + REREAD_MS;
      cursor.rewind();
      this.#passed = 0;
      return true;
    }
  }

  /** Advances the cursor over the first `keys` keys. False if that takes another step. */
  #advance(cursor: RangeCursor, keys: number): boolean {
    return !forSlice(() => {
      if (!cursor.prepare(KEYS_A_PART)) return true;
      const steps = Math.min(keys - this.#passed, KEYS_A_PART);
      if (steps <= 0) return false;
      cursor.skip(steps);
      this.#passed += steps;
      return true;
    });
  }

  /** Throws an RpcError if the revision was compacted between two reads. */
  #open(): RangeCursor {
    this.#idle = false;
    const { mvcc } = this.#member.state;
    if (this.#mvcc !== mvcc) this.#release();
    if (this.#cursor !== null) {
      if (!this.#cursor.hold()) throw errorForReason('compacted');
      return this.#cursor;
    }
    const opened = mvcc.openRange(this.#request);
    if (!opened.ok) throw errorForReason(opened.reason);
    this.#mvcc = mvcc;
    this.#cursor = opened.cursor;
    this.#passed = 0;
    return opened.cursor;
  }

  /** An idle client may take nothing for hours: then its cursor and the state behind it are not kept in memory either. */
  #letCompact(): void {
    this.#late = true;
    if (this.#idle) this.#release();
    else this.#cursor?.release();
    this.#idle = true;
  }

  #release(): void {
    this.#cursor?.close();
    this.#cursor = null;
    this.#mvcc = null;
  }
}
