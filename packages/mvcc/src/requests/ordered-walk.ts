/**
 * Applies the bounds and the order of a range request, by a walk over its keys in steps. With a limit, it never keeps more
 * than `limit + 1` keys: the extra one shows that there are more. The state may change between steps, if the revision is
 * pinned.
 */
import { LeastItems } from '../collections/least-items.js';
import { SortedRuns } from '../collections/sorted-runs.js';
import { endOf } from '../contracts/key-bytes.js';
import { type RangeRequest, SortOrder, SortTarget } from '../contracts/request.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KvState } from '../state/kv-state.js';
import { Candidate } from './candidate.js';

/** A version within the bounds. */
interface Ordered {
  readonly candidate: Candidate;
  /** Grows with the key. */
  readonly rank: number;
  /** The sort value. */
  readonly by: number | Uint8Array;
}

export class OrderedWalk {
  /** The keys that are in memory, and the values that were read to sort them. */
  readonly kept = { keys: 0, valueBytes: 0 };
  /** The key to continue from; null when no key is left to visit. */
  private from: string | null;
  /** Keys at the revision that were visited. */
  private live = 0;
  private readonly knownCount: number | null;
  /** How many keys, in key order, compete for the result. */
  private readonly competing: number;
  /** The best keys so far; null if the limit cannot exclude any. They move to `sorted` after the last visit. */
  private readonly best: LeastItems<Ordered> | null;
  private readonly sorted: SortedRuns<Ordered>;

  /** `start.count` is the number of keys in the range; null if the walk must count them. */
  constructor(
    private readonly state: KvState,
    private readonly request: RangeRequest,
    private readonly revision: number,
    start: { readonly from: string; readonly count: number | null },
  ) {
    const { limit, sortOrder } = request;
    const order = orderOf(request);
    this.from = start.from;
    this.knownCount = start.count;
    // As in etcd, without an explicit order or a bound, only one key more than the limit is fetched, and only the fetched
    // keys are sorted, even if the sort target is not the key.
    const isCut = limit > 0 && sortOrder === SortOrder.none && !isBounded(request);
    this.competing = isCut ? limit + 1 : Number.POSITIVE_INFINITY;
    const mayExclude = limit > 0 && limit + 1 < Math.min(this.competing, start.count ?? state.index.size);
    this.best = mayExclude ? new LeastItems(order, limit + 1) : null;
    this.sorted = new SortedRuns(order);
  }

  /** Keys in the range, whatever the bounds. Known after the last step. */
  get count(): number {
    return this.knownCount ?? this.live;
  }

  /** Visits at most `maxKeys` keys, and sorts at most as many. True if the walk is done. */
  step(maxKeys: number): boolean {
    if (this.from !== null) this.from = this.visit(this.from, maxKeys);
    if (this.from !== null) return false;
    if (this.best === null) return true;
    this.sorted.add(this.best.take(maxKeys));
    return this.best.size === 0;
  }

  /** The next kept version in order, after the last step; null at the end. */
  next(): Candidate | null {
    return this.sorted.next()?.candidate ?? null;
  }

  /** Begins again with the first version. */
  rewind(): void {
    this.sorted.rewind();
  }

  /** Returns the key to continue from; null at the end. */
  private visit(from: string, maxKeys: number): string | null {
    const { state, request, revision, best } = this;
    const cursor = new KeyCursor(state.index, from, endOf(request.rangeEnd));
    const isIndexed = state.isIndexedAt(revision);
    const run: Ordered[] = [];
    let visited = 0;
    for (; visited < maxKeys; visited++) {
      if (this.knownCount !== null && this.live >= this.competing) break;
      const entry = isIndexed ? cursor.nextLive() : cursor.next();
      if (entry === null) break;
      const position = entry.positionAt(revision);
      if (position < 0 || !entry.liveAt(position)) continue;
      const rank = this.live++;
      if (rank >= this.competing) continue;
      const candidate = new Candidate(entry, position);
      if (!isWithin(state, request, candidate)) continue;
      const found = { candidate, rank, by: sortValue(state, request, candidate, rank) };
      this.account(found, 1);
      if (best === null) run.push(found);
      else this.account(best.add(found), -1);
    }
    this.sorted.add(run);
    return visited < maxKeys ? null : cursor.resumeAt;
  }

  private account(item: Ordered | undefined, sign: 1 | -1): void {
    if (item === undefined) return;
    this.kept.keys += sign;
    if (typeof item.by !== 'number') this.kept.valueBytes += sign * item.by.length;
  }
}

export function isBounded(request: RangeRequest): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

/** Whether a version is within the bounds of the request. */
export function isWithin(state: KvState, request: RangeRequest, candidate: Candidate): boolean {
  if (request.maxModRevision !== 0 && candidate.modRevision > request.maxModRevision) return false;
  if (request.minModRevision !== 0 && candidate.modRevision < request.minModRevision) return false;
  if (request.maxCreateRevision === 0 && request.minCreateRevision === 0) return true;
  const create = candidate.createRevision(state);
  if (request.maxCreateRevision !== 0 && create > request.maxCreateRevision) return false;
  return request.minCreateRevision === 0 || create >= request.minCreateRevision;
}

function sortValue(state: KvState, { sortTarget }: RangeRequest, candidate: Candidate, rank: number): Ordered['by'] {
  switch (sortTarget) {
    case SortTarget.key:
      return rank;
    case SortTarget.version:
      return candidate.version(state);
    case SortTarget.create:
      return candidate.createRevision(state);
    case SortTarget.mod:
      return candidate.modRevision;
    case SortTarget.value:
      // A view would keep its whole record in memory, and the pool that the record was copied to.
      return new Uint8Array(candidate.value(state));
    default:
      return 0;
  }
}

/** Versions with equal sort values stay in key order, in both directions. */
function orderOf({ sortTarget, sortOrder }: RangeRequest): (a: Ordered, b: Ordered) => number {
  const sign = sortOrder === SortOrder.descend ? -1 : 1;
  if (sortTarget === SortTarget.value) {
    return (a, b) => sign * Buffer.compare(a.by as Uint8Array, b.by as Uint8Array) || a.rank - b.rank;
  }
  return (a, b) => sign * ((a.by as number) - (b.by as number)) || a.rank - b.rank;
}
