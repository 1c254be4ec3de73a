/** A replica as a voter or a learner: it runs the automation and the standby registry, and answers other replicas. */

import { describeFault } from '@understudy/membership';
import type { RaftNode } from '@understudy/raft-node';
import { PROTOCOL_MAX, PROTOCOL_MIN } from '@understudy/transport-ws';
import { withTimeout } from '@understudy/waiting';
import { CALLS_PATH, type RemoteCall, type ServedChannel, serveCalls } from '../channel/call-channel.js';
import { Channel, type Upgrade } from '../channel/channel.js';
import { STANDBY_PATH, serveStandby } from '../channel/standby-channel.js';
import { toClusterError } from '../channel/to-cluster-error.js';
import { type Automation, startAutomation } from '../ladder/automation.js';
import { CurrentPolicy } from '../ladder/current-policy.js';
import { followOwnMark } from '../ladder/leave-mark.js';
import { ownFault, stallLimitMs } from '../member/health/faults.js';
import { OwnHealth } from '../member/health/own-health.js';
import { peerFaults } from '../member/health/peer-faults.js';
import type { IdentityStatus } from '../member/identity/conflict-reports.js';
import type { LocalMachine } from '../member/local-machine.js';
import type { LocalMember } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';
import { publishMember } from '../member/publish-loop.js';
import { type ClusterMember, memberReport } from '../member/start-member.js';
import { type LifecycleHost, MemberLifecycle } from '../modes/member-lifecycle.js';
import type { ModeEnd } from '../modes/mode.js';
import type { MemberMode } from '../modes/mode-loop.js';
import { formatId } from '../records/member-id.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';
import { Registrar } from '../registry/registrar.js';
import { DEFAULT_ADVICE } from '../runtime/advice.js';
import { ClusterError } from '../runtime/errors.js';
import { type ClusterStateMachine, encodeEntry } from '../state/cluster-state-machine.js';
import type { ReplicaState } from '../state/contracts.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';
import { type TableCommand, type TableOutcome, tableCommands } from '../tables/table-commands.js';
import { answerAsLeader, type LeaderRequest } from './leader-requests.js';
import type { ReplicaConfig } from './options.js';
import type { ReplicaStatus } from './replica.js';
import type { ReplicaPort } from './replica-port.js';

export type ReplicaRequest = LeaderRequest | { readonly kind: 'propose' };

export interface ReplicaMachine<State extends ReplicaState> extends LocalMachine {
  readonly config: ReplicaConfig<State>;
  readonly endpoint: ReplicaPort;
}

export interface MemberParts<State extends ReplicaState> extends Pick<LifecycleHost, 'address' | 'rejections'> {
  readonly member: ClusterMember<ClusterStateMachine<State>, RaftNode>;
  readonly logProgress: () => number;
}

export class ReplicaMember<State extends ReplicaState> implements MemberMode {
  readonly kind = 'peer';
  readonly memberId: number;
  readonly member: MemberParts<State>['member'];
  readonly joined: Promise<void>;
  readonly ended: Promise<ModeEnd>;
  readonly isAskedToLeave: () => boolean;
  readonly #config: ReplicaConfig;
  readonly #local: LocalMember;
  readonly #registrar: Registrar;
  readonly #automation: Automation;
  readonly #lifecycle: MemberLifecycle;
  readonly #identity: IdentityStatus = { secondLeader: null };
  readonly #tasks: { stop(): void }[];
  readonly #channels = new Set<{ close(reason: string): void }>();
  #hasJoined = false;

