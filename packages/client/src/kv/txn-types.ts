// The types that give each result of a transaction the type of its operation. They must not get in the way of programs
// that mix operations in lists and variables, so every operation is assignable to every other.
import type { RequestOp } from '@understudy/protocol';
import type { OpResult, ResultOfKind, TxnResult } from './kv-results.js';

export type Ops = readonly RequestOp[];

/** The type of an operation's own field: the one mark that `KindOf` sees and an assignment does not. */
// biome-ignore lint/suspicious/noExplicitAny: see above
type Mark = any;

/** What `op.put` returns. */
export interface PutOp extends RequestOp {
  requestPut?: Mark;
}

/** What `op.get` returns. */
export interface GetOp extends RequestOp {
  requestRange?: Mark;
}

/** What `op.delete` returns. */
export interface DeleteOp extends RequestOp {
  requestDeleteRange?: Mark;
}

/** What `op.txn` returns. */
export interface TxnOp extends RequestOp {
  requestTxn?: Mark;
}

/**
 * The return type of a function of `op`: it is `Op`, whose field is optional, unless the call site expects `Exact`, whose
 * field is required. The first branch only lets the compiler infer `Expected` from the call site. Every branch accepts
 * an `Op`, so a wrapper can have the type of the function that it wraps.
 */
export type OpFor<Expected, Op, Exact> = [Expected] extends [never]
  ? Expected | Op
  : [Extract<Expected, Exact>] extends [never]
    ? Op
    : Mark;

interface Kinds {
  requestPut: 'put';
  requestRange: 'range';
  requestDeleteRange: 'delete';
  requestTxn: 'txn';
}

/** The kind whose field is marked, or is known to be there; `never` if there is none. */
type KindOf<O> = {
  [F in keyof Kinds & keyof O]: 0 extends 1 & O[F] ? Kinds[F] : undefined extends O[F] ? never : Kinds[F];
}[keyof Kinds & keyof O];

/** An operation of type `any` has a result that fits every kind. */
type ResultOf<O> = 0 extends 1 & O
  ? ResultOfKind<Mark, Mark>
  : O extends unknown
    ? [KindOf<O>] extends [never]
      ? OpResult
      : Extract<OpResult, { type: KindOf<O> }>
    : never;

/** A result at an unknown position. Any kind is possible: a list or builder may have grown since its type was inferred. */
type ResultAmong<O extends Ops> = {
  [Kind in OpResult['type']]: ResultOfKind<Kind, Kind extends ResultOf<O[number]>['type'] ? unknown : Mark>;
}[OpResult['type']];

/** The array methods keep `OpResult`: on a union of different lists, `filter` and `reduce` would lose their overloads. */
export interface ResultList<Result extends OpResult> extends ReadonlyArray<OpResult> {
  readonly [index: number]: Result;
  [Symbol.iterator]: (readonly Result[])[typeof Symbol.iterator];
}

/** Operations that are written out have their results by position. If neither branch shows an operation, nothing is known. */
type ResultsOf<O extends Ops, Other extends Ops> = {
  readonly [I in keyof O as I extends `${number}` ? I : never]: ResultOf<O[I]>;
} & ResultList<ResultAmong<O | Other extends readonly [] ? Ops : O>>;

/** The result of a transaction with these operations: `succeeded` tells whose results they are. */
export type TxnResultOf<S extends Ops, F extends Ops> =
  | (Omit<TxnResult, 'responses'> & { readonly succeeded: true; readonly responses: ResultsOf<S, F> })
  | (Omit<TxnResult, 'responses'> & { readonly succeeded: false; readonly responses: ResultsOf<F, S> });
