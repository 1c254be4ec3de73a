/**
 * Runs transactions, as etcd does. First, all comparisons, including nested ones, are evaluated on the state before the
 * transaction. Then the operations of the chosen branches are checked, so that a refused transaction changes nothing.
 * Then they run. All changes make one revision.
 */
import { bytesOfResults, type KeyValue } from '../contracts/key-value.js';
import { type Outcome, type Reason, type Refusal, refuse } from '../contracts/outcome.js';
import type { Compare, RangeRequest, RequestOp, TxnRequest } from '../contracts/request.js';
import { innerHeader, type ResponseOp, type TxnResponse } from '../contracts/response.js';
import type { KvState } from '../state/kv-state.js';
import {
  asDamagedRecord,
  assertNoLongChange,
  atOnce,
  Pace,
  retrying,
  type Steps,
  untilPause,
} from '../state/long-change.js';
import { holds, holdsAt, holdsInSteps } from './compare.js';
import type { Omissions } from './omissions.js';
import {
  type Deleted,
  deleteKey,
  deleteKeys,
  lacksLease,
  lacksPrevious,
  NOTHING_FOUND,
  type RangeFound,
  readKeys,
  runPut,
  runRange,
} from './operations.js';
import { RangeCursor } from './range-cursor.js';
import { checkAppliedTxn } from './request-check.js';

/** The chosen branch of a transaction, and the decisions of the nested transactions in that branch, in order. */
export interface Decision {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  readonly nested: readonly Decision[];
}

const NONE: readonly Decision[] = [];

/** Checks the request, chooses its branches and checks their operations. Changes nothing. */
export function decideTxn(state: KvState, request: TxnRequest): Decision | Refusal {
  assertNoLongChange(state);
  const fault = checkAppliedTxn(request);
  if (fault !== null) return refuse(fault);
  const decision = decide(state, request);
  const reason = refusalOfDecision(state, decision);
  return reason === null ? decision : refuse(reason);
}

function decide(state: KvState, request: TxnRequest): Decision {
  const succeeded = request.compare.every((compare) => holds(state, compare));
  const ops = succeeded ? request.success : request.failure;
  let nested: Decision[] | null = null;
  for (const op of ops) {
    if (op.requestTxn === undefined) continue;
    nested ??= [];
    nested.push(decide(state, op.requestTxn));
  }
  return { succeeded, ops, nested: nested ?? NONE };
}

/** The revisions that a transaction can read: not below `compacted`, and not above `revision`. */
type ReadableRevisions = Pick<KvState, 'revision' | 'compacted'>;

/** The reason to refuse the first faulty operation of the chosen branches, in their order, as etcd does since 3.5. */
function refusalOfDecision(state: KvState, decision: Decision, readable: ReadableRevisions = state): Reason | null {
  let next = 0;
  for (const op of decision.ops) {
    const nested = op.requestTxn === undefined ? undefined : decision.nested[next++];
    const reason =
      nested === undefined
        ? (putRefusal(state, op) ?? rangeRefusal(readable, op))
        : refusalOfDecision(state, nested, readable);
    if (reason !== null) return reason;
  }
  return null;
}

function putRefusal(state: KvState, op: RequestOp): Reason | null {
  const request = op.requestPut;
  if (request === undefined) return null;
  if (lacksLease(state, request)) return 'lease-not-found';
  return lacksPrevious(state, request) ? 'key-not-found' : null;
}

function rangeRefusal({ revision, compacted }: ReadableRevisions, op: RequestOp): Reason | null {
  const request = op.requestRange;
  if (request === undefined || request.revision === 0) return null;
  if (request.revision > revision) return 'future-revision';
  return request.revision < compacted ? 'compacted' : null;
}

/** A transaction that only reads, whose ranges are still to be read, all as of its revision. */
export interface OpenTxn {
  readonly revision: number;
  readonly succeeded: boolean;
  /** Exactly one is set in each. */
  readonly responses: readonly { readonly range?: RangeCursor; readonly txn?: OpenTxn }[];
}

