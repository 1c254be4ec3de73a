/** A forwarded call waits for a dial and for a voter, and neither keeps the caller's deadline if that voter is silent. */
import { etcdErrors, RpcError } from '@understudy/protocol';
import { type Call, startDeadline } from '@understudy/rpc-server';

/** The work goes on after the deadline, so its outcome is unknown. */
export function withinDeadline<T>(work: Promise<T>, { timeoutMs }: Pick<Call, 'timeoutMs'>): Promise<T> {
  if (timeoutMs === undefined) return work;
  return new Promise((resolve, reject) => {
    const deadline = startDeadline(timeoutMs, () => reject(RpcError.from(etcdErrors.deadlineExceeded)));
    work.then(resolve, reject).finally(() => clearTimeout(deadline));
  });
}
