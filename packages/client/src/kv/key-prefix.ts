// The prefix of every key in a keyspace: added to requests, removed from answers. Callers' messages are copied, since
// they may be sent again; answers are changed in place.
import type {
  Compare,
  DeleteRangeResponse,
  KeyValue,
  PutResponse,
  RangeResponse,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '@understudy/protocol';
import { wrong } from '../contracts/arguments.js';
import { joinBytes } from '../runtime/bytes.js';
import { prefixEnd, type WireRange } from './key-range.js';

/** The prefix of each keyspace, which its public interface does not show. */
export const prefixes = new WeakMap<object, Uint8Array>();

export class KeyPrefix {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  // ---- requests ----

  /** @throws ClientError INVALID_ARGUMENT for an empty key, which would be the prefix itself */
  addTo<T extends { readonly key: Uint8Array }>(request: T): T {
    if (this.bytes.length === 0) return request;
    if (request.key.length === 0) throw wrong('key', '', 'at least one byte long');
    return { ...request, key: joinBytes(this.bytes, request.key) };
  }

  addToRange<T extends WireRange>(request: T): T {
    const { rangeEnd } = request;
    if (this.bytes.length === 0 || rangeEnd.length === 0) return this.addTo(request);
    // One zero byte means the end of all keys.
    const toTheEnd = rangeEnd.length === 1 && rangeEnd[0] === 0;
    return this.addTo({ ...request, rangeEnd: toTheEnd ? prefixEnd(this.bytes) : joinBytes(this.bytes, rangeEnd) });
  }

  addToTxn(request: TxnRequest): TxnRequest {
    if (this.bytes.length === 0) return request;
    return {
      compare: request.compare.map((each: Compare) => this.addToRange(each)),
      success: request.success.map((each) => this.addToOp(each)),
      failure: request.failure.map((each) => this.addToOp(each)),
    };
  }

  private addToOp({ requestPut, requestRange, requestDeleteRange, requestTxn }: RequestOp): RequestOp {
    if (requestPut !== undefined) return { requestPut: this.addTo(requestPut) };
    if (requestRange !== undefined) return { requestRange: this.addToRange(requestRange) };
    if (requestDeleteRange !== undefined) return { requestDeleteRange: this.addToRange(requestDeleteRange) };
    return requestTxn === undefined ? {} : { requestTxn: this.addToTxn(requestTxn) };
  }

  // ---- answers ----

  takeOff(kvs: readonly (KeyValue | undefined)[]): void {
    const { length } = this.bytes;
    if (length === 0) return;
    for (const kv of kvs) if (kv !== undefined) kv.key = kv.key.subarray(length);
  }

  takeOffPut(answer: PutResponse): PutResponse {
    this.takeOff([answer.prevKv]);
    return answer;
  }

  takeOffRange(answer: RangeResponse): RangeResponse {
    this.takeOff(answer.kvs);
    return answer;
  }

  takeOffDelete(answer: DeleteRangeResponse): DeleteRangeResponse {
    this.takeOff(answer.prevKvs);
    return answer;
  }

  takeOffTxn(answer: TxnResponse): TxnResponse {
    if (this.bytes.length > 0) for (const each of answer.responses) this.takeOffOp(each);
    return answer;
  }

  private takeOffOp({ responsePut, responseRange, responseDeleteRange, responseTxn }: ResponseOp): void {
    if (responsePut !== undefined) this.takeOffPut(responsePut);
    if (responseRange !== undefined) this.takeOffRange(responseRange);
    if (responseDeleteRange !== undefined) this.takeOffDelete(responseDeleteRange);
    if (responseTxn !== undefined) this.takeOffTxn(responseTxn);
  }
}
