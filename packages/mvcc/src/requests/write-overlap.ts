/**
 * etcd's rule that a transaction must not write a key twice. The writes of a branch are taken in this order: its
 * deletions, its nested transactions, its puts. No put may have a key that an earlier write has. Only one branch of a
 * transaction runs, so that both may write the same keys. However n writes are nested, the check takes O(n log² n).
 */
import { lowerBound } from '../collections/sorted-list.js';
import { keyOf } from '../contracts/key-bytes.js';
import type { RequestOp, TxnRequest } from '../contracts/request.js';

interface Write {
  readonly isPut: boolean;
  readonly key: string;
  /** Exclusive; null for a single key. */
  readonly end: string | null;
}

/** Positions in the list of all writes. start <= deletionsEnd <= putsStart <= end */
interface Branch {
  readonly start: number;
  readonly deletionsEnd: number;
  readonly nested: readonly Choice[];
  readonly putsStart: number;
  readonly end: number;
}

/** The two branches of a transaction. */
type Choice = readonly [smaller: Branch, larger: Branch];

export function findsDuplicateKey(request: TxnRequest): boolean {
  if (hasOneOp(request.success) && hasOneOp(request.failure)) return false;
  const writes: Write[] = [];
  const choice = listChoice(request, writes);
  return !new WrittenKeys(writes).addChoice(choice);
}

function hasOneOp(ops: readonly RequestOp[]): boolean {
  return ops.length <= 1 && ops[0]?.requestTxn === undefined;
}

function listChoice({ success, failure }: TxnRequest, writes: Write[]): Choice {
  const [one, other] = [listBranch(success, writes), listBranch(failure, writes)];
  return one.end - one.start <= other.end - other.start ? [one, other] : [other, one];
}

function listBranch(ops: readonly RequestOp[], writes: Write[]): Branch {
  const start = writes.length;
  for (const { requestDeleteRange: request } of ops) {
    if (request === undefined) continue;
    // As in etcd, the end `\0` is taken literally, so that the rule misses unbounded deletions. Such a transaction may
    // write a key twice; both versions then have the same revision, in order.
    const end = request.rangeEnd.length === 0 ? null : keyOf(request.rangeEnd);
    writes.push({ isPut: false, key: keyOf(request.key), end });
  }
  const deletionsEnd = writes.length;
  const nested: Choice[] = [];
  for (const { requestTxn } of ops) if (requestTxn !== undefined) nested.push(listChoice(requestTxn, writes));
  const putsStart = writes.length;
  for (const { requestPut } of ops) {
    if (requestPut !== undefined) writes.push({ isPut: true, key: keyOf(requestPut.key), end: null });
  }
  return { start, deletionsEnd, nested, putsStart, end: writes.length };
}

/** Counts for the key of each put how many of the added writes have it. */
class WrittenKeys {
  /** The keys of the puts; ascending if a write is of a range. */
  private readonly keys: readonly string[];
  private readonly ranks = new Map<string, number>();
  /** By rank: the writes of that single key. */
  private readonly single: number[];
  /** A Fenwick tree: the sum up to a rank is the number of ranges that contain that key. Empty if there are none. */
  private readonly ranges: number[];

  constructor(private readonly writes: readonly Write[]) {
    const keys: string[] = [];
    for (const { isPut, key } of writes) if (isPut) keys.push(key);
    const hasRanges = writes.some(({ end }) => end !== null);
    this.keys = hasRanges ? keys.sort() : keys;
    for (const [rank, key] of keys.entries()) this.ranks.set(key, rank);
    this.single = new Array<number>(keys.length).fill(0);
    this.ranges = new Array<number>(hasRanges ? keys.length + 1 : 0).fill(0);
  }

  /** False if a key may be written twice. The smaller branch is taken out while the larger one is checked. */
  addChoice([smaller, larger]: Choice): boolean {
    if (!this.addBranch(smaller)) return false;
    this.countAll(smaller.start, smaller.end, -1);
    if (!this.addBranch(larger)) return false;
    this.countAll(smaller.start, smaller.end, 1);
    return true;
  }

  private addBranch({ start, deletionsEnd, nested, putsStart, end }: Branch): boolean {
    this.countAll(start, deletionsEnd, 1);
    for (const choice of nested) if (!this.addChoice(choice)) return false;
    for (let at = putsStart; at < end; at++) {
      const rank = this.ranks.get((this.writes[at] as Write).key) as number;
      if (this.writesOf(rank) > 0) return false;
      this.single[rank] = 1;
    }
    return true;
  }

  private countAll(from: number, to: number, change: number): void {
    for (let at = from; at < to; at++) {
      const { key, end } = this.writes[at] as Write;
      if (end === null) {
        const rank = this.ranks.get(key);
        if (rank !== undefined) this.single[rank] = (this.single[rank] as number) + change;
      } else if (key < end) {
        this.countFrom(key, change);
        this.countFrom(end, -change);
      }
    }
  }

  /** Changes the count of ranges for all keys from `key` on. */
  private countFrom(key: string, change: number): void {
    const rank = lowerBound(this.keys, (each) => each < key);
    for (let at = rank + 1; at < this.ranges.length; at += at & -at) {
      this.ranges[at] = (this.ranges[at] as number) + change;
    }
  }

  private writesOf(rank: number): number {
    let writes = this.single[rank] as number;
    if (this.ranges.length > 0) for (let at = rank + 1; at > 0; at -= at & -at) writes += this.ranges[at] as number;
    return writes;
  }
}
