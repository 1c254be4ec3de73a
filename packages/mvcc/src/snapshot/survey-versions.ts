/**
 * Finds out which versions of a history a compaction keeps: a history from backups may have far more than the cluster
 * ever had at once. It takes the memory of an index of the live keys, and one bit for each version.
 */
import { KeyTree } from '../key-index/key-tree.js';
import { RecordKind, type RecordsSum, RunningSum } from '../records/records-sum.js';
import { checksumOf, isTombstone, keyOfRecord, leaseOf, mainOf, subOf } from '../records/version-record.js';

/** The records of versions, ascending by revision and position. */
type Versions = AsyncIterable<readonly Uint8Array[]>;

export interface Survey {
  /** The keys that exist just before the compacted revision, and the leases that they name. */
  readonly keys: number;
  readonly leasesInUse: ReadonlySet<bigint>;
  /** Over the versions that are kept. */
  readonly sum: RecordsSum;
  /** The same history without what the compaction removes. */
  compact(history: Versions): Versions;
}

const TOMBSTONE_MARK = 1;

export async function surveyVersions(history: Versions, compactRevision: number): Promise<Survey> {
  /** The last version of each live key. In the place of the create revision, an entry has its position in the history. */
  const live = new KeyTree();
  const leased = new Map<string, bigint>();
  const kept = new BitSet();
  const sum = new RunningSum();

  /** Drops the key's earlier version. */
  const supersede = (version: Uint8Array, position: number): void => {
    const key = keyOfRecord(version);
    const lease = leaseOf(version);
    if (lease !== 0n) leased.set(key, lease);
    else if (leased.size > 0) leased.delete(key);
    const earlier = live.getToWrite(key);
    if (earlier !== undefined) {
      kept.delete(earlier.createRevision);
      sum.subtract(RecordKind.revision, earlier.main, earlier.mark / 2, earlier.checksum);
    }
    if (!isTombstone(version)) {
      const entry = earlier ?? live.table.add(key);
      entry.set(mainOf(version), subOf(version) * 2, position, 0, checksumOf(version), 0);
      if (earlier === undefined) live.insert(key, entry);
    } else if (earlier !== undefined) {
      // The tree removes only dead keys.
      earlier.set(0, TOMBSTONE_MARK, 0, 0, 0, 0);
      live.addLive(earlier, -1, 0);
      live.remove(key);
    }
  };

  let count = 0;
  for await (const versions of history) {
    for (const version of versions) {
      const position = count++;
      const main = mainOf(version);
      if (main < compactRevision) supersede(version, position);
      if (main < compactRevision && isTombstone(version)) continue;
      kept.add(position);
      sum.add(RecordKind.revision, main, subOf(version), checksumOf(version));
    }
  }
  return { keys: live.size, leasesInUse: new Set(leased.values()), sum: sum.value(), compact: keeping(kept) };
}

/** Outside of the survey, so that it does not hold on to the index. */
function keeping(kept: BitSet): Survey['compact'] {
  return async function* (history) {
    let position = 0;
    for await (const versions of history) yield versions.filter(() => kept.has(position++));
  };
}

class BitSet {
  #bytes = new Uint8Array(1024);

  has(bit: number): boolean {
    return (this.#byteOf(bit) & maskOf(bit)) !== 0;
  }

  add(bit: number): void {
    const at = Math.floor(bit / 8);
    if (at >= this.#bytes.length) this.#bytes = new Uint8Array(this.#bytes.buffer.transfer(2 * at));
    this.#bytes[at] = this.#byteOf(bit) | maskOf(bit);
  }

  delete(bit: number): void {
    this.#bytes[Math.floor(bit / 8)] = this.#byteOf(bit) & ~maskOf(bit);
  }

  #byteOf(bit: number): number {
    return this.#bytes[Math.floor(bit / 8)] ?? 0;
  }
}

function maskOf(bit: number): number {
  return 1 << (bit % 8);
}
