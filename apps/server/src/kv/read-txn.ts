/** Transactions that only read. Their ranges may be long: they are read in pieces, all as of the revision of the comparisons. */

import type { OpenTxn, Outcome, RangeCursor } from '@understudy/mvcc';
import type { KeyValue, ResponseHeader, ResponseOp, TxnRequest, TxnResponse } from '@understudy/protocol';
import type { Task } from '@understudy/protocol/internal';
import { type Streamable, StreamedList } from '@understudy/rpc-server';
import type { AnswerMemory } from '../member/answer-memory.js';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { readRange } from './range-list.js';
import type { ReadBound } from './read-bound.js';

type Kvs = readonly KeyValue[] | StreamedList<KeyValue>;

/** More than so many single keys may be long as well: values are large. */
const FEW_KEYS = 8;

/** Whether a transaction reads so little that it can be answered at once. */
export function isShortTxn({ compare, success, failure }: TxnRequest): boolean {
  const ops = [...success, ...failure];
  const isOfKeys = ops.every(({ requestRange }) => requestRange?.rangeEnd.length === 0);
  return isOfKeys && ops.length <= FEW_KEYS && compare.every(({ rangeEnd }) => rangeEnd.length === 0);
}

/** The caller has already waited for the state that the transaction must see. */
export function* readTxn(
  member: Member,
  request: TxnRequest,
  memory: Pick<AnswerMemory, 'demand'>,
  bound: ReadBound = {},
): Task<Streamable<TxnResponse>> {
  const opened = yield* openTxn(member, request);
  if (!opened.ok) throw errorForReason(opened.reason);
  const header = member.header(opened.revision);
  const lists: StreamedList<KeyValue>[] = [];
  function* read(range: RangeCursor): Task<Kvs> {
    const kvs = yield* readRange(member, range, memory);
    if (kvs instanceof StreamedList) lists.push(kvs);
    return kvs;
  }
  try {
    return yield* readRanges(opened, header, bound, read);
  } catch (error) {
    closeRanges(opened);
    for (const list of lists) list.close();
    throw error;
  }
}

function* readRanges(
  txn: OpenTxn,
  header: ResponseHeader,
  bound: ReadBound,
  read: (range: RangeCursor) => Task<Kvs>,
): Task<Streamable<TxnResponse>> {
  const responses: Streamable<ResponseOp>[] = [];
  for (const { range, txn: inner } of txn.responses) {
    if (responses.length > 0) yield;
    if (inner !== undefined) {
      responses.push({ responseTxn: yield* readRanges(inner, innerHeader(0), bound, read) });
    } else if (range !== undefined) {
      const kvs = yield* read(range);
      const { more, count } = range;
      responses.push({ responseRange: { header: innerHeader(txn.revision), kvs, more, count, ...bound } });
    }
  }
  return { header, succeeded: txn.succeeded, responses };
}

/** Headers inside a transaction have nothing but the revision, as in etcd. */
function innerHeader(revision: number): ResponseHeader {
  return { clusterId: 0, memberId: 0, revision, raftTerm: 0 };
}

function closeRanges({ responses }: OpenTxn): void {
  for (const { range, txn } of responses) {
    range?.close();
    if (txn !== undefined) closeRanges(txn);
  }
}

/**
 * Makes the comparisons of a transaction that only reads, on this member. They may concern very many keys, and so
 * are made in steps, all as of one revision. Returns the ranges of the chosen branches, as of the same revision.
 * Close them all.
 */
function* openTxn(member: Pick<Member, 'state'>, request: TxnRequest): Task<Outcome<OpenTxn>> {
  const { mvcc } = member.state;
  const begun = mvcc.openComparisons(request);
  if (!begun.ok) return begun;
  const { comparisons } = begun;
  try {
    while (!comparisons.step()) yield;
    return mvcc.openTxn(request, comparisons);
  } finally {
    comparisons.close();
  }
}