/**
 * The comparisons of a transaction that only reads, made in steps, all as of one revision. The state may change meanwhile,
 * but later compactions wait until this is closed.
 */
export class Comparisons {
  /** The transaction sees the state at this revision. */
  readonly revision: number;
  /** Null until the last step is done. */
  decision: Decision | Refusal | null = null;
  private readonly compacted: number;
  private readonly steps: Steps<Decision>;
  private readonly release: () => void;

  constructor(
    private readonly state: KvState,
    request: TxnRequest,
    released: () => void,
  ) {
    this.revision = state.revision;
    this.compacted = state.compacted;
    const pace = new Pace(state.now);
    this.steps = decideInSteps(request, (compare) => holdsAt(state, compare, this.revision, pace));
    // The ranges of the chosen branch may name any revision that is not compacted yet.
    this.release = state.pins.pinRevision(this.compacted, released);
  }

  /** True if all are made. Throws the errors of a read. */
  step(): boolean {
    if (this.decision !== null) return true;
    const step = this.steps.next();
    if (step.done !== true) return false;
    const { revision, compacted } = this;
    const reason = refusalOfDecision(this.state, step.value, { revision, compacted });
    this.decision = reason === null ? step.value : refuse(reason);
    return true;
  }

  close(): void {
    this.release();
  }
}

/** The chosen branches must have no operation but ranges. `released` is called when a cursor is closed. */
export function openTxn(
  state: KvState,
  { succeeded, ops, nested }: Decision,
  revision: number,
  released: () => void,
): OpenTxn {
  let next = 0;
  const responses = ops.map(({ requestRange }) => {
    // The cast is sound: the operation is a nested transaction, and `nested` has a decision for each.
    if (requestRange === undefined) return { txn: openTxn(state, nested[next++] as Decision, revision, released) };
    const readAt = requestRange.revision > 0 ? requestRange.revision : revision;
    return { range: new RangeCursor(state, requestRange, readAt, released) };
  });
  return { revision, succeeded, responses };
}

/** Like `decide`, in steps. */
function* decideInSteps(request: TxnRequest, test: (compare: Compare) => Steps<boolean>): Steps<Decision> {
  let succeeded = true;
  for (const compare of request.compare) {
    succeeded = yield* test(compare);
    if (!succeeded) break;
  }
  const ops = succeeded ? request.success : request.failure;
  const nested: Decision[] = [];
  for (const { requestTxn } of ops) {
    if (requestTxn !== undefined) nested.push(yield* decideInSteps(requestTxn, test));
  }
  return { succeeded, ops, nested };
}

/** Runs the transaction, and ends its revision. */
export function txnAtOnce(state: KvState, decision: Decision, omissions: Omissions): Outcome<TxnResponse> {
  return omissions.mark(endTxn(state, decision, atOnce(runOps(state, decision, new Pace(state.now), omissions))));
}

/** Like `txnAtOnce`. If it meets a damaged record or runs out of time, it returns the remaining steps. */
export function txnUntilPause(
  state: KvState,
  decision: Decision,
  omissions: Omissions,
): Outcome<TxnResponse> | Steps<Outcome<TxnResponse>> {
  const ops = runOps(state, decision, new Pace(state.now), omissions);
  const step = untilPause(ops, state.now);
  return step.done === true
    ? omissions.mark(endTxn(state, decision, step.value))
    : restOfTxn(state, decision, ops, omissions);
}

function* restOfTxn(
  state: KvState,
  decision: Decision,
  ops: Steps<ResponseOp[]>,
  omissions: Omissions,
): Steps<Outcome<TxnResponse>> {
  return omissions.mark(endTxn(state, decision, yield* ops));
}

