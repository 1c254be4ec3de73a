/** Selects the versions that a range request returns, and visits as few keys as its order and its bounds allow. */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { Refusal } from '../contracts/outcome.js';
import { type RangeRequest, SortOrder, SortTarget } from '../contracts/request.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KvState } from '../state/kv-state.js';
import { Candidate } from './candidate.js';
import { isBounded, isWithin, OrderedWalk } from './ordered-walk.js';

/** The revision that a request reads, or a refusal. */
export function readRevision(state: KvState, requested: number): number | Refusal {
  const visible = state.visibleRevision;
  if (requested > visible) return { ok: false, reason: 'future-revision' };
  const revision = requested > 0 ? requested : visible;
  return revision < state.compacted ? { ok: false, reason: 'compacted' } : revision;
}

/** The number of keys in [from, to) at `revision`. */
export function countKeys(state: KvState, from: string, to: string, revision: number): number {
  if (from >= to) return 0;
  if (state.isIndexedAt(revision)) return state.index.liveBefore(to) - state.index.liveBefore(from);
  return state.index.countAt(revision, from, to, Number.POSITIVE_INFINITY).live;
}

/** The first `limit` keys of [from, to) at `revision`, in key order. */
export function firstKeys(state: KvState, from: string, to: string, revision: number, limit: number): Candidate[] {
  const found: Candidate[] = [];
  const cursor = new KeyCursor(state.index, from, to);
  const isIndexed = state.isIndexedAt(revision);
  while (found.length < limit) {
    const entry = isIndexed ? cursor.nextLive() : cursor.next();
    if (entry === null) break;
    const position = entry.positionAt(revision);
    if (position >= 0 && entry.liveAt(position)) found.push(new Candidate(entry, position));
  }
  return found;
}

/** The version of a single key at `revision`, as a list of at most one. */
export function singleKey(state: KvState, key: string, revision: number): Candidate[] {
  const entry = state.index.get(key);
  if (entry === undefined) return [];
  const position = entry.positionAt(revision);
  return position >= 0 && entry.liveAt(position) ? [new Candidate(entry, position)] : [];
}

export interface Selection {
  /** Keys in the range at the revision. */
  readonly count: number;
  readonly more: boolean;
  readonly candidates: Candidate[];
}

/** Whether a range is in key order and without bounds, so that it can be read piece by piece. */
export function isPlain(request: RangeRequest): boolean {
  if (request.rangeEnd.length === 0 || request.countOnly || isBounded(request)) return false;
  return request.sortTarget === SortTarget.key && request.sortOrder !== SortOrder.descend;
}

/** Does everything for a range request except reading the results. */
export function select(state: KvState, request: RangeRequest, revision: number): Selection {
  const from = keyOf(request.key);
  if (request.rangeEnd.length === 0) {
    const found = singleKey(state, from, revision);
    const [version] = found;
    const isReturned = version !== undefined && !request.countOnly && isWithin(state, request, version);
    return { count: found.length, more: false, candidates: isReturned ? found : [] };
  }
  const to = endOf(request.rangeEnd);
  const count = countKeys(state, from, to, revision);
  if (request.countOnly || count === 0) return { count, more: false, candidates: [] };
  const limit = request.limit > 0 ? request.limit : count;
  if (isPlain(request)) return { count, more: count > limit, candidates: firstKeys(state, from, to, revision, limit) };
  const last = findLastKeys(state, request, revision);
  if (last !== null) {
    return { count, more: count > limit, candidates: firstKeys(state, last.from, to, revision, count).reverse() };
  }
  const walk = new OrderedWalk(state, request, revision, { from, count });
  while (!walk.step(Number.POSITIVE_INFINITY));
  const candidates = Array.from({ length: Math.min(limit, walk.kept.keys) }, () => walk.next() as Candidate);
  return { count, more: walk.kept.keys > limit, candidates };
}

/** Whether every key of a range must be visited, because of its order or bounds. */
export function needsWalk(state: KvState, request: RangeRequest, revision: number): boolean {
  if (request.rangeEnd.length === 0) return false;
  if (request.countOnly) return !state.isIndexedAt(revision);
  return !(request.limit > 0 && isLastKeys(request) && state.isIndexedAt(revision));
}

function isLastKeys(request: RangeRequest): boolean {
  return request.sortOrder === SortOrder.descend && request.sortTarget === SortTarget.key && !isBounded(request);
}

/**
 * The key with which the last keys of a range begin, as many as the limit: it is found by rank, without a walk. Null if the
 * request does not ask for last keys.
 */
export function findLastKeys(
  state: KvState,
  request: RangeRequest,
  revision: number,
): { readonly count: number; readonly from: string } | null {
  const { limit, countOnly, rangeEnd } = request;
  if (limit <= 0 || countOnly || rangeEnd.length === 0 || !isLastKeys(request) || !state.isIndexedAt(revision)) {
    return null;
  }
  const from = keyOf(request.key);
  const count = countKeys(state, from, endOf(rangeEnd), revision);
  if (count <= limit) return { count, from };
  return { count, from: state.index.liveKeyAt(state.index.liveBefore(from) + count - limit) };
}
