/** v3electionpb.Election: one leader among clients, by the queue of `lock-queue.ts`, and the value that it proclaims. */
import {
  type CampaignRequest,
  type CampaignResponse,
  ElectionService,
  KVService,
  type LeaderKey,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { LeaderObserver } from './leader-observer.js';
import { type LockQueue, proclaimIn, type QueueDeps, type QueueEntry } from './lock-queue.js';
import { prefixOf } from './queue-front.js';

export interface ElectionDeps extends QueueDeps {
  readonly queue: LockQueue;
  readonly access: Access;
}

export function addElectionService(table: ServiceTableBuilder, deps: ElectionDeps): void {
  const { member, views, queue, access } = deps;
  const { methods } = ElectionService;
  const mayRead = (name: Uint8Array, call: Call): void => access.check(KVService.methods.range, prefixOf(name), call);
  table.add(methods.campaign, (request, call) => campaign(queue, request, call));
  table.add(methods.proclaim, async ({ leader, value }, call) => {
    const answer = await proclaimIn(deps, placeOf(leader), value, call);
    if (!answer.succeeded) throw unlike('election: not leader');
    return { header: answer.header };
  });
  table.add(methods.resign, async ({ leader }, call) => {
    const { header } = await queue.leave(placeOf(leader), call);
    return { header };
  });
  table.add(methods.leader, async ({ name }, call) => {
    await member.readBarrier(call);
    mayRead(name, call);
    const view = views.open(name);
    try {
      for (;;) {
        const asked = member.state.mvcc.revision;
        const { first, revision } = await view.headSince(asked);
        // Permissions may have changed while the queue was read.
        mayRead(name, call);
        if (first === undefined) throw unlike('election: no leader');
        const kv = view.read(first, revision);
        if (kv !== null) return { header: member.header(Math.max(asked, revision)), kv };
      }
    } finally {
      view.close();
    }
  });
  table.addStream(methods.observe, (sink, call) => {
    return new LeaderObserver({
      member,
      views,
      sink,
      permitted: ({ name }) => mayRead(name, call),
      access,
      call,
    });
  });
}

/** Wins, or fails and leaves the queue. A caller that leads already proclaims its new value. */
async function campaign(queue: LockQueue, request: CampaignRequest, call: Call): Promise<CampaignResponse> {
  const { name, value } = request;
  const place = await queue.join(name, request.lease, value, call);
  const { key, lease, revision } = place;
  const header = await queue.turn(name, place, call);
  return { header, leader: { name, key, rev: revision, lease } };
}

function placeOf(leader: LeaderKey | undefined): Pick<QueueEntry, 'key' | 'revision' | 'lease'> {
  if (leader === undefined) throw unlike('"leader" field must be provided');
  return { key: leader.key, revision: leader.rev, lease: leader.lease };
}

/** etcd has these words without a code. */
function unlike(text: string): RpcError {
  return new RpcError(StatusCode.UNKNOWN, text, { outcome: 'not-applied' });
}
