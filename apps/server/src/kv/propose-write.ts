/**
 * Proposes a write that needs more memory than its request: for its answer, for values that it keeps, or to delete a
 * range. That is counted first, so a write that is refused for it has changed nothing.
 * If the keys grow before the write is applied, only its answer can be lost.
 */
import type { WriteSize } from '@understudy/mvcc';
import { type RequestOp, RpcError, type RpcStatus, StatusCode, type TxnRequest } from '@understudy/protocol';
import { runTask } from '@understudy/protocol/internal';
import type { Call } from '@understudy/rpc-server';
import { type Command, LimitedRequest, type Refusal } from '@understudy/state-machine';
import { AnswerMemory } from '../member/answer-memory.js';
import type { Member } from '../member/member.js';

/** The outcome counts as unknown, so that no client takes the write for refused. */
const OUTGROWN_ANSWER: RpcStatus = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: the request was applied, but its keys have grown meanwhile, and its answer does not fit into memory',
  retryable: true,
  outcome: 'unknown',
};

export interface Write<Request extends object, Result extends object> {
  readonly command: Command<Request, Result>;
  readonly request: Request;
  /** The request in protobuf, if that is at hand. */
  readonly raw: Uint8Array | null;
  /** The same request as a transaction. */
  readonly asTxn: TxnRequest;
}

export async function proposeWrite<Request extends object, Result extends object>(
  member: Member,
  { command, request, raw, asTxn }: Write<Request, Result>,
  call: Call,
): Promise<Result | Refusal> {
  const memory = new AnswerMemory(member.memory, call);
  const counting = member.state.mvcc.measureWrite(
    asTxn,
    memory.maxBytes,
    deletesRange(asTxn) && member.memory.limitsDeletions,
  );
  const first = counting.next();
  const size: WriteSize = first.done === true ? first.value : await runTask(call, counting);
  member.memory.demandOfVoters(size);
  // A short request may make every member write long values again. So those count too, and limit how many are under way.
  const { responseBytes, rewrittenBytes } = size;
  const waiting = memory.reserve(Math.max(responseBytes, Math.min(responseBytes + rewrittenBytes, memory.maxBytes)));
  if (waiting !== undefined) await waiting;
  const result = await member.propose(command, request, call, raw, new LimitedRequest(request, memory));
  if (memory.wantedBytes > 0) throw RpcError.from(OUTGROWN_ANSWER);
  memory.trim();
  return result;
}

function deletesRange({ success, failure }: TxnRequest): boolean {
  return success.some(isRangeDeletion) || failure.some(isRangeDeletion);
}

function isRangeDeletion({ requestDeleteRange, requestTxn }: RequestOp): boolean {
  return requestTxn === undefined ? (requestDeleteRange?.rangeEnd.length ?? 0) > 0 : deletesRange(requestTxn);
}
