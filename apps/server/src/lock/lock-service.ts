/** v3lockpb.Lock: advisory locks; the create revision of the key that is given out is the fencing token. */
import { DeleteRangeRequest, LockService } from '@understudy/protocol';
import type { ServiceTableBuilder } from '@understudy/rpc-server';
import type { KvCalls } from '../kv/kv-service.js';
import type { LockQueue } from './lock-queue.js';

export function addLockService(table: ServiceTableBuilder, queue: LockQueue, kv: Pick<KvCalls, 'deleteRange'>): void {
  const { methods } = LockService;
  table.add(methods.lock, async ({ name, lease }, call) => {
    const place = await queue.join(name, lease, null, call);
    return { header: await queue.turn(name, place, call), key: place.key };
  });
  table.add(methods.unlock, async ({ key }, call) => {
    const { header } = await kv.deleteRange(DeleteRangeRequest.create({ key }), {
      identity: call.identity,
      timeoutMs: call.timeoutMs,
      raw: null,
    });
    return { header };
  });
}
