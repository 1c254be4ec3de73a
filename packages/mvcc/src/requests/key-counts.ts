/**
 * Computes from the index how many keys an operation visits, without visiting them. This decides whether it is done in
 * steps.
 */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import type { RangeRequest, TxnRequest } from '../contracts/request.js';
import type { KvState } from '../state/kv-state.js';
import { LONG_KEYS } from '../state/long-change.js';
import { isPlain, needsWalk } from './selection.js';
import type { Decision } from './txn.js';

/** The number of existing keys in the range of a request. */
export function keysInSpan(state: KvState, { key, rangeEnd }: { key: Uint8Array; rangeEnd: Uint8Array }): number {
  if (rangeEnd.length === 0) return 1;
  return Math.max(0, state.index.liveBefore(endOf(rangeEnd)) - state.index.liveBefore(keyOf(key)));
}

/** Keys that are deleted and not compacted, in any range. A read at an older revision visits those in its range. */
export function deletedKeys({ index }: KvState): number {
  return index.size - index.live;
}

/** Whether the comparisons of a transaction, and of those in it, concern very many keys together. */
export function hasLongComparisons(state: KvState, request: TxnRequest): boolean {
  return keysCompared(state, request) > LONG_KEYS;
}

function keysCompared(state: KvState, { compare, success, failure }: TxnRequest): number {
  let keys = 0;
  for (const one of compare) keys += Math.max(1, keysInSpan(state, one));
  for (const { requestTxn } of success) if (requestTxn && keys <= LONG_KEYS) keys += keysCompared(state, requestTxn);
  for (const { requestTxn } of failure) if (requestTxn && keys <= LONG_KEYS) keys += keysCompared(state, requestTxn);
  return keys;
}

/** Whether the chosen branch writes or reads very many keys. */
export function isLongDecision(state: KvState, decision: Decision): boolean {
  const count = { keys: 0, puts: 0 };
  countDecision(state, decision, count);
  return count.keys > LONG_KEYS;
}

function countDecision(state: KvState, { ops, nested }: Decision, count: { keys: number; puts: number }): void {
  let next = 0;
  for (const { requestPut, requestDeleteRange, requestRange } of ops) {
    if (++count.keys > LONG_KEYS) return;
    if (requestPut !== undefined) count.puts++;
    else if (requestDeleteRange !== undefined) count.keys += keysInSpan(state, requestDeleteRange);
    // A range may also find what the transaction has put.
    else if (requestRange !== undefined) count.keys += keysRead(state, requestRange) + count.puts;
    else countDecision(state, nested[next++] as Decision, count);
  }
}

/** A page visits only the keys that it returns, and a count may visit none. */
function keysRead(state: KvState, request: RangeRequest): number {
  const keys = keysInSpan(state, request);
  const revision = request.revision > 0 ? request.revision : state.visibleRevision;
  if (request.rangeEnd.length > 0 && !state.isIndexedAt(revision)) return keys + deletedKeys(state);
  if (!isPlain(request) && needsWalk(state, request, revision)) return keys;
  if (request.countOnly) return 0;
  return request.limit > 0 ? Math.min(request.limit, keys) : keys;
}
