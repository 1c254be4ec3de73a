/**
 * Reads a range in pieces, at one revision, for responses too large for one turn. It pins that revision until it is
 * released or closed. Results in key order are looked up on demand. Any other order needs a walk over all keys first,
 * which `prepare` does, also in pieces.
 */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { KeyValue } from '../contracts/key-value.js';
import { MvccError } from '../contracts/mvcc-error.js';
import { type RangeRequest, SortTarget } from '../contracts/request.js';
import type { KvState } from '../state/kv-state.js';
import { Candidate } from './candidate.js';
import { OrderedWalk } from './ordered-walk.js';
import { countKeys, findLastKeys, firstKeys, isPlain, needsWalk, select } from './selection.js';

/** Keys looked up at a time. */
const LOOK_AHEAD = 256;
/** The heap of a key that is put in order. The array for a value that it is sorted by takes as much again. */
const ORDERED_KEY_BYTES = 200;

export class RangeCursor {
  /** Keys in the range at that revision. Known once `prepare` is done. */
  count = 0;
  /** More keys than the limit. Known once `prepare` is done. */
  more = false;
  /** Versions that were found; those from `at` on are not returned yet. */
  private candidates: readonly Candidate[] = [];
  private at = 0;
  /** The key to continue the lookup from; null if `candidates` are the last. */
  private resumeAt: string | null = null;
  /** Keys that the limit still allows. */
  private left: number;
  /** The key to continue the count from; null if `count` is known, or if `walk` counts. */
  private countFrom: string | null = null;
  /** Null unless an order or a bound needs a walk. */
  private walk: OrderedWalk | null = null;
  private isWalked = false;
  private closed = false;
  /** Null while the revision is not pinned: after `release` or `close`. */
  private unpin: (() => void) | null;

  constructor(
    private readonly state: KvState,
    readonly request: RangeRequest,
    readonly revision: number,
    private readonly released: () => void,
  ) {
    this.left = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
    const lastKeys = findLastKeys(state, request, revision);
    if (isPlain(request)) {
      this.resumeAt = keyOf(request.key);
      if (!state.isIndexedAt(revision)) this.countFrom = this.resumeAt;
      else this.setCount(countKeys(state, this.resumeAt, endOf(request.rangeEnd), revision));
    } else if (lastKeys !== null && Math.min(lastKeys.count, request.limit) > LOOK_AHEAD) {
      this.setCount(lastKeys.count);
      this.walk = new OrderedWalk(state, request, revision, lastKeys);
    } else if (needsWalk(state, request, revision)) {
      const from = keyOf(request.key);
      const count = state.isIndexedAt(revision) ? countKeys(state, from, endOf(request.rangeEnd), revision) : null;
      if (request.countOnly) this.countFrom = from;
      else this.walk = new OrderedWalk(state, request, revision, { from, count });
    } else {
      const selection = select(state, request, revision);
      this.count = selection.count;
      this.more = selection.more;
      this.candidates = selection.candidates;
    }
    this.unpin = state.pins.pinRevision(revision, released);
  }

  /**
   * The keys that `prepare` keeps in order to sort them, and the values that it has read for that. A limit bounds them to one
   * key more than itself, so `valueBytes` may shrink between steps. They are in memory until `close`.
   */
  get ordered(): { readonly keys: number; readonly valueBytes: number } {
    return this.walk?.kept ?? { keys: 0, valueBytes: 0 };
  }

  /** The memory of `ordered`. */
  get orderedBytes(): number {
    const { keys, valueBytes } = this.ordered;
    return keys * (this.request.sortTarget === SortTarget.value ? 2 : 1) * ORDERED_KEY_BYTES + valueBytes;
  }

  /** Continues the walk that an order, a bound or an old revision needs, by at most `maxKeys` keys. True if it is done. */
  prepare(maxKeys: number): boolean {
    if (this.countFrom !== null) return this.countOn(this.countFrom, maxKeys);
    const { walk, request } = this;
    if (walk === null || this.isWalked) return true;
    if (!walk.step(maxKeys)) return false;
    this.isWalked = true;
    this.count = walk.count;
    // A walk over the last keys alone sees none beyond the limit: the constructor has set `more` for it.
    this.more ||= request.limit > 0 && walk.kept.keys > request.limit;
    return true;
  }

