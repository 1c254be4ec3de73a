/** etcdserverpb.KV: put, range, delete, transactions, compaction. */

import {
  bytesOfResults,
  checkDeleteRange,
  checkPut,
  checkRange,
  checkTxn,
  type Outcome,
  type Reason,
  type TxnResponse as StateTxnResponse,
} from '@understudy/mvcc';
import {
  type CompactionRequest,
  type CompactionResponse,
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  etcdErrors,
  isReadOnlyTxn,
  KVService,
  type PutRequest,
  type PutResponse,
  type RangeRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseOp,
  RpcError,
  type RpcStatus,
  StatusCode,
  TxnRequest,
  type TxnResponse,
} from '@understudy/protocol';
import { runFirstStep, runTask, type Task } from '@understudy/protocol/internal';
import type { Call, ServiceTableBuilder, Streamable } from '@understudy/rpc-server';
import { commands, type Refusal } from '@understudy/state-machine';
import { AnswerMemory, withAnswerMemory } from '../member/answer-memory.js';
import { errorForReason, fromRaft } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { proposeWrite } from './propose-write.js';
import { readRange } from './range-list.js';
import { type ReadBound, readBound, txnBound } from './read-bound.js';
import { isShortTxn, readTxn } from './read-txn.js';

/** How often a call that waits for a physical compaction checks it. */
const COMPACTION_POLL_MS = 10;

/** The outcome counts as unknown, so that no client takes the write for refused. */
const INCOMPLETE_RESPONSE: RpcStatus = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: the request was applied, but its response needs a record that is corrupt on this member',
  retryable: true,
  outcome: 'unknown',
};

const NO_BOUND: ReadBound = {};

type Succeeded<O> = Extract<O, { readonly ok: true }>;

/** Methods that other services call as a client would. */
export interface KvCalls {
  readonly txn: (request: TxnRequest, call: Call) => Promise<TxnResponse>;
  readonly deleteRange: (request: DeleteRangeRequest, call: Call) => Promise<DeleteRangeResponse>;
}

export function addKvService(table: ServiceTableBuilder, member: Member): void {
  const { methods } = KVService;
  const acceptDeletion = (request: DeleteRangeRequest): void => accept(checkDeleteRange(request));
  const acceptTxn = (request: TxnRequest): void => accept(checkTxn(request, member.config.maxTxnOps));
  table.add(
    methods.put,
    (request, call) => put(member, request, call),
    (request) => accept(checkPut(request)),
  );
  table.add(
    methods.range,
    (request, call) => range(member, request, call),
    (request) => accept(checkRange(request)),
  );
  table.add(methods.deleteRange, (request, call) => deleteRange(member, request, call), acceptDeletion);
  table.add(methods.txn, (request, call) => answerTxn(member, request, call), acceptTxn);
  table.add(methods.compact, (request, call) => compact(member, request, call));
}

export function kvCalls(member: Member): KvCalls {
  return {
    txn: async (request, call) => {
      accept(checkTxn(request, member.config.maxTxnOps));
      return txn(member, request, call);
    },
    deleteRange: async (request, call) => {
      accept(checkDeleteRange(request));
      return deleteRange(member, request, call);
    },
  };
}

async function put(member: Member, request: PutRequest, call: Call): Promise<PutResponse> {
  checkSize(member, request.key.length + request.value.length);
  const { put: command } = commands;
  const result = succeeded(
    await (request.prevKv || request.ignoreValue
      ? proposeWrite(member, { command, request, raw: call.raw, asTxn: txnOf({ requestPut: request }) }, call)
      : member.propose(command, request, call, call.raw)),
  );
  return { header: member.header(result.revision), prevKv: result.prevKv };
}

async function range(member: Member, request: RangeRequest, call: Call): Promise<Streamable<RangeResponse>> {
  const { counts, operations } = member.metrics;
  const beganMs = performance.now();
  let readMs: number | null = null;
  try {
    // Like `withAnswerMemory`, whose promises would add a twentieth to the cost of a get.
    for (const memory = new AnswerMemory(member.memory, call); ;) {
      let bound = NO_BOUND;
      if (request.serializable) bound = await readBound(member, true, call);
      else await member.readBarrier(call);
      readMs = performance.now();
      try {
        // Ranges that may be long are read in pieces, at one revision.
        const read =
          request.rangeEnd.length === 0
            ? runFirstStep(call, () => readKey(member, request, bound, memory))
            : runTask(call, readKeys(member, request, bound, memory));
        const answer = read instanceof Promise ? await read : read;
        memory.trim();
        operations.ranged(true, beganMs, readMs);
        return answer;
      } catch (error) {
        await memory.prepareRetry(error);
      }
    }
  } catch (error) {
    operations.ranged(false, beganMs, readMs);
    throw error;
  } finally {
    if (readMs !== null) counts.ranges += 1;
  }
}

function readKey(member: Member, request: RangeRequest, bound: ReadBound, memory: AnswerMemory): RangeResponse {
  const { revision, kvs, more, count } = succeeded(member.state.mvcc.range(request));
  memory.demand(bytesOfResults(kvs));
  return { header: member.header(revision), kvs: [...kvs], more, count, ...bound };
}

