/** Describes an applied request that has deleted many keys, in a bounded size. Other requests cost no allocation here. */
import type { Caller, DeleteRangeRequest, DeleteRangeResponse, TxnRequest, TxnResponse } from '@understudy/mvcc';
import type { DeletedRange, Deletion } from '../records/deletion-record.js';

const MANY_KEYS = 10;
/** The limits of the ranges that are kept as they are. */
const MAX_RANGES = 16;
const MAX_RANGE_BYTES = 1024;
/** Of each bound of a widened range. */
const MAX_KEY_BYTES = MAX_RANGE_BYTES / 2;
/** As a range end: no end. */
const NO_END = '\0';

/** Null if the request has deleted only a few keys. */
export function rangeDeletion(
  request: DeleteRangeRequest,
  { deleted, revision }: DeleteRangeResponse,
  caller: Caller | null,
): Deletion | null {
  return deleted < MANY_KEYS ? null : { user: caller?.user ?? '', count: deleted, revision, ...bounded([request]) };
}

/** Null if all operations together have deleted only a few keys. */
export function txnDeletion(request: TxnRequest, result: TxnResponse, caller: Caller | null): Deletion | null {
  const count = countDeleted(result);
  if (count < MANY_KEYS) return null;
  return { user: caller?.user ?? '', count, revision: result.revision, ...bounded(effectiveDeletes(request, result)) };
}

function countDeleted({ responses }: TxnResponse): number {
  let count = 0;
  for (const { responseDeleteRange, responseTxn } of responses) {
    if (responseDeleteRange !== undefined) count += responseDeleteRange.deleted;
    else if (responseTxn !== undefined) count += countDeleted(responseTxn);
  }
  return count;
}

/** The operations of the chosen branches that have found keys. */
function effectiveDeletes(request: TxnRequest, { succeeded, responses }: TxnResponse): DeleteRangeRequest[] {
  return (succeeded ? request.success : request.failure).flatMap(({ requestDeleteRange, requestTxn }, at) => {
    const { responseDeleteRange, responseTxn } = responses[at] ?? {};
    if (requestTxn !== undefined && responseTxn !== undefined) return effectiveDeletes(requestTxn, responseTxn);
    return requestDeleteRange !== undefined && responseDeleteRange?.deleted ? requestDeleteRange : [];
  });
}

function bounded(requests: readonly DeleteRangeRequest[]): Pick<Deletion, 'ranges' | 'isWidened'> {
  const bytes = requests.reduce((sum, { key, rangeEnd }) => sum + key.length + rangeEnd.length, 0);
  if (requests.length > MAX_RANGES || bytes > MAX_RANGE_BYTES) return { ranges: [covering(requests)], isWidened: true };
  const ranges = requests.map(({ key, rangeEnd }) => ({ key: latin1(key), rangeEnd: latin1(rangeEnd) }));
  return { ranges, isWidened: false };
}

function covering(requests: readonly DeleteRangeRequest[]): DeletedRange {
  const keys = requests.map(({ key }) => latin1(key, MAX_KEY_BYTES));
  const ends = requests.map(({ key, rangeEnd }) => {
    if (rangeEnd.length === 0) return prefixEnd(latin1(key, MAX_KEY_BYTES));
    return rangeEnd.length > MAX_KEY_BYTES ? prefixEnd(latin1(rangeEnd, MAX_KEY_BYTES)) : latin1(rangeEnd);
  });
  return {
    key: keys.sort()[0] as string,
    rangeEnd: ends.includes(NO_END) ? NO_END : (ends.sort().at(-1) as string),
  };
}

function prefixEnd(prefix: string): string {
  let last = prefix.length - 1;
  while (prefix.charCodeAt(last) === 0xff) last--;
  return last < 0 ? NO_END : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

function latin1({ buffer, byteOffset, length }: Uint8Array, maxBytes = length): string {
  return Buffer.from(buffer, byteOffset, Math.min(length, maxBytes)).toString('latin1');
}
