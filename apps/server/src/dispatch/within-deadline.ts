/** Enforces the caller's deadline on a forwarded call, which would otherwise wait for an unreachable voter. */

import { etcdErrors, RpcError } from '@understudy/protocol';
import { withTimeout } from '@understudy/protocol/internal';
import type { Call } from '@understudy/rpc-server';

/** The work continues after the deadline, so its outcome is unknown. */
export function withinDeadline<T>(work: Promise<T>, { timeoutMs }: Pick<Call, 'timeoutMs'>): Promise<T> {
  return withTimeout(work, timeoutMs, () => {
    throw RpcError.from(etcdErrors.deadlineExceeded);
  });
}
