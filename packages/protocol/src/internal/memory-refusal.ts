import type { RpcStatus } from '../errors/rpc-error.js';
import { StatusCode } from '../errors/status-code.js';

/**
 * A call that a server refuses because its memory budget for clients is busy. etcd's clients retry only after UNAVAILABLE.
 * gRPC has no outcomes, so the text must stay as it is: clients know the error by it.
 */
export const MEMORY_REFUSAL: RpcStatus = {
  code: StatusCode.UNAVAILABLE,
  text: 'understudy: too many requests: the memory budget for clients is used up; retry later',
  retryable: true,
  outcome: 'not-applied',
};
