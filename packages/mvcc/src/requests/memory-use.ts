/**
 * Estimates the memory of the state, so that a host can refuse writes before V8 or the system ends the process. It is
 * computed from counts: members with the same keys, versions and leases get the same numbers, and whatever is removed
 * makes room at once. The figures are upper bounds, which `memory-use.long.test.ts` measures.
 */
import { SHORT_VERSIONS } from '../key-index/page-histories.js';
import type { KvState } from '../state/kv-state.js';
import { deletedKeys } from './key-counts.js';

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
const IN_HEAP = { key: 24, keyByte: 1 / 8, version: 1 / 4, longHistory: 400, lease: 320, leasedKey: 20 };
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
