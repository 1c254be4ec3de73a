/** etcdserverpb.Maintenance: status, alarms, hashes, disk space, moving the leader. Snapshots are in `snapshot-save.ts`. */

import type { Automation } from '@understudy/cluster/internal/ladder';
import { Leadership, ownFault } from '@understudy/cluster/internal/machine';
import { describeFault } from '@understudy/membership';
import {
  AlarmAction,
  type AlarmRequest,
  type AlarmResponse,
  type AlarmType,
  type DefragmentResponse,
  etcdErrors,
  type HashResponse,
  LadderService,
  MaintenanceService,
  type MoveLeaderRequest,
  type MoveLeaderResponse,
  RpcError,
  StatusCode,
  StatusResponse,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { type AlarmsChanged, commands } from '@understudy/state-machine';
import { coalesced } from '@understudy/state-machine/internal';
import type { Access } from '../auth/access.js';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import { inOurWords } from '../ladder/api/ladder-service.js';
import { asSeenAtStandby } from '../ladder/api/standbys.js';
import { errorForReason, fromRaft } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { refreshStateSizes, stateSizes } from '../member/state-sizes.js';
import { timed } from '../telemetry/member-metrics.js';
import { ETCD_API_VERSION, STORAGE_VERSION } from '../version.js';
import { textOfAlarm } from './alarm-text.js';
import { downgrade } from './downgrade.js';
import { hashKv, lastingHashKv } from './hash-kv.js';

export function addMaintenanceService(
  table: ServiceTableBuilder,
  member: Member,
  peers: LeaderCalls,
  access: Access,
  memberCommands: Automation['commands'],
): void {
  const { methods } = MaintenanceService;
  const defragmentation = new Defragmentation(member);
  table.add(methods.status, async (_request, call) => {
    await demandLogin(access, call);
    return asSeenAtStandby(await status(member), call);
  });
  table.add(methods.alarm, (request, call) => alarm(member, request, call));
  table.add(methods.defragment, () => defragmentation.run());
  table.add(methods.downgrade, (request) => downgrade(member, request));
  const transfer = (request: MoveLeaderRequest) => moveLeader(member, memberCommands, request);
  const { transferLeadership } = LadderService.methods;
  table.add(methods.moveLeader, transfer);
  table.add(transferLeadership, peers.add(transferLeadership, transfer));
  // Each hash needs a flush, and thousands of them would hold up the flushes of writes.
  table.add(
    methods.hash,
    coalesced(() => timed(member.metrics.works.hash, () => hash(member))),
  );
  table.add(methods.hashKV, (request, call) => lastingHashKv(member, request, call));
  peers.serve(methods.hashKV, (request) => hashKv(member, request));
}

/**
 * As in etcd since 3.6, while authentication is enabled, only users get the status. Without a leader, the state of this
 * member decides: the missing leader may be the reason for the request.
 */
async function demandLogin(access: Access, call: Call): Promise<void> {
  if (call.native === true) return;
  try {
    access.check(ANY_USER, {}, call);
  } catch {
    await access.catchUp(call).catch(() => undefined);
    access.check(ANY_USER, {}, call);
  }
}

const ANY_USER = { permission: 'user' } as const;

/** The size reported for an empty state. Tools divide by sizes, and take 0 for an answer that is missing. */
const LEAST_BYTES = 1;

async function status(member: Member): Promise<StatusResponse> {
  await refreshStateSizes(member);
  const fault = ownFault(member.node);
  const sizes = stateSizes(member.state);
  const raft = member.node.status();
  const shortage = member.memory.shortage();
  const { mvcc } = member.state;
  return StatusResponse.create({
    header: member.header(),
    version: ETCD_API_VERSION,
    dbSize: Math.max(sizes.total, LEAST_BYTES),
    dbSizeInUse: Math.max(sizes.inUse, LEAST_BYTES),
    leader: raft.leader,
    raftIndex: raft.commit,
    raftTerm: raft.term,
    raftAppliedIndex: raft.applied,
    errors: [
      ...(raft.leader === 0 ? [etcdErrors.noLeader.text] : []),
      ...mvcc.alarms.list().map(textOfAlarm),
      ...(fault === null ? [] : [`this member ${describeFault(fault)}`]),
      ...(shortage === null ? [] : [shortage]),
    ],
    isLearner: member.hasLearnerRole(),
    dbSizeQuota: member.config.quotaBackendBytes,
    storageVersion: STORAGE_VERSION,
    // See `downgrade.ts`: none is ever begun.
    downgradeInfo: { enabled: false, targetVersion: '' },
  });
}

async function alarm(member: Member, request: AlarmRequest, call: Call): Promise<AlarmResponse> {
  const answer = (alarms: AlarmsChanged['alarms']): AlarmResponse => ({
    header: member.header(),
    alarms: alarms.map(({ memberId, type }) => ({ memberId, alarm: type as AlarmType })),
  });
  if (request.action === AlarmAction.GET) {
    await member.readBarrier(call);
    return answer(member.state.mvcc.alarms.list(request.alarm));
  }
  if (request.action !== AlarmAction.ACTIVATE && request.action !== AlarmAction.DEACTIVATE) return answer([]);
  const changed = await member.propose(commands.changeAlarms, request, call, call.raw);
  if (!changed.ok) throw errorForReason(changed.reason);
  member.logger.warn({ alarms: changed.alarms, action: request.action }, 'alarms were changed by a client');
  return answer(changed.alarms);
}

/** One at a time: further calls wait for the running one. */
class Defragmentation {
  readonly #member: Member;
  #running: Promise<void> | null = null;

  constructor(member: Member) {
    this.#member = member;
  }

  async run(): Promise<DefragmentResponse> {
    const { state, logger } = this.#member;
    const began = performance.now();
    const { counts, works } = this.#member.metrics;
    counts.defragmenting = 1;
    this.#running ??= timed(works.defragment, () => state.defragment())
      .then(() => logger.info({ ms: Math.round(performance.now() - began) }, 'reclaimed disk space'))
      .catch((error: unknown) => {
        if ((error as { code?: unknown }).code !== 'full') throw error;
        logger.warn({ err: error }, 'the disk has too little free space for a defragmentation');
        throw new RpcError(StatusCode.RESOURCE_EXHAUSTED, (error as Error).message);
      })
      .finally(() => {
        this.#running = null;
        counts.defragmenting = 0;
      });
    await this.#running;
    // As etcd: none.
    return { header: undefined };
  }
}

async function moveLeader(
  member: Member,
  memberCommands: Automation['commands'],
  { targetId }: MoveLeaderRequest,
): Promise<MoveLeaderResponse> {
  if (!member.node.isLeader) throw RpcError.from(etcdErrors.notLeader);
  // Nothing is sent for a transfer to the leader itself.
  if (targetId === member.id) await new Leadership(member).confirm();
  const { voters } = member.state.confState;
  if (!voters.includes(targetId)) throw RpcError.from(etcdErrors.badLeaderTransferee);
  await inOurWords(() => memberCommands.validateTransfer(targetId));
  try {
    await member.node.transferLeadership(targetId);
  } catch (error) {
    const failed = fromRaft(error);
    throw failed.text === etcdErrors.timeout.text ? RpcError.from(etcdErrors.timeoutLeaderTransfer) : failed;
  }
  return { header: member.header() };
}

/** Over every record that is on disk: not to be compared between members, whose compactions have come as far as they have. */
async function hash(member: Member): Promise<HashResponse> {
  const exported = await member.state.openExport();
  exported.close();
  const { high, low } = exported.sum;
  return { header: member.header(exported.revision), hash: (high ^ low) >>> 0 };
}
