/**
 * The requests that change keys, from their check to their response. A `start…` form returns a `LongChange` if the
 * request visits very many keys or runs out of time; the other forms finish at once.
 *
 * If `put` or a `start…` form throws MvccError `damaged-record`, it has changed nothing. A `start…` form that meets such a
 * record midway returns a `LongChange`, which can go on after a repair.
 */
import { type Outcome, refuse } from '../contracts/outcome.js';
import type { DeleteRangeRequest, PutRequest, TxnRequest } from '../contracts/request.js';
import type { DeleteRangeResponse, PutResponse, TxnResponse } from '../contracts/response.js';
import { revokeInSteps } from '../leases/revoke.js';
import type { KvState } from '../state/kv-state.js';
import {
  assertNoLongChange,
  atOnce,
  LONG_KEYS,
  LongChange,
  type MaybeLong,
  type Steps,
  untilPause,
} from '../state/long-change.js';
import { hasLongComparisons, isLongDecision, keysInSpan } from './key-counts.js';
import { type Allowance, Omissions } from './omissions.js';
import { deleteKey, deleteRangeInSteps, endDeletion, lacksLease, lacksPrevious, runPut } from './operations.js';
import { checkAppliedTxn, checkDeleteRange, checkPut } from './request-check.js';
import { compareInSteps, decideTxn, txnAtOnce, txnInSteps, txnUntilPause } from './txn.js';

export interface LongChangeHooks {
  /** Sends the events of earlier requests, before a long change begins. */
  readonly sendEvents: () => void;
  /** The last steps of a long change, which collect its events. */
  readonly gatherEvents: () => Steps<void>;
  /** Compaction need not wait for the change any more. */
  readonly released: () => void;
}

export class Writes {
  constructor(
    private readonly state: KvState,
    private readonly hooks: LongChangeHooks,
  ) {}

  put(request: PutRequest, allowance?: Allowance): Outcome<PutResponse> {
    const { state } = this;
    assertNoLongChange(state);
    const reason = checkPut(request);
    if (reason !== null) return refuse(reason);
    if (lacksLease(state, request)) return refuse('lease-not-found');
    if (lacksPrevious(state, request)) return refuse('key-not-found');
    const omissions = new Omissions(state.omitDamagedValues, allowance);
    const prevKv = runPut(state, request, omissions);
    return omissions.mark({ ok: true, header: undefined, revision: state.endRevision(), prevKv });
  }

  deleteRange(request: DeleteRangeRequest, allowance?: Allowance): Outcome<DeleteRangeResponse> {
    const { state } = this;
    assertNoLongChange(state);
    const reason = checkDeleteRange(request);
    if (reason !== null) return refuse(reason);
    const omissions = new Omissions(state.omitDamagedValues, allowance);
    if (request.rangeEnd.length > 0) return atOnce(deleteRangeInSteps(state, request, omissions));
    return omissions.mark(endDeletion(state, deleteKey(state, request, omissions)));
  }

  startDeleteRange(request: DeleteRangeRequest, allowance?: Allowance): MaybeLong<Outcome<DeleteRangeResponse>> {
    const { state, hooks } = this;
    if (request.rangeEnd.length === 0 || checkDeleteRange(request) !== null)
      return this.deleteRange(request, allowance);
    const omissions = new Omissions(state.omitDamagedValues, allowance);
    if (keysInSpan(state, request) > LONG_KEYS)
      return this.begin(deleteRangeInSteps(state, request, omissions, hooks.gatherEvents));
    assertNoLongChange(state);
    const steps = deleteRangeInSteps(state, request, omissions);
    const step = untilPause(steps, state.now);
    return step.done === true ? step.value : this.begin(steps);
  }

  txn(request: TxnRequest, allowance?: Allowance): Outcome<TxnResponse> {
    const decision = decideTxn(this.state, request);
    return 'ok' in decision ? decision : txnAtOnce(this.state, decision, new Omissions(false, allowance));
  }

  startTxn(request: TxnRequest, allowance?: Allowance): MaybeLong<Outcome<TxnResponse>> {
    const { state, hooks } = this;
    const omissions = new Omissions(state.omitDamagedValues, allowance);
    if (hasLongComparisons(state, request) && checkAppliedTxn(request) === null) {
      return this.begin(compareInSteps(state, request, omissions, hooks.gatherEvents));
    }
    const decision = decideTxn(state, request);
    if ('ok' in decision) return decision;
    if (isLongDecision(state, decision)) return this.begin(txnInSteps(state, decision, omissions, hooks.gatherEvents));
    const outcome = txnUntilPause(state, decision, omissions);
    return 'ok' in outcome ? outcome : this.begin(outcome);
  }

  leaseRevoke(id: bigint): Outcome<{ readonly revision: number }> {
    assertNoLongChange(this.state);
    const lease = this.state.leases.get(id);
    return lease === undefined ? refuse('lease-not-found') : atOnce(revokeInSteps(this.state, lease));
  }

  startLeaseRevoke(id: bigint): MaybeLong<Outcome<{ readonly revision: number }>> {
    const lease = this.state.leases.get(id);
    const isLong = lease !== undefined && lease.keyCount > LONG_KEYS;
    return isLong ? this.begin(revokeInSteps(this.state, lease, this.hooks.gatherEvents)) : this.leaseRevoke(id);
  }

  private begin<Result>(steps: Steps<Result>): LongChange<Result> {
    assertNoLongChange(this.state);
    this.hooks.sendEvents();
    return new LongChange(this.state, steps, this.hooks.released);
  }
}
