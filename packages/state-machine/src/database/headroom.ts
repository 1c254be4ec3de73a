/** Estimates the free space that it takes to shrink a state: deleting keys and merging tables both write first. */

/** LevelDB merges its newest levels as a whole, together with one piece of the older ones. */
const MAX_MERGE_BYTES = 64 * 1024 * 1024;
/** Covers the tombstones of about half of the keys, if their names are short. */
const BYTES_PER_KEY = 64;

/** `orderedBytes` is the size of the ordered store, without the value files. */
export function headroomBytes(orderedBytes: number, keys: number): number {
  return Math.min(orderedBytes, MAX_MERGE_BYTES) + keys * BYTES_PER_KEY;
}
