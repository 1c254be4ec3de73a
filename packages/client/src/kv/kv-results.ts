// The results of puts, reads, deletes and transactions: the protocol's answers with `KeyValue` objects.
import type {
  DeleteRangeResponse,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  ResponseOp,
  TxnResponse,
} from '@understudy/protocol';
import { KeyValue, wrapKeyValue } from './key-value.js';

/** The result of `put`. */
export interface PutResult {
  readonly header: ResponseHeader;
  /** The previous version, if the option `prevKv` was set and the key existed. */
  readonly prevKv: KeyValue | undefined;
}

/** The result of `get`. */
export interface GetResult {
  readonly header: ResponseHeader;
  /** The key and its value; undefined if the key does not exist. */
  readonly kv: KeyValue | undefined;
}

/** The result of `range` and `getAll`. */
export interface RangeResult {
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  /** There are more keys than `limit`. */
  readonly more: boolean;
  /** The number of keys in the range, regardless of `limit`. */
  readonly count: number;
}

/** The result of `delete`. */
export interface DeleteResult {
  readonly header: ResponseHeader;
  /** How many keys were deleted. */
  readonly deleted: number;
  /** The deleted keys; empty unless the option `prevKv` was set. */
  readonly prevKvs: readonly KeyValue[];
}

interface Results {
  range: RangeResult;
  put: PutResult;
  delete: DeleteResult;
  txn: TxnResult;
}

/**
 * The result of one kind of operation. `Unexpected` is `any` for a kind that the types of a transaction's operations do
 * not include. Its result then has all fields, so that in a union it hides no field of the expected kinds. With
 * `in out`, the compiler compares only the type arguments, so both forms are assignable to each other. Not an
 * interface, which would not fit a `Record<string, unknown>`.
 */
export type ResultOfKind<Kind extends keyof Results, in out Unexpected = unknown> = {
  readonly type: Kind;
  readonly result: 0 extends 1 & Unexpected ? RangeResult & PutResult & DeleteResult & TxnResult : Results[Kind];
};

/** The result of one operation of a transaction. */
export type OpResult = ResultOfKind<'range'> | ResultOfKind<'put'> | ResultOfKind<'delete'> | ResultOfKind<'txn'>;

/** The result of a transaction. */
export interface TxnResult {
  readonly header: ResponseHeader;
  /** True if every comparison held, so that the operations of `success` were executed. */
  readonly succeeded: boolean;
  /** One for each executed operation, in order. */
  readonly responses: readonly OpResult[];
}

const NO_HEADER: ResponseHeader = { clusterId: 0, memberId: 0, revision: 0, raftTerm: 0 };

/** The header of an answer; zeros if the server sent none. */
export function headerOf(answer: { header: ResponseHeader | undefined }): ResponseHeader {
  return answer.header ?? NO_HEADER;
}

export function putResult(answer: PutResponse): PutResult {
  return { header: headerOf(answer), prevKv: wrapKeyValue(answer.prevKv) };
}

export function getResult(answer: RangeResponse): GetResult {
  return { header: headerOf(answer), kv: wrapKeyValue(answer.kvs[0]) };
}

export function rangeResult(answer: RangeResponse): RangeResult {
  const kvs = answer.kvs.map((kv) => new KeyValue(kv));
  return { header: headerOf(answer), kvs, more: answer.more, count: answer.count };
}

export function deleteResult(answer: DeleteRangeResponse): DeleteResult {
  const prevKvs = answer.prevKvs.map((kv) => new KeyValue(kv));
  return { header: headerOf(answer), deleted: answer.deleted, prevKvs };
}

export function txnResult(answer: TxnResponse): TxnResult {
  return { header: headerOf(answer), succeeded: answer.succeeded, responses: answer.responses.map(opResult) };
}

function opResult(op: ResponseOp): OpResult {
  if (op.responseRange !== undefined) return { type: 'range', result: rangeResult(op.responseRange) };
  if (op.responsePut !== undefined) return { type: 'put', result: putResult(op.responsePut) };
  if (op.responseDeleteRange !== undefined) return { type: 'delete', result: deleteResult(op.responseDeleteRange) };
  if (op.responseTxn !== undefined) return { type: 'txn', result: txnResult(op.responseTxn) };
  // An answer that this client does not know, from a newer server; this client cannot have sent such an operation.
  return { type: 'range', result: { header: NO_HEADER, kvs: [], more: false, count: 0 } };
}
