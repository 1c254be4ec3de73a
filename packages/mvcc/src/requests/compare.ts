/** Evaluates the comparisons of a transaction, as etcd does. Reads values only if values are compared. */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { KeyValue } from '../contracts/key-value.js';
import { type Compare, CompareResult, CompareTarget } from '../contracts/request.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import type { KeyEntry } from '../key-index/key-entry.js';
import { keyValueOf, valueBytesOf } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import { atOnce, Pace, type Steps } from '../state/long-change.js';

const NO_BYTES = new Uint8Array(0);
/** What a comparison sees of a key that does not exist. */
const NO_VERSION: KeyValue = {
  key: NO_BYTES,
  createRevision: 0,
  modRevision: 0,
  version: 0,
  value: NO_BYTES,
  lease: 0n,
};

export function holds(state: KvState, compare: Compare): boolean {
  if (compare.rangeEnd.length > 0) return atOnce(holdsInSteps(state, compare, new Pace(state.now)));
  const entry = state.index.get(keyOf(compare.key));
  return entry?.live === true ? holdsFor(state, compare, entry) : holdsForNone(compare);
}

/** A comparison over a range must hold for every key. If there is no key, it is made with zeros. */
export function* holdsInSteps(state: KvState, compare: Compare, pace: Pace): Steps<boolean> {
  if (pace.isDue('read')) yield;
  if (compare.rangeEnd.length === 0) return holds(state, compare);
  const work = compare.target === CompareTarget.value ? 'read' : 'visit';
  const cursor = new KeyCursor(state.index, keyOf(compare.key), endOf(compare.rangeEnd));
  let found = false;
  for (let entry = cursor.nextLive(); entry !== null; entry = cursor.nextLive()) {
    if (pace.isDue(work)) yield;
    found = true;
    if (!holdsFor(state, compare, entry)) return false;
  }
  return found || holdsForNone(compare);
}

/**
 * Like `holds`, in steps, for the state at `revision`. Keys may change between the steps, but compaction must remove
 * nothing.
 */
export function* holdsAt(state: KvState, compare: Compare, revision: number, pace: Pace): Steps<boolean> {
  if (pace.isDue('read')) yield;
  const from = keyOf(compare.key);
  const to = compare.rangeEnd.length === 0 ? `${from}\0` : endOf(compare.rangeEnd);
  let found = false;
  let cursor = new KeyCursor(state.index, from, to);
  for (;;) {
    const entry = cursor.next();
    if (entry === null) return found || holdsForNone(compare);
    const position = entry.positionAt(revision);
    if (position >= 0 && entry.liveAt(position)) {
      found = true;
      const isMatch = entry.isNewest(position)
        ? holdsFor(state, compare, entry)
        : holdsForVersion(compare, keyValueOf(state.reader.peek(entry, position), false));
      if (!isMatch) return false;
    }
    if (!pace.isDue('read')) continue;
    const { resumeAt } = cursor;
    yield;
    // New keys make the old cursor invalid.
    cursor = new KeyCursor(state.index, resumeAt, to);
  }
}

function holdsFor(state: KvState, compare: Compare, entry: KeyEntry): boolean {
  switch (compare.target) {
    case CompareTarget.version:
      return matches(compare.result, order(entry.version, compare.version ?? 0));
    case CompareTarget.create:
      return matches(compare.result, order(entry.createRevision, compare.createRevision ?? 0));
    case CompareTarget.mod:
      return matches(compare.result, order(entry.main, compare.modRevision ?? 0));
    case CompareTarget.value:
      return matches(
        compare.result,
        Buffer.compare(valueBytesOf(state.reader.peek(entry, entry.newest)), compare.value ?? NO_BYTES),
      );
    case CompareTarget.lease:
      return matches(compare.result, order(entry.lease === null ? 0n : entry.lease.id, compare.lease ?? 0n));
    default:
      return matches(compare.result, 0);
  }
}

function holdsForNone(compare: Compare): boolean {
  // As in etcd, no comparison with a missing value holds, not even "not equal".
  return compare.target !== CompareTarget.value && holdsForVersion(compare, NO_VERSION);
}

function holdsForVersion(compare: Compare, kv: KeyValue): boolean {
  switch (compare.target) {
    case CompareTarget.version:
      return matches(compare.result, order(kv.version, compare.version ?? 0));
    case CompareTarget.create:
      return matches(compare.result, order(kv.createRevision, compare.createRevision ?? 0));
    case CompareTarget.mod:
      return matches(compare.result, order(kv.modRevision, compare.modRevision ?? 0));
    case CompareTarget.value:
      return matches(compare.result, Buffer.compare(kv.value, compare.value ?? NO_BYTES));
    case CompareTarget.lease:
      return matches(compare.result, order(kv.lease, compare.lease ?? 0n));
    default:
      return matches(compare.result, 0);
  }
}

function order(stored: number | bigint, given: number | bigint): number {
  if (stored === given) return 0;
  return stored > given ? 1 : -1;
}

function matches(result: number, stored: number): boolean {
  switch (result) {
    case CompareResult.equal:
      return stored === 0;
    case CompareResult.greater:
      return stored > 0;
    case CompareResult.less:
      return stored < 0;
    case CompareResult.notEqual:
      return stored !== 0;
    default:
      return true;
  }
}
