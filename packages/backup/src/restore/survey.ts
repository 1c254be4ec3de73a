/**
 * Finds out which changes a restored state needs: a chain may have far more versions than the cluster ever had at once.
 * Memory grows with the keys, not with the values.
 */
import type { SnapshotChange } from '@understudy/mvcc';

export interface Survey {
  /** The keys that exist at the end. */
  readonly keys: number;
  /** The leases that they name. */
  readonly leasesInUse: ReadonlySet<bigint>;
  /** The same history without what a compaction removes. */
  compact(history: History): History;
}

type History = AsyncIterable<readonly SnapshotChange[]>;

export async function survey(history: History, compactRevision: number): Promise<Survey> {
  /** For each key, the position of its last version before the compacted revision, unless that is a deletion. */
  const older = new Map<string, number>();
  /** Whether the key exists at the end, if it has changed since. */
  const newer = new Map<string, boolean>();
  const leased = new Map<string, bigint>();
  let count = 0;
  for await (const changes of history) {
    for (const { key: bytes, modRevision, deleted, lease } of changes) {
      const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
      if (modRevision >= compactRevision) newer.set(key, !deleted);
      else if (deleted) older.delete(key);
      else older.set(key, count);
      if (lease === 0n) leased.delete(key);
      else leased.set(key, lease);
      count += 1;
    }
  }
  let keys = older.size;
  for (const [key, exists] of newer) keys += Number(exists) - Number(older.has(key));
  const kept = Float64Array.from(older.values()).sort();
  return { keys, leasesInUse: new Set(leased.values()), compact: compactor(kept, compactRevision) };
}

/** `kept` is ascending. */
function compactor(kept: Float64Array, compactRevision: number): Survey['compact'] {
  return async function* (history) {
    let [position, next] = [0, 0];
    for await (const changes of history) {
      yield changes.filter(({ modRevision }) => {
        const isKept = kept[next] === position++;
        if (isKept) next += 1;
        return isKept || modRevision >= compactRevision;
      });
    }
  };
}
