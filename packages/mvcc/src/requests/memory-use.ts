/**
 * Estimates the memory of the state, so that a host can refuse writes before V8 or the system ends the process. It is
 * computed from counts: members with the same keys, versions and leases get the same numbers, and whatever is removed
 * makes room at once. The figures are upper bounds, which `memory-use.long.test.ts` measures.
 */
import { keyOf } from '../contracts/key-bytes.js';
import type { RequestOp, TxnRequest } from '../contracts/request.js';
import { SHORT_VERSIONS } from '../key-index/page-histories.js';
import type { KvState } from '../state/kv-state.js';
import { deletedKeys, keysInSpan } from './key-counts.js';

export interface Memory {
  /** In V8's heap. */
  readonly heapBytes: number;
  /** In the heap and outside it. */
  readonly totalBytes: number;
}

export interface MemoryUse extends Memory {
  /** The part for keys that are deleted. A key stays until a compaction at a revision after its deletion. */
  readonly deleted: Memory;
  /** There must be no more leases, whatever the size of the heap. */
  readonly isFullOfLeases: boolean;
  /** The same for users, roles and permissions. */
  readonly isFullOfUsers: boolean;
}

/** A `Map` takes 2^24 entries, of which half may be deleted ones. */
const MAX_LEASES = 8_000_000;
/** A role is one record, and a snapshot file has no record above twice this. */
const MAX_AUTH_BYTES = 128 * 1024 * 1024;

/** Bytes for each. */
const IN_HEAP = { key: 24, keyByte: 1 / 8, version: 1 / 4, longHistory: 400, lease: 320, leasedKey: 20, result: 400 };
const OUTSIDE_HEAP = { key: 64, keyByte: 1.5, version: 48 };

export function memoryOfState(state: KvState): MemoryUse {
  const { index, records, leases, tables } = state;
  const keys = memoryOfKeys(index.size, index.table.nameBytes);
  const older = records - index.size;
  let authBytes = 0;
  for (const table of tables.values()) authBytes += table.heapBytes;
  const otherHeapBytes = Math.ceil(
    older * IN_HEAP.version +
      Math.min(index.size, older / SHORT_VERSIONS) * IN_HEAP.longHistory +
      leases.size * IN_HEAP.lease +
      leases.leasedKeys * IN_HEAP.leasedKey +
      authBytes,
  );
  return {
    heapBytes: keys.heapBytes + otherHeapBytes,
    totalBytes: keys.totalBytes + otherHeapBytes + older * OUTSIDE_HEAP.version,
    deleted: memoryOfKeys(deletedKeys(state), index.deadNameBytes),
    isFullOfLeases: leases.size >= MAX_LEASES,
    isFullOfUsers: authBytes >= MAX_AUTH_BYTES,
  };
}

function memoryOfKeys(keys: number, nameBytes: number): Memory {
  const heapBytes = Math.ceil(keys * IN_HEAP.key + nameBytes * IN_HEAP.keyByte);
  return { heapBytes, totalBytes: heapBytes + Math.ceil(keys * OUTSIDE_HEAP.key + nameBytes * OUTSIDE_HEAP.keyByte) };
}

/** The versions in a response, and the size of their records. */
interface Results {
  count: number;
  bytes: number;
}

/** The records of a range are taken to be as large as so many of them, at even distances. */
const SAMPLED_KEYS = 8;

export function memoryOfResponse(state: KvState, request: TxnRequest): Memory {
  const { count, bytes } = resultsOfTxn(state, request, { count: 0, bytes: 0 });
  return { heapBytes: count * IN_HEAP.result, totalBytes: Math.ceil(count * IN_HEAP.result + bytes) };
}

/** `puts` are those that come before, which any range may find. The function adds its own. */
function resultsOfTxn(state: KvState, { success, failure }: TxnRequest, puts: Results): Results {
  const [one, other] = [resultsOfOps(state, success, puts), resultsOfOps(state, failure, puts)];
  return { count: Math.max(one.count, other.count), bytes: Math.max(one.bytes, other.bytes) };
}

function resultsOfOps(state: KvState, ops: readonly RequestOp[], puts: Results): Results {
  const results = { count: 0, bytes: 0 };
  for (const { requestPut, requestDeleteRange, requestRange, requestTxn } of ops) {
    if (requestTxn !== undefined) {
      const { count, bytes } = resultsOfTxn(state, requestTxn, puts);
      add(results, count, bytes);
    } else if (requestPut !== undefined) {
      add(puts, 1, requestPut.key.length + requestPut.value.length);
      if (requestPut.prevKv) add(results, 1, state.index.get(keyOf(requestPut.key))?.size ?? 0);
    } else if (requestDeleteRange?.prevKv === true) {
      const count = keysInSpan(state, requestDeleteRange);
      add(results, count, recordBytes(state, requestDeleteRange, count));
    } else if (requestRange !== undefined && !requestRange.countOnly) {
      const { rangeEnd, revision, limit, keysOnly } = requestRange;
      const others = rangeEnd.length === 0 ? 0 : puts.count + (revision > 0 ? deletedKeys(state) : 0);
      const count = Math.min(keysInSpan(state, requestRange) + others, limit > 0 ? limit : Number.POSITIVE_INFINITY);
      const putBytes = rangeEnd.length === 0 ? puts.bytes / Math.max(1, puts.count) : puts.bytes;
      add(results, count, keysOnly ? 0 : recordBytes(state, requestRange, count) + putBytes);
    }
  }
  return results;
}

function add(results: Results, count: number, bytes: number): void {
  results.count += count;
  results.bytes += bytes;
}

/** Estimates the size of `count` records of a range. */
function recordBytes(state: KvState, span: { key: Uint8Array; rangeEnd: Uint8Array }, count: number): number {
  const { index } = state;
  if (span.rangeEnd.length === 0) return index.get(keyOf(span.key))?.size ?? 0;
  const [first, live] = [index.liveBefore(keyOf(span.key)), Math.min(count, keysInSpan(state, span))];
  const sampled = Math.min(live, SAMPLED_KEYS);
  let bytes = 0;
  for (let at = 0; at < sampled; at++) {
    bytes += index.get(index.liveKeyAt(first + Math.floor(((at + 0.5) * live) / sampled)))?.size ?? 0;
  }
  return Math.min(state.bytes, (count * bytes) / Math.max(1, sampled));
}
