/** Enforces the caller's deadline on a forwarded call, which would otherwise wait for an unreachable voter. */

import { etcdErrors, RpcError } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';

/** The work continues after the deadline, so its outcome is unknown. */
export function withinDeadline<T>(work: Promise<T>, { timeoutMs }: Pick<Call, 'timeoutMs'>): Promise<T> {
  return withTimeout(work, timeoutMs, () => {
    throw RpcError.from(etcdErrors.deadlineExceeded);
  });
}