  /** The next results: at most `maxKeys`, with about `maxBytes` of keys and values. An empty list is the end. */
  next(maxKeys: number, maxBytes: number): KeyValue[] {
    const kvs: KeyValue[] = [];
    let bytes = 0;
    while (kvs.length < maxKeys && bytes < maxBytes) {
      const candidate = this.nextCandidate();
      if (candidate === null) break;
      const kv = candidate.keyValue(this.state, this.request.keysOnly);
      bytes += kv.key.length + kv.value.length;
      kvs.push(kv);
    }
    return kvs;
  }

  /**
   * Like `next`, but copies nothing: each result is valid only during its call of `visit`, which must not use the state.
   * Returns the number of results; 0 is the end.
   */
  visit(maxKeys: number, maxBytes: number, visit: (kv: KeyValue) => void): number {
    let keys = 0;
    for (let bytes = 0; keys < maxKeys && bytes < maxBytes; keys++) {
      const candidate = this.nextCandidate();
      if (candidate === null) break;
      const kv = candidate.peek(this.state, this.request.keysOnly);
      bytes += kv.key.length + kv.value.length;
      visit(kv);
    }
    return keys;
  }

  /**
   * Like `next`, but reads no values: `visit` gets each result with an empty value, and the length that the value has. The
   * result is valid only during the call. False at the end. After `rewind`, `next` returns the same results.
   */
  measure(maxKeys: number, visit: (kv: KeyValue, valueBytes: number) => void): boolean {
    for (let visited = 0; visited < maxKeys; visited++) {
      const candidate = this.nextCandidate();
      if (candidate === null) return false;
      visit(candidate.outline(this.state), this.request.keysOnly ? 0 : candidate.valueLength);
    }
    return true;
  }

  /** Passes over the next results, and reads nothing. False at the end. */
  skip(keys: number): boolean {
    for (let passed = 0; passed < keys; passed++) if (this.nextCandidate() === null) return false;
    return true;
  }

  /** Begins again with the first result. */
  rewind(): void {
    const { limit, key } = this.request;
    this.left = limit > 0 ? limit : Number.POSITIVE_INFINITY;
    this.at = 0;
    this.walk?.rewind();
    if (!isPlain(this.request)) return;
    this.candidates = [];
    this.resumeAt = keyOf(key);
  }

  /** Lets compaction continue. Call `hold` before you use the cursor again. */
  release(): void {
    const { unpin } = this;
    this.unpin = null;
    unpin?.();
  }

  /** Lets compaction wait again after `release`. False if the revision was compacted meanwhile: the cursor is of no use then. */
  hold(): boolean {
    if (this.unpin !== null) return true;
    if (this.closed || this.revision < this.state.compacted) return false;
    this.unpin = this.state.pins.pinRevision(this.revision, this.released);
    return true;
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.candidates = [];
    this.walk = null;
    this.countFrom = null;
    this.release();
  }

  private countOn(from: string, maxKeys: number): boolean {
    const { live, resumeAt } = this.state.index.countAt(this.revision, from, endOf(this.request.rangeEnd), maxKeys);
    this.count += live;
    this.countFrom = resumeAt;
    if (resumeAt === null && !this.request.countOnly) this.setCount(this.count);
    return resumeAt === null;
  }

  private setCount(count: number): void {
    this.count = count;
    this.more = this.request.limit > 0 && count > this.request.limit;
  }

  /** Null at the end. */
  private nextCandidate(): Candidate | null {
    if (this.closed) return null;
    if (this.unpin === null) throw new MvccError('misuse', 'the range is read while compaction does not wait for it');
    while (!this.prepare(Number.POSITIVE_INFINITY));
    const found = this.walk === null ? this.nextFound() : this.nextWalked(this.walk);
    if (found === null) return null;
    // Compaction keeps this version and its entry, but may have removed older ones since it was found.
    const position = found.entry.positionAt(this.revision);
    return position === found.position ? found : new Candidate(found.entry, position);
  }

  private nextWalked(walk: OrderedWalk): Candidate | null {
    if (this.left === 0) return null;
    this.left--;
    return walk.next();
  }

  private nextFound(): Candidate | null {
    if (this.at === this.candidates.length && !this.lookUp()) return null;
    return this.candidates[this.at++] as Candidate;
  }

  /** False at the end. */
  private lookUp(): boolean {
    if (this.resumeAt === null || this.left === 0) return false;
    const wanted = Math.min(LOOK_AHEAD, this.left);
    const found = firstKeys(this.state, this.resumeAt, endOf(this.request.rangeEnd), this.revision, wanted);
    const last = found[found.length - 1];
    this.resumeAt = last === undefined || found.length < wanted ? null : `${last.key}\0`;
    this.left -= found.length;
    this.candidates = found;
    this.at = 0;
    return found.length > 0;
  }
}
