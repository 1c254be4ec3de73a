/**
 * The keys whose writes may have another result when the log is replayed on a salvaged state. One different result shifts
 * all later revisions, so every conditional write is in doubt, whichever keys it names.
 */
import type { DeleteRangeRequest, RequestOp } from '@understudy/protocol';
import { decodeEntry } from '../commands/entry.js';
import { deleteRange, put, txn } from '../commands/keys.js';
import { nameOf } from '../database/store-keys.js';

/** `rangeEnd` is empty for a single key. */
export type KeySpan = Readonly<Pick<DeleteRangeRequest, 'key' | 'rangeEnd'>>;

const NO_END = new Uint8Array(0);

/** In key order, each once. */
export async function doubtfulKeys(entries: AsyncIterable<Uint8Array>): Promise<KeySpan[]> {
  const spans = new Map<string, KeySpan>();
  for await (const data of entries) {
    for (const { key, rangeEnd } of conditionalWrites(data).flatMap(spansOf)) {
      // Copies, since a view would keep its whole entry in memory.
      const span = { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) };
      spans.set(`${key.length} ${nameOf(key)}${nameOf(rangeEnd)}`, span);
    }
  }
  return [...spans.values()].sort((a, b) => Buffer.compare(a.key, b.key));
}

/** A lease, a previous version and the permission of a caller are conditions too. */
function conditionalWrites(data: Uint8Array): RequestOp[] {
  const { command, caller, request } = decodeEntry(data);
  switch (command.kind) {
    case txn.kind:
      return [{ requestTxn: txn.codec.decode(request) }];
    case deleteRange.kind:
      return caller === null ? [] : [{ requestDeleteRange: deleteRange.codec.decode(request) }];
    case put.kind: {
      const requestPut = put.codec.decode(request);
      const { lease, ignoreLease, ignoreValue } = requestPut;
      return caller !== null || lease !== 0n || ignoreLease || ignoreValue ? [{ requestPut }] : [];
    }
    default:
      return [];
  }
}

function spansOf({ requestPut, requestDeleteRange, requestTxn }: RequestOp): KeySpan[] {
  if (requestPut !== undefined) return [{ key: requestPut.key, rangeEnd: NO_END }];
  if (requestDeleteRange !== undefined) return [requestDeleteRange];
  return requestTxn === undefined ? [] : [...requestTxn.success, ...requestTxn.failure].flatMap(spansOf);
}