  constructor(machine: ReplicaMachine<State>, parts: MemberParts<State>) {
    const { member, rejections, logProgress } = parts;
    const { id, node, state, log } = member;
    node.setMaxListeners(0);
    const local = localMember(member, machine.config);
    const policy = new CurrentPolicy(local);
    this.memberId = id;
    this.member = member;
    this.#config = machine.config;
    this.#local = local;
    this.#registrar = new Registrar(local, () => policy.policy);
    this.#automation = startAutomation({
      member: local,
      policy,
      standbys: this.#registrar,
      transport: member.transport,
    });
    const commits = { isWriting: () => state.isCommitting, progress: () => state.durable.index };
    const health = new OwnHealth(local, { disk: machine.disk, log, logProgress, state: commits });
    const publisher = publishMember(local, member, rejections.report);
    this.#tasks = [this.#automation.executor, this.#automation.departures, this.#registrar, health, publisher];
    this.joined = publisher.joined.then(() => {
      this.#hasJoined = true;
    });
    this.isAskedToLeave = followOwnMark(state, id, member.life.bootCount);
    this.#lifecycle = new MemberLifecycle(machine, {
      ...parts,
      status: this.#identity,
      updateUrls: (urls) =>
        node.isLeader ? this.updateUrls(id, urls) : node.callPeer(node.leader, Buffer.from(JSON.stringify({ urls }))),
      onLeaving: () => this.#stopTasks(),
      close: (_end, closeMember) => {
        this.#stopTasks();
        return closeMember();
      },
      abort: async (error) => {
        this.#stopTasks();
        return error;
      },
    });
    this.ended = this.#lifecycle.ended.then((end) => this.#closed(end));
    machine.endpoint.open({
      memberId: formatId(id),
      clusterReport: () => (hasLeft(id, state) ? null : memberReport(member)),
      onUpgrade: (upgrade) => this.#upgrade(upgrade),
    });
    if (machine.options.namedUrls.length === 0) warnWhenGrown(local);
    this.#lifecycle.begin();
  }

  /** False once the member stops, or knows of its removal. */
  get isServing(): boolean {
    return this.#lifecycle.phase === 'running' && !this.#identity.secondLeader?.isAhead;
  }

  /** A member that is still catching up would not apply its own proposal in time. */
  get isCurrent(): boolean {
    return this.#hasJoined && this.isServing;
  }

  status(): ReplicaStatus {
    const { id, node, state } = this.member;
    const { lastTerm = 0, lastIndex } = node.status();
    return {
      role: state.confState.voters.includes(id) ? 'voter' : 'learner',
      isLeader: node.isLeader,
      waitsFor: this.#waitsFor(),
      logEnd: { term: lastTerm, index: lastIndex },
    };
  }

  /** Answers a request of this process, or one that another replica has sent. */
  async answer(request: ReplicaRequest, entry: Uint8Array | undefined, timeoutMs: number): Promise<unknown> {
    if (!this.isServing) throw new ClusterError('unavailable', `${this.#config.url} no longer serves as a member`);
    if (request.kind === 'propose') return this.member.node.propose(entry as Uint8Array, { timeoutMs });
    return answerAsLeader(this.#local, this.#automation, request, { timeoutMs });
  }

  /** Runs on the leader. A member that has moved asks on its Raft stream, since the leader may have moved too. */
  updateUrls(id: number, urls: readonly string[]): Promise<void> {
    return this.#automation.commands.update(id, urls, { timeoutMs: undefined });
  }

  stop(): void {
    void this.#lifecycle.stop({ kind: 'stopped' });
  }

  #waitsFor(): string | null {
    const { node } = this.member;
    const fault = ownFault(node);
    if (this.#lifecycle.phase !== 'running') return `this member is ${this.#lifecycle.phase}`;
    if (this.#identity.secondLeader?.isAhead) return this.#identity.secondLeader.detail;
    if (fault !== null) return `this member ${describeFault(fault)}`;
    if (node.leader !== 0) return this.#hasJoined ? null : 'this member is catching up';
    const causes = peerFaults(this.member).map(
      ({ memberId, cause }) => `; ${nameById(this.member.state, memberId)}: ${cause}`,
    );
    return `there is no leader: more than half of the voters must run and reach each other${causes.join('')}`;
  }

  #upgrade(upgrade: Upgrade): boolean {
    const [{ url }] = upgrade;
    if (url !== STANDBY_PATH && url !== CALLS_PATH) return this.member.transport.handleUpgrade(...upgrade);
    if (!this.isServing) return false;
    if (url === STANDBY_PATH)
      this.#accept<StandbyInstruction, StandbyReport>(upgrade, (channel) => serveStandby(channel, this.#registrar));
    else
      this.#accept(upgrade, (channel: ServedChannel<ReplicaRequest>) =>
        serveCalls(channel, (call, payload) => this.#answerRemote(call, payload)),
      );
    return true;
  }

  #accept<Sent, Received>(upgrade: Upgrade, serve: (channel: Channel<Sent, Received>) => void): void {
    Channel.accept<Sent, Received>(upgrade, this.#config.secret, (channel) => {
      this.#channels.add(channel);
      channel.on('close', () => this.#channels.delete(channel));
      serve(channel);
    });
  }

  async #answerRemote(
    { clusterId, request, timeoutMs }: RemoteCall<ReplicaRequest>,
    payload: Uint8Array,
  ): Promise<unknown> {
    if (clusterId === formatId(this.member.clusterId)) return this.answer(request, payload, timeoutMs);
    throw new ClusterError('unavailable', `${this.#config.url} belongs to another cluster`);
  }

  #stopTasks(): void {
    for (const task of this.#tasks.splice(0)) task.stop();
  }

  /** After a failure too, the directory is free when the mode has ended. */
  async #closed(end: ModeEnd): Promise<ModeEnd> {
    await withTimeout(
      this.member.node.stop().catch(() => undefined),
      stallLimitMs(this.#config.electionTimeoutMs),
    );
    for (const channel of this.#channels) channel.close('the member has stopped');
    return end;
  }
}

/** With an empty directory, this machine would ask nobody, and bootstrap a second cluster. */
function warnWhenGrown({ state, logger }: LocalMember): void {
  let hasWarned = false;
  state.on('members', () => {
    if (hasWarned || state.members.list().length < 2) return;
    hasWarned = true;
    logger.warn(
      { code: 'no-other-peer' },
      'the cluster has other members, but peers lists only this machine. Add one of them, or this machine bootstraps a second cluster if it loses its directory',
    );
  });
}

function localMember(
  { id, clusterId, node, state }: ClusterMember<MemberState, RaftNode>,
  config: ReplicaConfig,
): LocalMember {
  return {
    id,
    clusterId,
    node,
    state,
    config,
    logger: config.logger,
    advice: DEFAULT_ADVICE,
    secrets: [config.secret],
    requiresAuthentication: true,
    header: () => ({ clusterId, memberId: id, raftTerm: node.term, revision: 0 }),
    protocolRange: () => ({ min: PROTOCOL_MIN, max: PROTOCOL_MAX }),
    changeTable: (name, request, limit) => {
      const { kind, codec }: TableCommand = tableCommands[name];
      return node.propose(encodeEntry(kind, codec.encode(request)), limit) as Promise<TableOutcome>;
    },
    convertError: toClusterError,
  };
}
