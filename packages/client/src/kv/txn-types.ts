// The types that give each result of a transaction the type of its operation. They must not get in the way of programs
// that mix operations in lists and variables, so every operation is assignable to every other.
import type { RequestOp } from '@understudy/protocol';
import type { DeleteResult, OpResult, PutResult, RangeResult, TxnResult } from './kv-results.js';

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

type ResultOf<O> = O extends unknown
  ? [KindOf<O>] extends [never]
    ? OpResult
    : Extract<OpResult, { type: KindOf<O> }>
  : never;

/** A list may have got operations of other kinds since its type was inferred. */
type AnyResult = {
  readonly type: OpResult['type'];
  readonly result: RangeResult & PutResult & DeleteResult & TxnResult;
};

/** By position for operations that are written out; a builder may have more than its type shows. */
type ResultsOf<O extends Ops> = { readonly [I in keyof O as I extends `${number}` ? I : never]: ResultOf<O[I]> } & {
  readonly [index: number]: number extends O['length'] ? ResultOf<O[number]> | AnyResult : OpResult;
};

/** The result of a transaction with these operations: `succeeded` tells whose results they are. */
export type TxnResultOf<S extends Ops, F extends Ops> =
  | (TxnResult & { readonly succeeded: true; readonly responses: ResultsOf<S> })
  | (TxnResult & { readonly succeeded: false; readonly responses: ResultsOf<F> });
