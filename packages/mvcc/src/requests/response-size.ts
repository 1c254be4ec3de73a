/**
 * Counts the memory that a write will need, from the sizes in the index, so that a host can refuse it before it is
 * proposed. No value is read. The count is an upper bound, whichever branches are chosen, while the keys stay as they are.
 */
import { endOf, keyOf } from '../contracts/key-bytes.js';
import { RESULT_BYTES } from '../contracts/key-value.js';
import { type RangeRequest, type RequestOp, SortTarget, type TxnRequest } from '../contracts/request.js';
import { KeyCursor } from '../key-index/key-cursor.js';
import { putSize } from '../records/version-record.js';
import type { KvState } from '../state/kv-state.js';
import { STEP_KEYS } from '../state/long-change.js';
import { isPlain } from './selection.js';

export interface WriteSize {
  /** The keys and values in the response, with the objects that hold them. */
  readonly responseBytes: number;
  /** The values that puts with `ignoreValue` write again. Every member holds them until its next flush. */
  readonly rewrittenBytes: number;
  /** What the deletions of ranges take on every member until they are on its disk. 0 if they are not counted. */
  readonly deletionBytes: number;
}

/** Each `yield` ends a step. The state may change between two steps. */
type Counting<Result> = Generator<undefined, Result>;

/** Some versions, as results. */
interface Results {
  count: number;
  bytes: number;
  largestBytes: number;
}

type Span = Pick<RangeRequest, 'key' | 'rangeEnd'> & { readonly keysOnly?: boolean };

/** A tombstone is in the unflushed records, in the batch of the flush, and in the store's table in memory. */
const DELETION = { key: 170, keyByte: 3 };

/** The count ends early once the response exceeds `maxBytes`. */
export function measureWrite(
  state: KvState,
  request: TxnRequest,
  maxBytes: number,
  countsDeletions: boolean,
): Counting<WriteSize> {
  return new WriteCount(state, maxBytes, countsDeletions).ofTxn(request);
}

class WriteCount {
  /** The puts that were seen so far. Any later range may find them. */
  private readonly puts: Results = { count: 0, bytes: 0, largestBytes: 0 };
  /** A deletion was seen so far. */
  private deletes = false;
  private visited = 0;

  constructor(
    private readonly state: KvState,
    private readonly maxBytes: number,
    private readonly countsDeletions: boolean,
  ) {}

  *ofTxn({ success, failure }: TxnRequest): Counting<WriteSize> {
    const [one, other] = [yield* this.ofOps(success), yield* this.ofOps(failure)];
    return {
      responseBytes: Math.max(one.responseBytes, other.responseBytes),
      rewrittenBytes: Math.max(one.rewrittenBytes, other.rewrittenBytes),
      deletionBytes: Math.max(one.deletionBytes, other.deletionBytes),
    };
  }

  private *ofOps(ops: readonly RequestOp[]): Counting<WriteSize> {
    let [responseBytes, rewrittenBytes, deletionBytes] = [0, 0, 0];
    for (const { requestPut, requestDeleteRange, requestRange, requestTxn } of ops) {
      if (responseBytes > this.maxBytes) break;
      if (requestTxn !== undefined) {
        const nested = yield* this.ofTxn(requestTxn);
        responseBytes += nested.responseBytes;
        rewrittenBytes += nested.rewrittenBytes;
        deletionBytes += nested.deletionBytes;
      } else if (requestPut !== undefined) {
        const { key, value, prevKv, ignoreValue } = requestPut;
        const previousBytes = prevKv || ignoreValue ? this.sizeOfKey(key) : 0;
        if (prevKv) responseBytes += RESULT_BYTES + previousBytes;
        if (ignoreValue) rewrittenBytes += previousBytes;
        add(this.puts, ignoreValue ? previousBytes : putSize(key, value));
      } else if (requestDeleteRange !== undefined) {
        this.deletes = true;
        if (this.countsDeletions) deletionBytes += yield* this.ofDeletion(requestDeleteRange);
        if (!requestDeleteRange.prevKv) continue;
        responseBytes += (yield* this.ofSpan(requestDeleteRange, 0, Number.POSITIVE_INFINITY)).bytes;
      } else if (requestRange !== undefined && !requestRange.countOnly) {
        responseBytes += yield* this.ofRange(requestRange);
      }
    }
    return { responseBytes, rewrittenBytes, deletionBytes };
  }

  private *ofDeletion({ key, rangeEnd }: Span): Counting<number> {
    const { count, bytes } = yield* this.ofSpan({ key, rangeEnd, keysOnly: true }, 0, 0, false);
    return count * DELETION.key + (bytes - count * RESULT_BYTES) * DELETION.keyByte;
  }

  private *ofRange(request: RangeRequest): Counting<number> {
    const { puts } = this;
    const isKey = request.rangeEnd.length === 0;
    const isWalked = !isKey && !isPlain(request);
    // A walk keeps one key more than the limit until the range is read, and the values that it sorts by.
    const limit = isKey ? 1 : request.limit > 0 ? request.limit + Number(isWalked) : Number.POSITIVE_INFINITY;
    const keysOnly = request.keysOnly && request.sortTarget !== SortTarget.value;
    // After a deletion by the transaction, any of the keys may come first.
    const found = yield* this.ofSpan({ ...request, keysOnly }, request.revision, limit, !isWalked && !this.deletes);
    const bytes = Math.min(found.bytes + puts.bytes, limit * Math.max(1, found.largestBytes, puts.largestBytes));
    return isWalked ? 2 * bytes : bytes;
  }

  /** With `isFromStart`, only the first `limit` keys count. Otherwise all do, and the caller applies the limit. */
  private *ofSpan(span: Span, revision: number, limit: number, isFromStart = true): Counting<Results> {
    const results: Results = { count: 0, bytes: 0, largestBytes: 0 };
    const from = keyOf(span.key);
    const to = span.rangeEnd.length === 0 ? `${from}\0` : endOf(span.rangeEnd);
    let cursor = new KeyCursor(this.state.index, from, to);
    for (let count = 0; count < limit || !isFromStart;) {
      const entry = revision > 0 ? cursor.next() : cursor.nextLive();
      if (entry === null) break;
      const position = revision > 0 ? entry.positionAt(revision) : entry.newest;
      if (position >= 0 && entry.liveAt(position)) {
        count++;
        add(results, span.keysOnly === true ? entry.keyLength : entry.sizeAt(position));
        if (count <= limit && results.bytes > this.maxBytes) break;
      }
      if (++this.visited % STEP_KEYS !== 0) continue;
      const { resumeAt } = cursor;
      yield;
      cursor = new KeyCursor(this.state.index, resumeAt, to);
    }
    return results;
  }

  private sizeOfKey(key: Uint8Array): number {
    return this.state.index.get(keyOf(key))?.size ?? 0;
  }
}

function add(results: Results, recordBytes: number): void {
  results.count += 1;
  results.bytes += RESULT_BYTES + recordBytes;
  results.largestBytes = Math.max(results.largestBytes, RESULT_BYTES + recordBytes);
}
