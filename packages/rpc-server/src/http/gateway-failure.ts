/** The status with which a call fails at the JSON gateway. */
import { etcdErrors, type RpcStatus, StatusCode } from '@understudy/protocol';
import { toRpcError } from '../calls/errors.js';

/**
 * etcd's Go client recognizes a learner's refusal, and tries another member. Clients of the gateway do that only after
 * UNAVAILABLE, so they get the refusal with that code.
 */
export function gatewayFailure(error: unknown): Pick<RpcStatus, 'code' | 'text'> {
  const { code, text } = toRpcError(error);
  return { code: text === etcdErrors.notSupportedForLearner.text ? StatusCode.UNAVAILABLE : code, text };
}
