/** What a read waits for before it uses the local state, and the age that its answer then reports. */
import { etcdErrors, type RangeResponse, type RequestOp, RpcError, type TxnRequest } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { leaderlessAfterMs } from '../dispatch/leader-required.js';
import type { Member } from '../member/member.js';

/** Empty for a linearizable read, and on a voter. */
export type ReadBound = Pick<RangeResponse, 'stalenessMs'>;

/** Exceeds any limit that a caller compares it with, whereas an absent field reads as 0 in many languages. */
const UNKNOWN_AGE_MS = Number.MAX_SAFE_INTEGER;

/** Waits until the read may be answered. Throws an RpcError if it may not. */
export async function readBound(member: Member, serializable: boolean, call: Call): Promise<ReadBound> {
  if (!serializable) {
    await member.readBarrier(call);
    return {};
  }
  if (!member.isLearner) return {};
  if (member.isReader && call.requireLeader === true && !(await member.staleness.isWithin(leaderlessAfterMs(member)))) {
    throw RpcError.from(etcdErrors.noLeader);
  }
  await member.staleness.check();
  if (member.isReader) await member.staleness.firstAttempt();
  return { stalenessMs: member.staleness.boundMs ?? UNKNOWN_AGE_MS };
}

/** Only a range can report an age, so a reader makes a transaction linearizable if its answer may contain none. */
export function txnBound(member: Member, request: TxnRequest, call: Call): Promise<ReadBound> {
  return readBound(member, isSerializable(request) && (!member.isReader || alwaysHasRange(request)), call);
}

function isSerializable(request: TxnRequest): boolean {
  const serializable = (op: RequestOp): boolean =>
    op.requestRange?.serializable === true || (op.requestTxn !== undefined && isSerializable(op.requestTxn));
  return request.success.every(serializable) && request.failure.every(serializable);
}

function alwaysHasRange({ compare, success, failure }: TxnRequest): boolean {
  const hasRange = ({ requestTxn }: RequestOp): boolean => requestTxn === undefined || alwaysHasRange(requestTxn);
  return success.some(hasRange) && (compare.length === 0 || failure.some(hasRange));
}
