/**
 * Reads a range in pieces, at one revision, for responses too large for one turn. It pins that revision until it is
 * released or closed. Results in key order are looked up on demand. Any other order needs a walk over all keys first,
 * which `prepare` does, also in pieces.
 */
import { SortedRuns } from '../collections/sorted-runs.js';
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { KeyValue } from '../contracts/key-value.js';
import { MvccError } from '../contracts/mvcc-error.js';
import type { RangeRequest } from '../contracts/request.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KvState } from '../state/kv-state.js';
import {
  Candidate,
  countKeys,
  findLastKeys,
  firstKeys,
  isPlain,
  needsWalk,
  type Ordered,
  orderedOf,
  orderOf,
  select,
  walkLimit,
} from './selection.js';

/** Keys looked up at a time. */
const LOOK_AHEAD = 256;

export class RangeCursor {
  /** Keys in the range at that revision. Known once `prepare` is done. */
  count = 0;
  /** More keys than the limit. Known once `prepare` is done. */
  more = false;
  /** The keys that `prepare` has put in order, and the values that it has read for that. They are in memory until `close`. */
  readonly ordered = { keys: 0, valueBytes: 0 };
  /** Versions that were found; those from `at` on are not returned yet. */
  private candidates: readonly Candidate[] = [];
  private at = 0;
  /** The key to continue the lookup from; null if `candidates` are the last. */
  private resumeAt: string | null = null;
  /** Keys that the limit still allows. */
  private left: number;
  /** The key to continue the walk from; null if no walk is needed or it is done. */
  private walkAt: string | null = null;
  /** Keys that the walk may still add to its result. */
  private walkLeft = 0;
  /** The result of the walk; null if there was none, or if it only counts. */
  private walked: SortedRuns<Ordered> | null = null;
  /** `count` was known before the walk. */
  private counted = true;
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
      this.counted = state.isIndexedAt(revision);
      if (this.counted) this.setCount(countKeys(state, this.resumeAt, endOf(request.rangeEnd), revision));
      else this.walkAt = this.resumeAt;
    } else if (lastKeys !== null && Math.min(lastKeys.count, request.limit) > LOOK_AHEAD) {
      this.setCount(lastKeys.count);
      this.walkFrom(lastKeys.from);
    } else if (needsWalk(state, request, revision)) {
      this.counted = false;
      if (request.countOnly) this.walkAt = keyOf(request.key);
      else this.walkFrom(keyOf(request.key));
    } else {
      const selection = select(state, request, revision);
      this.count = selection.count;
      this.more = selection.more;
      this.candidates = selection.candidates;
    }
    this.unpin = state.pins.pinRevision(revision, released);
  }

  /** Continues the walk that an order, a bound or an old revision needs, by at most `maxKeys` keys. True if it is done. */
  prepare(maxKeys: number): boolean {
    if (this.walkAt === null) return true;
    const { state, request, revision, walked } = this;
    if (walked === null) return this.countOn(this.walkAt, maxKeys);
    const cursor = new KeyCursor(state.index, this.walkAt, endOf(request.rangeEnd));
    const found: Candidate[] = [];
    const isIndexed = state.isIndexedAt(revision);
    let live = 0;
    for (let visited = 0; visited < maxKeys; visited++) {
      const entry = isIndexed ? cursor.nextLive() : cursor.next();
      if (entry === null) {
        this.walkAt = null;
        break;
      }
      const position = entry.positionAt(revision);
      if (position < 0 || !entry.liveAt(position)) continue;
      live++;
      if (this.walkLeft === 0) continue;
      this.walkLeft--;
      found.push(new Candidate(entry, position));
    }
    if (this.walkAt !== null) this.walkAt = cursor.resumeAt;
    if (!this.counted) this.count += live;
    this.keep(walked, orderedOf(state, request, found));
    if (this.walkAt !== null) return false;
    if (!this.counted) this.more = request.limit > 0 && walked.size > request.limit;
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
    this.walked?.rewind();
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
    this.walked = null;
    this.walkAt = null;
    this.release();
  }

  private countOn(from: string, maxKeys: number): boolean {
    const { live, resumeAt } = this.state.index.countAt(this.revision, from, endOf(this.request.rangeEnd), maxKeys);
    this.count += live;
    this.walkAt = resumeAt;
    if (resumeAt === null && !this.request.countOnly) this.setCount(this.count);
    return resumeAt === null;
  }

  private keep(walked: SortedRuns<Ordered>, part: Ordered[]): void {
    this.ordered.keys += part.length;
    for (const { by } of part) if (by instanceof Uint8Array) this.ordered.valueBytes += by.length;
    walked.add(part);
  }

  private setCount(count: number): void {
    this.count = count;
    this.more = this.request.limit > 0 && count > this.request.limit;
  }

  private walkFrom(key: string): void {
    this.walkAt = key;
    this.walkLeft = walkLimit(this.request);
    this.walked = new SortedRuns(orderOf(this.request));
  }

  /** Null at the end. */
  private nextCandidate(): Candidate | null {
    if (this.closed) return null;
    if (this.unpin === null) throw new MvccError('misuse', 'the range is read while compaction does not wait for it');
    while (!this.prepare(Number.POSITIVE_INFINITY));
    const found = this.walked === null ? this.nextFound() : this.nextWalked(this.walked);
    if (found === null) return null;
    // Compaction keeps this version and its entry, but may have removed older ones since it was found.
    const position = found.entry.positionAt(this.revision);
    return position === found.position ? found : new Candidate(found.entry, position);
  }

  private nextWalked(walked: SortedRuns<Ordered>): Candidate | null {
    if (this.left === 0) return null;
    this.left--;
    return walked.next()?.candidate ?? null;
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