function* readKeys(
  member: Member,
  request: RangeRequest,
  bound: ReadBound,
  memory: AnswerMemory,
): Task<Streamable<RangeResponse>> {
  const { cursor } = succeeded(member.state.mvcc.openRange(request));
  const header = member.header();
  const kvs = yield* readRange(member, cursor, memory);
  return { header, kvs, more: cursor.more, count: cursor.count, ...bound };
}

async function deleteRange(member: Member, request: DeleteRangeRequest, call: Call): Promise<DeleteRangeResponse> {
  const { deleteRange: command } = commands;
  const result = succeeded(
    await (request.prevKv || request.rangeEnd.length > 0
      ? proposeWrite(member, { command, request, raw: call.raw, asTxn: txnOf({ requestDeleteRange: request }) }, call)
      : member.propose(command, request, call, call.raw)),
  );
  return { header: member.header(result.revision), deleted: result.deleted, prevKvs: [...result.prevKvs] };
}

async function answerTxn(member: Member, request: TxnRequest, call: Call): Promise<Streamable<TxnResponse>> {
  if (!isReadOnlyTxn(request) || isShortTxn(request)) return txn(member, request, call);
  return withAnswerMemory(member.memory, call, async (memory) =>
    runTask(call, readTxn(member, request, memory, await txnBound(member, request, call))),
  );
}

async function txn(member: Member, request: TxnRequest, call: Call): Promise<TxnResponse> {
  if (!isReadOnlyTxn(request)) return proposeTxn(member, request, call);
  return withAnswerMemory(member.memory, call, async (memory) => {
    const bound = await txnBound(member, request, call);
    // Comparisons use the present state.
    const result = await runFirstStep(call, () => member.state.whenWhole((mvcc) => mvcc.txn(request, memory)));
    memory.checkTaken();
    return txnResponse(member, succeeded(result), bound);
  });
}

async function proposeTxn(member: Member, request: TxnRequest, call: Call): Promise<TxnResponse> {
  const raw = call.raw ?? TxnRequest.encode(request);
  checkSize(member, raw.length);
  const write = { command: commands.txn, request, raw, asTxn: request };
  return txnResponse(member, succeeded(await proposeWrite(member, write, call)));
}

function txnOf(op: RequestOp): TxnRequest {
  return { compare: [], success: [op], failure: [] };
}

async function compact(member: Member, request: CompactionRequest, call: Call): Promise<CompactionResponse> {
  succeeded(await member.propose(commands.compact, request, call, call.raw));
  if (request.physical) await compactionDone(member, request.revision);
  return { header: member.header() };
}

/** Waits only for the history before `revision`: later compactions may be pending at every moment. */
async function compactionDone(member: Member, revision: number): Promise<void> {
  while (member.state.mvcc.physicallyCompactedRevision < revision) {
    await new Promise((resolve) => setTimeout(resolve, COMPACTION_POLL_MS));
    if (member.state.mvcc.stats().pendingDeletes > 0) await member.node.snapshot().catch(throwFromRaft);
  }
}

function throwFromRaft(error: unknown): never {
  throw fromRaft(error);
}

function txnResponse(member: Member, result: StateTxnResponse, bound?: ReadBound): TxnResponse {
  return {
    header: member.header(result.revision),
    succeeded: result.succeeded,
    responses: result.responses.map((op) => responseOp(op, bound)),
  };
}

/** Headers inside a transaction carry the revision alone, as etcd's. */
function responseOp(op: StateTxnResponse['responses'][number], bound: ReadBound | undefined): ResponseOp {
  const header = (revision: number): PutResponse['header'] => ({ clusterId: 0, memberId: 0, revision, raftTerm: 0 });
  if (op.responseRange !== undefined) {
    const { revision, kvs, more, count } = op.responseRange;
    return { responseRange: { header: header(revision), kvs: [...kvs], more, count, ...bound } };
  }
  if (op.responsePut !== undefined) {
    return { responsePut: { header: header(op.responsePut.revision), prevKv: op.responsePut.prevKv } };
  }
  if (op.responseDeleteRange !== undefined) {
    const { revision, deleted, prevKvs } = op.responseDeleteRange;
    return { responseDeleteRange: { header: header(revision), deleted, prevKvs: [...prevKvs] } };
  }
  const nested = op.responseTxn as StateTxnResponse;
  return {
    responseTxn: {
      header: header(nested.revision),
      succeeded: nested.succeeded,
      responses: nested.responses.map((inner) => responseOp(inner, bound)),
    },
  };
}

function accept(reason: Reason | null): void {
  if (reason !== null) throw errorForReason(reason);
}

function succeeded<O extends Outcome<object> | Refusal>(outcome: O): Succeeded<O> {
  if (!outcome.ok) throw errorForReason(outcome.reason);
  if ('isIncomplete' in outcome) throw RpcError.from(INCOMPLETE_RESPONSE);
  return outcome as Succeeded<O>;
}

function checkSize(member: Member, bytes: number): void {
  if (bytes > member.config.maxRequestBytes) throw RpcError.from(etcdErrors.requestTooLarge);
}
