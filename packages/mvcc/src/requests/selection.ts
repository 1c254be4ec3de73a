/**
 * Selects and orders the versions that a range request returns, with as few reads as possible. The index contains
 * revision and version number of every current key, so that only values and older versions need a read.
 */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { KeyValue } from '../contracts/key-value.js';
import type { Refusal } from '../contracts/outcome.js';
import { type RangeRequest, SortOrder, SortTarget } from '../contracts/request.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { createRevisionOf, keyValueOf, valueBytesOf, valueLengthOf, versionOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';

const NO_BYTES = new Uint8Array(0);

/** A version that a range found. */
export class Candidate {
  private name: string | null = null;

  constructor(
    readonly entry: KeyEntry,
    readonly position: number,
  ) {}

  get key(): string {
    this.name ??= this.entry.key;
    return this.name;
  }

  get modRevision(): number {
    return this.entry.mainAt(this.position);
  }

  createRevision(state: KvState): number {
    if (this.entry.isNewest(this.position)) return this.entry.createRevision;
    return createRevisionOf(state.reader.peek(this.entry, this.position));
  }

  version(state: KvState): number {
    if (this.entry.isNewest(this.position)) return this.entry.version;
    return versionOf(state.reader.peek(this.entry, this.position));
  }

  /** Known without a read. */
  get valueLength(): number {
    return valueLengthOf(this.entry.sizeAt(this.position), this.entry.keyLength);
  }

  value(state: KvState): Uint8Array {
    return valueBytesOf(state.reader.copy(this.entry, this.position));
  }

  /** Without its value. Valid until the next read. */
  outline(state: KvState): KeyValue {
    const { entry, position } = this;
    return entry.isNewest(position) ? keyOnly(entry) : keyValueOf(state.reader.peek(entry, position), true);
  }

  /** Like `keyValue`, without a copy. Valid until the next read. */
  peek(state: KvState, keysOnly: boolean): KeyValue {
    return keysOnly ? this.outline(state) : keyValueOf(state.reader.peek(this.entry, this.position), false);
  }

  keyValue(state: KvState, keysOnly: boolean): KeyValue {
    const { entry, position } = this;
    if (keysOnly && entry.isNewest(position)) return keyOnly(entry);
    return keyValueOf(state.reader.copy(entry, position), keysOnly);
  }
}

/** The current version of a live key, without its value. */
function keyOnly(entry: KeyEntry): KeyValue {
  const key = Buffer.allocUnsafe(entry.keyLength);
  entry.copyKey(key, 0);
  return {
    key,
    createRevision: entry.createRevision,
    modRevision: entry.main,
    version: entry.version,
    value: NO_BYTES,
    lease: entry.lease === null ? 0n : entry.lease.id,
  };
}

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
  return isOfKeyOrder(request);
}

function isOfKeyOrder({ sortTarget, sortOrder }: RangeRequest): boolean {
  return sortTarget === SortTarget.key && sortOrder !== SortOrder.descend;
}

/** Does everything for a range request except reading the results. */
export function select(state: KvState, request: RangeRequest, revision: number): Selection {
  const from = keyOf(request.key);
  if (request.rangeEnd.length === 0) {
    const found = singleKey(state, from, revision);
    return limited(found.length, request.countOnly ? [] : refine(state, request, found), request);
  }
  const to = endOf(request.rangeEnd);
  const count = countKeys(state, from, to, revision);
  if (request.countOnly || count === 0) return { count, more: false, candidates: [] };
  const last = findLastKeys(state, request, revision);
  if (last !== null) {
    const candidates = firstKeys(state, last.from, to, revision, count).reverse();
    return { count, more: count > request.limit, candidates };
  }
  // As in etcd, without an explicit order or a bound, only one key more than the limit is fetched, and only the fetched
  // keys are sorted, even if the sort target is not the key.
  return limited(count, refine(state, request, firstKeys(state, from, to, revision, walkLimit(request))), request);
}

function limited(count: number, candidates: Candidate[], request: RangeRequest): Selection {
  const more = request.limit > 0 && candidates.length > request.limit;
  return { count, more, candidates: more ? candidates.slice(0, request.limit) : candidates };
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

function isBounded(request: RangeRequest): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

/** A version that a walk found, and its sort value: null to sort by key. */
export interface Ordered {
  readonly candidate: Candidate;
  readonly by: number | Uint8Array | null;
}

/** The versions in `found` that are within the bounds, with their sort values. */
export function orderedOf(state: KvState, request: RangeRequest, found: readonly Candidate[]): Ordered[] {
  const { sortTarget } = request;
  const bounded = isBounded(request);
  const kept: Ordered[] = [];
  for (const candidate of found) {
    if (bounded && !isWithin(state, request, candidate)) continue;
    if (sortTarget === SortTarget.value) kept.push({ candidate, by: candidate.value(state) });
    else if (sortsByNumber(sortTarget)) kept.push({ candidate, by: sortNumber(state, candidate, sortTarget) });
    else kept.push({ candidate, by: null });
  }
  return kept;
}

/** Versions with equal sort values stay in key order, in both directions. */
export function orderOf(request: RangeRequest): (a: Ordered, b: Ordered) => number {
  const { sortTarget, sortOrder } = request;
  const sign = sortOrder === SortOrder.descend ? -1 : 1;
  if (sortTarget === SortTarget.value) {
    return (a, b) => sign * Buffer.compare(a.by as Uint8Array, b.by as Uint8Array);
  }
  if (sortsByNumber(sortTarget)) return (a, b) => sign * ((a.by as number) - (b.by as number));
  const reversed = sortOrder === SortOrder.descend && sortTarget === SortTarget.key;
  if (!reversed) return () => 0;
  return (a, b) => (a.candidate.key < b.candidate.key ? 1 : -1);
}

function sortsByNumber(sortTarget: number): boolean {
  return sortTarget > SortTarget.key && sortTarget < SortTarget.value;
}

/** How many keys a walk needs: as in etcd, one more than the limit if there is neither an order nor a bound. */
export function walkLimit(request: RangeRequest): number {
  const cut = request.limit > 0 && request.sortOrder === SortOrder.none && !isBounded(request);
  return cut ? request.limit + 1 : Number.POSITIVE_INFINITY;
}

/** Applies the bounds, then the order. */
function refine(state: KvState, request: RangeRequest, found: Candidate[]): Candidate[] {
  if (isOfKeyOrder(request) && !isBounded(request)) return found;
  const ordered = orderedOf(state, request, found).sort(orderOf(request));
  return ordered.map(({ candidate }) => candidate);
}

function isWithin(state: KvState, request: RangeRequest, candidate: Candidate): boolean {
  const mod = candidate.modRevision;
  if (request.maxModRevision !== 0 && mod > request.maxModRevision) return false;
  if (request.minModRevision !== 0 && mod < request.minModRevision) return false;
  if (request.maxCreateRevision === 0 && request.minCreateRevision === 0) return true;
  const create = candidate.createRevision(state);
  if (request.maxCreateRevision !== 0 && create > request.maxCreateRevision) return false;
  return request.minCreateRevision === 0 || create >= request.minCreateRevision;
}

function sortNumber(state: KvState, candidate: Candidate, target: number): number {
  if (target === SortTarget.version) return candidate.version(state);
  if (target === SortTarget.create) return candidate.createRevision(state);
  return candidate.modRevision;
}
