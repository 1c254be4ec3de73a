// Transactions: comparisons, operations for the case that all hold, and others for the case that one does not.
// Everything happens at one revision.
//
//   await client.txn()
//     .when(compare.version('leader', '=', 0))
//     .do(op.put('leader', 'me'))
//     .otherwise(op.get('leader'))
//     .commit();
import {
  Compare,
  CompareResult,
  CompareTarget,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '@understudy/protocol';
import { choice, known, leaseId, type Names, whole, wrong } from '../contracts/arguments.js';
import type { WriteOptions } from '../contracts/call-options.js';
import { type Bytes, type KeyRange, toBytes, toWireRange } from './key-range.js';
import {
  type DeleteFields,
  deleteRequest,
  type LeaseId,
  type PutFields,
  putRequest,
  type RangeFields,
  rangeRequest,
} from './kv-requests.js';
import type { TxnResult } from './kv-results.js';
import type { DeleteOp, GetOp, OpFor, Ops, PutOp, TxnOp, TxnResultOf } from './txn-types.js';

export type CompareOperator = '=' | '!=' | '>' | '<';

const OPERATORS: Readonly<Record<CompareOperator, CompareResult>> = {
  '=': CompareResult.EQUAL,
  '!=': CompareResult.NOT_EQUAL,
  '>': CompareResult.GREATER,
  '<': CompareResult.LESS,
};

function comparison(keys: Bytes | KeyRange, operator: CompareOperator, union: Partial<Compare>): Compare {
  return Compare.create({ ...toWireRange(keys), result: choice('operator', operator, OPERATORS), ...union });
}

/**
 * Comparisons. A key that does not exist has version, revisions and lease 0 and no value. For a range, every key must
 * satisfy the comparison.
 */
export const compare = {
  version: (keys: Bytes | KeyRange, operator: CompareOperator, version: number): Compare =>
    comparison(keys, operator, { target: CompareTarget.VERSION, version: whole('version', version) }),
  createRevision: (keys: Bytes | KeyRange, operator: CompareOperator, createRevision: number): Compare =>
    comparison(keys, operator, {
      target: CompareTarget.CREATE,
      createRevision: whole('createRevision', createRevision),
    }),
  modRevision: (keys: Bytes | KeyRange, operator: CompareOperator, modRevision: number): Compare =>
    comparison(keys, operator, { target: CompareTarget.MOD, modRevision: whole('modRevision', modRevision) }),
  value: (keys: Bytes | KeyRange, operator: CompareOperator, value: Bytes): Compare =>
    comparison(keys, operator, { target: CompareTarget.VALUE, value: toBytes(value, 'value') }),
  lease: (keys: Bytes | KeyRange, operator: CompareOperator, lease: LeaseId): Compare =>
    comparison(keys, operator, { target: CompareTarget.LEASE, lease: leaseId(lease) }),
} as const;

/** Operations of a transaction; each has its own type of result. */
export const op = {
  put: <Expected>(
    key: Bytes,
    value: Bytes,
    fields: PutFields = {},
  ): OpFor<Expected, PutOp, { requestPut: PutRequest }> => ({ requestPut: putRequest(key, value, fields) }),
  get: <Expected>(
    keys: Bytes | KeyRange,
    fields: RangeFields = {},
  ): OpFor<Expected, GetOp, { requestRange: RangeRequest }> => ({ requestRange: rangeRequest(keys, fields) }),
  delete: <Expected>(
    keys: Bytes | KeyRange,
    fields: DeleteFields = {},
  ): OpFor<Expected, DeleteOp, { requestDeleteRange: DeleteRangeRequest }> => ({
    requestDeleteRange: deleteRequest(keys, fields),
  }),
  txn: <Expected>(txn: TxnSpec): OpFor<Expected, TxnOp, { requestTxn: TxnRequest }> => ({
    requestTxn: txnRequest(txn),
  }),
} as const;

export interface TxnSpec<S extends Ops = Ops, F extends Ops = Ops> {
  /** The comparisons that must all hold for `success` to run; otherwise `failure` runs. Default: none. */
  readonly compare?: readonly Compare[] | undefined;
  readonly success?: S | undefined;
  readonly failure?: F | undefined;
}

const PARTS: Names<TxnSpec> = { compare: true, success: true, failure: true };

/** @throws ClientError INVALID_ARGUMENT */
export function txnRequest(txn: TxnSpec): TxnRequest {
  const { compare = [], success = [], failure = [] } = known(txn, PARTS);
  return {
    compare: parts('compare', compare, isCompare),
    success: parts('success', success, isOperation),
    failure: parts('failure', failure, isOperation),
  };
}

// Refuses, for example, a promise of a put that was executed instead of described: it would be encoded as an empty
// operation.
function parts<T>(name: string, list: readonly T[], fits: (part: T) => boolean): T[] {
  if (!Array.isArray(list)) throw wrong(name, list, 'a list');
  for (const part of list)
    if (!fits(part)) throw wrong(`${name}[${list.indexOf(part)}]`, part, 'made by compare or op');
  return [...list];
}

function isCompare(part: Compare): boolean {
  return part?.target !== undefined;
}

function isOperation(part: RequestOp): boolean {
  return (part?.requestPut ?? part?.requestRange ?? part?.requestDeleteRange ?? part?.requestTxn) !== undefined;
}

/**
 * Builds a transaction; each method adds to the earlier calls. The methods take its operations so far from `this`, and no
 * member has their types: so one variable can hold builders with different operations. The second signature of
 * each is for calls whose `this` is not known to be a builder, as with `bind` or `Pick`.
 */
export class TxnBuilder<_Success extends Ops = Ops, _Failure extends Ops = Ops> {
  private readonly send: (txn: TxnSpec, options: WriteOptions | undefined) => Promise<TxnResult>;
  private readonly compares: Compare[] = [];
  private readonly success: RequestOp[] = [];
  private readonly failure: RequestOp[] = [];

  constructor(send: (txn: TxnSpec, options: WriteOptions | undefined) => Promise<TxnResult>) {
    this.send = send;
  }

  /** Adds comparisons: the operations of `do` are executed only if all hold. */
  when(...compares: Compare[]): this {
    this.compares.push(...compares);
    return this;
  }

  /** Adds operations for the case that every comparison holds. */
  do<O extends Ops, S extends Ops = Ops, F extends Ops = Ops>(
    this: TxnBuilder<S, F>,
    ...ops: O
  ): TxnBuilder<[...S, ...O], F>;
  do(...ops: RequestOp[]): this;
  do(...ops: RequestOp[]): this {
    this.success.push(...ops);
    return this;
  }

  /** Adds operations for the case that a comparison does not hold. */
  otherwise<O extends Ops, S extends Ops = Ops, F extends Ops = Ops>(
    this: TxnBuilder<S, F>,
    ...ops: O
  ): TxnBuilder<S, [...F, ...O]>;
  otherwise(...ops: RequestOp[]): this;
  otherwise(...ops: RequestOp[]): this {
    this.failure.push(...ops);
    return this;
  }

  /** Executes the transaction. @throws ClientError */
  commit<S extends Ops, F extends Ops>(this: TxnBuilder<S, F>, options?: WriteOptions): Promise<TxnResultOf<S, F>>;
  commit(options?: WriteOptions): Promise<TxnResultOf<Ops, Ops>>;
  commit(options?: WriteOptions): Promise<TxnResult> {
    const txn = { compare: this.compares, success: this.success, failure: this.failure };
    return this.send(txn, options);
  }
}
