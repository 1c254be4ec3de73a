/** etcdserverpb.Lease. Leases and their keys are replicated; only the leader knows when a lease expires. */

import { randomBytes } from 'node:crypto';
import { Leadership } from '@understudy/cluster/internal/machine';
import type { Mvcc } from '@understudy/mvcc';
import {
  etcdErrors,
  KVService,
  type LeaseGrantRequest,
  type LeaseGrantResponse,
  type LeaseRevokeRequest,
  type LeaseRevokeResponse,
  LeaseService,
  type LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
  RpcError,
} from '@understudy/protocol';
import { runFirstStep } from '@understudy/protocol/internal';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { commands } from '@understudy/state-machine';
import type { Access } from '../auth/access.js';
import { CallSlots } from '../dispatch/call-slots.js';
import { checkExecution } from '../dispatch/gates.js';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import { type AnswerMemory, withAnswerMemory } from '../member/answer-memory.js';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { FORWARDED_RENEWAL } from './forwarded-renewal.js';
import { KeepAliveStream } from './keep-alive-stream.js';
import type { LeaseCheckpoints } from './lease-checkpoints.js';
import { listLeases } from './lease-list.js';
import { renewBatch } from './renew-batch.js';
import { RenewalQueue } from './renewal-queue.js';

const RANGE = KVService.methods.range;
const NO_END = new Uint8Array(0);
const NO_SUCH_LEASE_TTL = -1;
/** The heap of a key in an answer, beside its bytes. */
const LISTED_KEY_BYTES = 160;
/** Each may have 1 MiB. The leader drops answers and heartbeats while 4 MiB wait for one peer. */
const FORWARDED_KEY_LISTS = 2;

/** Methods that other services call as a client would. */
export interface LeaseCalls {
  readonly grant: (request: LeaseGrantRequest, call: Call) => Promise<LeaseGrantResponse>;
  readonly timeToLive: (request: LeaseTimeToLiveRequest, call: Call) => Promise<LeaseTimeToLiveResponse>;
}

export function addLeaseService(
  table: ServiceTableBuilder,
  member: Member,
  leader: LeaderCalls,
  access: Pick<Access, 'catchUp' | 'check' | 'demand' | 'revision'>,
  checkpoints: LeaseCheckpoints,
): void {
  const { methods } = LeaseService;
  const idempotent = { idempotent: true };
  const leadership = new Leadership(member);
  const { unapplied } = leader;
  const deps = { member, checkpoints, unapplied };
  const renewals = new RenewalQueue(deps, leader);
  leader.add(FORWARDED_RENEWAL, ({ batch }) => renewBatch(deps, batch), idempotent);
  const timeToLive = leader.add(
    methods.leaseTimeToLive,
    // Its keys may be about to be deleted.
    leadership.before((request, call) =>
      withAnswerMemory(member.memory, call, async (memory) =>
        runFirstStep(call, () => member.state.whenWhole((mvcc) => remaining(member, mvcc, request, memory))),
      ),
    ),
    idempotent,
  );
  const forwardKeys = forwardingKeys(member, timeToLive);
  table.add(methods.leaseGrant, (request, call) => grant(member, request, call));
  table.add(methods.leaseRevoke, (request, call) => revoke(member, request, call));
  table.add(methods.leaseTimeToLive, async (request, call) => {
    const answer = await (request.keys && !member.node.isLeader ? forwardKeys : timeToLive)(request, call);
    // The leader's lease may have keys that this member does not have yet: the permission is checked for each returned
    // key.
    for (const key of answer.keys) access.check(RANGE, { key, rangeEnd: NO_END }, call);
    return answer;
  });
  table.add(methods.leaseLeases, (_request, call) =>
    withAnswerMemory(member.memory, call, async (memory) => {
      await member.readBarrier(call);
      return runFirstStep(call, () => {
        const { mvcc } = member.state;
        memory.demand(mvcc.stats().leases * BigInt64Array.BYTES_PER_ELEMENT);
        return { header: member.header(), leases: listLeases(mvcc.sortedLeaseIds()) };
      });
    }),
  );
  table.addStream(methods.leaseKeepAlive, (sink, call) => {
    return new KeepAliveStream(sink, call.memory, async (request, signal) => {
      unapplied.refresh();
      if (unapplied.mayForbidRenewal(request.id, call.identity?.user)) await access.catchUp(call);
      await access.demand(methods.leaseKeepAlive, request, call);
      checkExecution(member, methods.leaseKeepAlive, request, call);
      return renewals.renew(request.id, signal);
    });
  });
}

export function leaseCalls(member: Member, leader: LeaderCalls): LeaseCalls {
  return {
    grant: (request, call) => grant(member, request, call),
    timeToLive: (request, call) => leader.call(LeaseService.methods.leaseTimeToLive, request, call),
  };
}

async function grant(member: Member, request: LeaseGrantRequest, call: Call): Promise<LeaseGrantResponse> {
  const chosen = request.id === 0n ? { ...request, id: randomLeaseId() } : request;
  const raw = chosen === request ? call.raw : null;
  const result = await member.propose(commands.leaseGrant, chosen, call, raw);
  if (!result.ok) throw errorForReason(result.reason);
  return { header: member.header(), id: result.id, ttl: result.ttl, error: '' };
}

async function revoke(member: Member, request: LeaseRevokeRequest, call: Call): Promise<LeaseRevokeResponse> {
  const result = await member.propose(commands.leaseRevoke, request, call, call.raw);
  if (!result.ok) throw errorForReason(result.reason);
  return { header: member.header(result.revision) };
}

/** Forwards calls for the keys of a lease, a few at a time. An answer that does not fit into memory now is fetched again. */
function forwardingKeys(member: Member, forward: LeaseCalls['timeToLive']): LeaseCalls['timeToLive'] {
  const slots = new CallSlots(FORWARDED_KEY_LISTS);
  return (request, call) =>
    withAnswerMemory(member.memory, call, async (memory) => {
      await slots.acquire(call);
      const answer = await forward(request, call).finally(() => slots.release());
      memory.demand(answer.keys.reduce((sum, key) => sum + listedBytes(key), 0));
      return answer;
    });
}

function listedBytes({ length }: Uint8Array): number {
  return LISTED_KEY_BYTES + length;
}

function remaining(
  member: Member,
  mvcc: Mvcc,
  { id, keys }: LeaseTimeToLiveRequest,
  memory: AnswerMemory,
): LeaseTimeToLiveResponse {
  if (!mvcc.lessor.primary) throw RpcError.from(etcdErrors.notLeader);
  if (keys) mvcc.everyLeasedKey(id, (key) => memory.take(listedBytes(key)));
  memory.checkTaken();
  const lease = keys ? mvcc.lease(id) : mvcc.leaseWithoutKeys(id);
  const left = mvcc.lessor.remaining(id, performance.now());
  if (lease === undefined || left === undefined) {
    return { header: member.header(), id, ttl: NO_SUCH_LEASE_TTL, grantedTtl: 0, keys: [] };
  }
  return { header: member.header(), id, ttl: left, grantedTtl: lease.grantedTtl, keys: keys ? [...lease.keys] : [] };
}

/** Positive and of 63 bits, as etcd's; never 0, which asks the server to choose. */
function randomLeaseId(): bigint {
  const id = randomBytes(8).readBigUInt64BE() >> 1n;
  return id === 0n ? 1n : id;
}
