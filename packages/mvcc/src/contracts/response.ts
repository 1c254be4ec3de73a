/**
 * The responses of operations, with the fields of etcd's protocol. At the top level, `header` is undefined, and the
 * host fills it in. Responses within a transaction have a header with only the revision, as in etcd.
 */
import type { KeyValue } from './key-value.js';

export interface ResponseHeader {
  readonly clusterId: number;
  readonly memberId: number;
  readonly revision: number;
  readonly raftTerm: number;
}

interface Response {
  readonly header: ResponseHeader | undefined;
  /** For the header. */
  readonly revision: number;
}

interface WriteResponse extends Response {
  /**
   * The request was applied, but values are missing here: see `Allowance` and the option
   * `omitDamagedValues`. Only at the top level.
   */
  readonly isIncomplete?: true;
}

export interface RangeResponse extends Response {
  readonly kvs: KeyValue[];
  /** The limit was reached, and there are more keys. */
  readonly more: boolean;
  /** Keys in the range at that revision, regardless of limit and bounds. */
  readonly count: number;
}

export interface PutResponse extends WriteResponse {
  readonly prevKv: KeyValue | undefined;
}

export interface DeleteRangeResponse extends WriteResponse {
  readonly deleted: number;
  /** Empty if the request did not ask for them. */
  readonly prevKvs: KeyValue[];
}

/** Exactly one is set, the one for the kind of the request. */
export interface ResponseOp {
  readonly responseRange?: RangeResponse | undefined;
  readonly responsePut?: PutResponse | undefined;
  readonly responseDeleteRange?: DeleteRangeResponse | undefined;
  readonly responseTxn?: TxnResponse | undefined;
}

export interface TxnResponse extends WriteResponse {
  readonly succeeded: boolean;
  readonly responses: ResponseOp[];
}

/** The header of a response within a transaction. */
export function innerHeader(revision: number): ResponseHeader {
  return { clusterId: 0, memberId: 0, revision, raftTerm: 0 };
}