/** Like `decide` and `txnInSteps`, for a transaction that compares very many keys. */
export function* compareInSteps(
  state: KvState,
  request: TxnRequest,
  omissions: Omissions,
  beforeEnd: () => Steps<void>,
): Steps<Outcome<TxnResponse>> {
  const pace = new Pace(state.now);
  const decision = yield* decideInSteps(request, (compare) => retrying(() => holdsInSteps(state, compare, pace)));
  const reason = refusalOfDecision(state, decision);
  return reason === null ? yield* txnInSteps(state, decision, omissions, beforeEnd) : refuse(reason);
}

/** Like `txnAtOnce`, in steps. Those of `beforeEnd` come before the revision ends. */
export function* txnInSteps(
  state: KvState,
  decision: Decision,
  omissions: Omissions,
  beforeEnd: () => Steps<void>,
): Steps<Outcome<TxnResponse>> {
  const responses = yield* runOps(state, decision, new Pace(state.now), omissions);
  yield* beforeEnd();
  return omissions.mark(endTxn(state, decision, responses));
}

function endTxn(state: KvState, { succeeded }: Decision, responses: ResponseOp[]): Outcome<TxnResponse> {
  return { ok: true, header: undefined, revision: state.endRevision(), succeeded, responses };
}

function* runOps(state: KvState, decision: Decision, pace: Pace, omissions: Omissions): Steps<ResponseOp[]> {
  const responses = new Array<ResponseOp>(decision.ops.length);
  let next = 0;
  for (let i = 0; i < responses.length; i++) {
    if (pace.isDue('read')) yield;
    const { requestPut, requestDeleteRange, requestRange } = decision.ops[i] as RequestOp;
    try {
      if (requestPut !== undefined) {
        responses[i] = putAnswer(state, runPut(state, requestPut, omissions));
      } else if (requestDeleteRange !== undefined) {
        const isKey = requestDeleteRange.rangeEnd.length === 0;
        const found = isKey
          ? deleteKey(state, requestDeleteRange, omissions)
          : yield* deleteKeys(state, requestDeleteRange, pace, omissions);
        responses[i] = deleteAnswer(state, found);
      } else if (requestRange !== undefined) {
        responses[i] = rangeAnswer(state, yield* readRange(state, requestRange, pace, omissions));
      } else {
        // The cast is sound: the operation is a nested transaction, and `nested` has a decision for each.
        const nested = decision.nested[next++] as Decision;
        responses[i] = txnAnswer(nested, yield* runOps(state, nested, pace, omissions));
      }
    } catch (error) {
      // An operation reads before it changes anything, so it can be retried.
      yield asDamagedRecord(error);
      i--;
    }
  }
  return responses;
}

function* readRange(state: KvState, request: RangeRequest, pace: Pace, omissions: Omissions): Steps<RangeFound> {
  if (!omissions.admits(0)) return NOTHING_FOUND;
  try {
    if (request.rangeEnd.length > 0) return yield* readKeys(state, request, pace, omissions);
    // The cast is sound: `refusalOfDecision` has checked the revision.
    const found = runRange(state, request) as RangeFound;
    return omissions.admits(bytesOfResults(found.kvs)) ? found : NOTHING_FOUND;
  } catch (error) {
    omissions.add(error);
    return NOTHING_FOUND;
  }
}

function putAnswer(state: KvState, prevKv: KeyValue | undefined): ResponseOp {
  const revision = state.visibleRevision;
  return { responsePut: { header: innerHeader(revision), revision, prevKv } };
}

function deleteAnswer(state: KvState, { deleted, prevKvs }: Deleted): ResponseOp {
  const revision = state.visibleRevision;
  return { responseDeleteRange: { header: innerHeader(revision), revision, deleted, prevKvs } };
}

function rangeAnswer(state: KvState, { kvs, more, count }: RangeFound): ResponseOp {
  const revision = state.visibleRevision;
  return { responseRange: { header: innerHeader(revision), revision, kvs, more, count } };
}

function txnAnswer({ succeeded }: Decision, responses: ResponseOp[]): ResponseOp {
  return { responseTxn: { header: innerHeader(0), revision: 0, succeeded, responses } };
}
