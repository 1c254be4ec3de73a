// Every holder, leader and waiter has a lease. A key without one is the application's data under the same prefix: it
// never ends by itself, so it must not be waited for, or be reported as a leader.
import { ClientError } from '../contracts/client-error.js';
import type { KeyValue } from '../kv/key-value.js';

/** @throws ClientError FAILED_PRECONDITION, which names the first key without a lease */
export function checkLeased(prefix: string, kvs: readonly KeyValue[]): void {
  const record = kvs.find(({ lease }) => lease === 0n);
  if (record === undefined) return;
  const finding = `the key ${JSON.stringify(record.keyText())} has no lease, so it is no holder or leader`;
  const advice = `a lock or election needs all keys under ${JSON.stringify(prefix)}: choose another name, or move that key`;
  throw new ClientError('FAILED_PRECONDITION', `${finding}; ${advice}`, { outcome: 'not-applied' });
}
