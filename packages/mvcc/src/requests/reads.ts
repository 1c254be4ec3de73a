/**
 * The requests that only read, from their check to their response. `range` answers at once. The `open…` forms read in
 * pieces at one revision; compaction waits until they are closed, and `released` is called then.
 */
import { MvccError } from '../contracts/mvcc-error.js';
import { type Outcome, refuse } from '../contracts/outcome.js';
import type { RangeRequest, TxnRequest } from '../contracts/request.js';
import type { RangeResponse } from '../contracts/response.js';
import type { KvState } from '../state/kv-state.js';
import { runRange } from './operations.js';
import { RangeCursor } from './range-cursor.js';
import { checkAppliedTxn, checkRange } from './request-check.js';
import { readRevision } from './selection.js';
import { Comparisons, decideTxn, type OpenTxn, openTxn } from './txn.js';

export class Reads {
  constructor(
    private readonly state: KvState,
    private readonly released: () => void,
  ) {}

  range(request: RangeRequest): Outcome<RangeResponse> {
    const reason = checkRange(request);
    if (reason !== null) return refuse(reason);
    const found = runRange(this.state, request);
    if ('ok' in found) return found;
    const { kvs, more, count } = found;
    return { ok: true, header: undefined, revision: this.state.revision, kvs, more, count };
  }

  openRange(request: RangeRequest): Outcome<{ readonly cursor: RangeCursor }> {
    const reason = checkRange(request);
    if (reason !== null) return refuse(reason);
    const revision = readRevision(this.state, request.revision);
    if (typeof revision !== 'number') return revision;
    return { ok: true, cursor: new RangeCursor(this.state, request, revision, this.released) };
  }

  openComparisons(request: TxnRequest): Outcome<{ readonly comparisons: Comparisons }> {
    const fault = checkAppliedTxn(request);
    if (fault !== null) return refuse(fault);
    return { ok: true, comparisons: new Comparisons(this.state, request, this.released) };
  }

  openTxn(request: TxnRequest, comparisons: Comparisons | null): Outcome<OpenTxn> {
    const decision = comparisons === null ? decideTxn(this.state, request) : comparisons.decision;
    if (decision === null) throw new MvccError('misuse', 'openTxn before the last step of the comparisons');
    if ('ok' in decision) return decision;
    const revision = comparisons?.revision ?? this.state.revision;
    return { ok: true, ...openTxn(this.state, decision, revision, this.released) };
  }
}
