/** A replica as a voter or a learner: it answers the calls and the standbys of other replicas. */

import { type ClusterView, describeFault } from '@understudy/membership';
import type { RaftNode } from '@understudy/raft-node';
import { withTimeout } from '@understudy/waiting';
import { CALLS_PATH, type RemoteCall, type ServedChannel, serveCalls } from '../channel/call-channel.js';
import { Channel, type Upgrade } from '../channel/channel.js';
import { STANDBY_PATH, serveStandby, type VersionedReport } from '../channel/standby-channel.js';
import { toClusterError } from '../channel/to-cluster-error.js';
import { freshView } from '../ladder/fresh-view.js';
import { type LeaveAnswer, MemberMode, type MemberStart } from '../machine/member-mode.js';
import { ownFault } from '../member/health/faults.js';
import { peerFaults } from '../member/health/peer-faults.js';
import type { IdentityStatus } from '../member/identity/conflict-reports.js';
import { Leadership } from '../member/leadership.js';
import type { LocalMember } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';
import { type ClusterMember, memberReport } from '../member/start-member.js';
import { formatId } from '../records/member-id.js';
import type { ProtocolRange } from '../records/member-record.js';
import type { StandbyInstruction } from '../records/standby-messages.js';
import { DEFAULT_ADVICE } from '../runtime/advice.js';
import { ClusterError } from '../runtime/errors.js';
import { FIRST_CLUSTER_VERSION } from '../state/checkpoint.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ReplicaState } from '../state/contracts.js';
import { encodeEntry } from '../state/entries.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';
import { type TableCommand, type TableOutcome, tableCommands } from '../tables/table-commands.js';
import { admitForwarded } from './forwarded-command.js';
import { IdentifiedProposals } from './identified-proposals.js';
import { answerAsLeader, type LeaderRequest } from './leader-requests.js';
import type { ReplicaConfig } from './options.js';
import { warnOfIgnoredPolicy } from './policy-option.js';
import type { DetailedStatus } from './replica.js';
import type { ReplicaPort } from './replica-port.js';
import { StateChecks } from './state-checks.js';
import { Versions } from './versions.js';

export type ReplicaRequest = LeaderRequest | { readonly kind: 'propose' } | { readonly kind: 'propose-once' };

export interface ReplicaDeps {
  readonly port: ReplicaPort;
  readonly askLeader: <Answer>(request: LeaderRequest, timeoutMs: number) => Promise<Answer>;
}

type Member<State extends ReplicaState> = ClusterMember<ClusterStateMachine<State>, RaftNode>;

export class ReplicaMember<State extends ReplicaState> extends MemberMode<Member<State>> {
  readonly identified: IdentifiedProposals;
  readonly #deps: ReplicaDeps;
  readonly #config: ReplicaConfig;
  readonly #local: LocalMember;
  readonly #leadership: Leadership;
  readonly #identity: IdentityStatus;
  readonly #channels = new Set<{ close(reason: string): void }>();
  readonly #versions: Versions;
  readonly #checks: StateChecks;
  /** Until the state has this entry, it is older than it was before the start. */
  readonly #committedAtStart: number;
  #cuttingLog: Promise<void> | null = null;
  #hasJoined = false;

  constructor(deps: ReplicaDeps, config: ReplicaConfig, start: MemberStart<Member<State>>) {
    const { member } = start;
    const { id, node, state } = member;
    const versions = new Versions(member, config);
    const checks = new StateChecks(member, config);
    const local = localMember(member, config, () => {
      const { flaw } = checks.flaws;
      return { ...versions.ownApp, ...(flaw && { flaw }) };
    });
    const commits = { isWriting: () => state.isCommitting, progress: () => state.durable.index };
    super(start, { local, firstVersion: FIRST_CLUSTER_VERSION, storage: { state: commits } });
    this.#deps = deps;
    this.#config = config;
    this.#local = local;
    this.#leadership = new Leadership({ ...local, readBarrier: (limit) => node.readBarrier(limit) });
    this.#identity = start.identity;
    this.#versions = versions;
    this.#checks = checks;
    this.identified = new IdentifiedProposals(member, versions);
    this.#committedAtStart = member.log.hardState.commit;
    void this.joined.then(() => {
      this.#hasJoined = true;
      warnOfIgnoredPolicy(config, this.automation.policy);
      checks.rounds.takePart();
      void versions.advance(true);
      if (state.members.list().length > 1) void this.#cutLog();
    });
    for (const table of ['members', 'ladder'] as const) state.on(table, () => void versions.advance(this.#hasJoined));
    start.tasks.every(config.heartbeatIntervalMs, () => {
      void versions.advance(this.#hasJoined);
      checks.tick();
    });
    void this.ended.then(() => {
      for (const channel of this.#channels) channel.close('the member has stopped');
    });
    member.setPeerCallHandler(async (body, from) => {
      const { urls } = JSON.parse(Buffer.from(body).toString());
      await this.automation.commands.update(from, urls, { timeoutMs: undefined });
      return new Uint8Array(0);
    });
    deps.port.open({
      memberId: formatId(id),
      clusterReport: () => {
        const report = hasLeft(id, state) ? null : memberReport(member);
        return report && { ...report, revision: state.appVersion, commands: state.app.requiredCode.commands };
      },
      onUpgrade: (upgrade) => this.#upgrade(upgrade),
    });
    if (start.machine.options.namedUrls.length === 0) warnWhenGrown(local);
  }

  /** False once the member stops, or knows of its removal. */
  get isServing(): boolean {
    return this.phase === 'running' && !this.#identity.secondLeader?.isAhead;
  }

  /** A member that is still catching up would not apply its own proposal in time. */
  get isCurrent(): boolean {
    return (
      this.#hasJoined && this.isServing && !this.member.state.isOutvoted && this.#versions.whyCommandsWait() === null
    );
  }

  /** The user's state as it is here. Throws ClusterError if it must not be read. */
  readable(): State {
    const { id, state } = this.member;
    if (state.isOutvoted) throw new ClusterError('failed', this.#waitsFor() as string);
    if (state.readable === null) throw new ClusterError('unavailable', 'the state is being replaced');
    if (state.applied.index < this.#committedAtStart || state.members.get(id) === undefined)
      throw new ClusterError('unavailable', 'this member is catching up');
    if (state.whyTooNew !== null) throw new ClusterError('unavailable', state.whyTooNew);
    return state.readable;
  }

  /** Like `readable`, and also throws while a typed state is about to get the shape that this code expects. */
  readableByThisCode(): State {
    const state = this.readable();
    const waitsFor = this.#whyShapeIsPending();
    if (waitsFor !== null) throw new ClusterError('unavailable', waitsFor);
    return state;
  }

  /** See `DigestRounds.requestRound`. */
  requestComparison(): string | null {
    return this.#checks.rounds.requestRound();
  }

  /** Resolves if this member leads, and its state has everything that earlier leaders acknowledged. */
  confirmLeadership(): Promise<void> {
    return this.#leadership.confirm();
  }

  status(): DetailedStatus {
    const { id, node, state } = this.member;
    const { lastTerm = 0, lastIndex, commit, applied, pendingProposals } = node.status();
    const warnings = this.#checks.warnings();
    return {
      role: state.confState.voters.includes(id) ? 'voter' : 'learner',
      isLeader: node.isLeader,
      waitsFor: this.#waitsFor(),
      logEnd: { term: lastTerm, index: lastIndex },
      leader: state.members.get(node.leader)?.peerUrls[0] ?? null,
      term: node.term,
      appliedIndex: applied,
      lag: Math.max(0, commit - applied),
      pendingProposals,
      lastSaveMs: state.saves.last?.durationMs ?? null,
      version: state.appVersion,
      clusterVersion: state.version,
      difference: this.#checks.difference(),
      ...(warnings.length > 0 && { warnings }),
    };
  }

  /** Answers a request of this process, or one that another replica has sent. */
  async answer(request: ReplicaRequest, entry: Uint8Array | undefined, timeoutMs: number): Promise<unknown> {
    if (!this.isServing) throw new ClusterError('unavailable', `${this.#config.url} no longer serves as a member`);
    if (request.kind === 'propose' || request.kind === 'propose-once')
      return this.#propose(request.kind, entry as Uint8Array, timeoutMs);
    if (request.kind === 'add-learner') await this.#cutLog();
    await this.#leadership.confirm({ timeoutMs });
    const parts = { member: this.#local, automation: this.automation, checks: this.#checks, versions: this.#versions };
    return answerAsLeader({ ...parts, freshView: () => this.#freshView(timeoutMs) }, request, { timeoutMs });
  }

  async #propose(kind: 'propose' | 'propose-once', entry: Uint8Array, timeoutMs: number): Promise<unknown> {
    this.#checkAcceptsCommands();
    if (kind === 'propose') return this.member.node.propose(entry, { timeoutMs, local: true });
    return this.identified.asLeader(admitForwarded(entry), timeoutMs, async () => {
      await this.#leadership.confirm({ timeoutMs });
      this.#checkAcceptsCommands();
    });
  }

  #checkAcceptsCommands(): void {
    const waitsFor = this.member.state.isOutvoted
      ? this.#waitsFor()
      : (this.#whyShapeIsPending() ?? this.#versions.whyCommandsWait());
    if (waitsFor !== null) throw new ClusterError('unavailable', waitsFor);
  }

  /** Until a member has joined, its record describes its former code. The new record may complete a deploy. */
  #whyShapeIsPending(): string | null {
    if (this.member.state.typed === null) return null;
    return this.#hasJoined ? this.#versions.whyChanging() : 'this member is catching up';
  }

  async #freshView(timeoutMs: number): Promise<ClusterView> {
    const isConnected = (id: number): boolean => this.member.transport.peerStatus(id)?.connected === true;
    const view = await withTimeout(freshView(this.#local, this.automation.executor, isConnected), timeoutMs);
    if (view === undefined) throw new ClusterError('timeout', 'the leader has not heard from all members in time');
    if (view !== null) return view;
    throw new ClusterError('unavailable', 'the leader is changing');
  }

  async askToLeave(withinMs: number, timeoutMs: number): Promise<LeaveAnswer | null> {
    try {
      const text = await this.#deps.askLeader<string | null>({ kind: 'leave', id: this.memberId, withinMs }, timeoutMs);
      return text === null ? null : { text, isFinal: false };
    } catch (cause) {
      const { code, message } = toClusterError(cause);
      return code === 'timeout' ? null : { text: message, isFinal: code === 'refused' };
    }
  }

  protected askToUpdateUrls(urls: readonly string[], timeoutMs: number): Promise<unknown> {
    const { node } = this.member;
    return node.callPeer(node.leader, Buffer.from(JSON.stringify({ urls })), { timeoutMs });
  }

  #waitsFor(): string | null {
    const { node } = this.member;
    const fault = ownFault(node);
    if (this.phase !== 'running') return `this member is ${this.phase}`;
    if (this.#identity.secondLeader?.isAhead) return this.#identity.secondLeader.detail;
    if (this.member.state.isOutvoted) return this.#checks.difference()?.text ?? null;
    if (fault !== null) return `this member ${describeFault(fault)}`;
    if (node.leader !== 0) return this.#hasJoined ? this.#versions.whyCommandsWait() : 'this member is catching up';
    const causes = peerFaults(this.member).map(
      ({ memberId, cause }) => `; ${nameById(this.member.state, memberId)}: ${cause}`,
    );
    return `there is no leader: more than half of the voters must run and reach each other${causes.join('')}`;
  }

  #upgrade(upgrade: Upgrade): boolean {
    const [{ url }] = upgrade;
    if (url !== STANDBY_PATH && url !== CALLS_PATH) return this.member.transport.handleUpgrade(...upgrade);
    if (!this.isServing) return false;
    if (url === STANDBY_PATH) void this.#acceptStandby(upgrade);
    else
      this.#accept(upgrade, (channel: ServedChannel<ReplicaRequest>) =>
        serveCalls(channel, (call, payload) => this.#answerRemote(call, payload)),
      );
    return true;
  }

  async #acceptStandby(upgrade: Upgrade): Promise<void> {
    const [, socket] = upgrade;
    const { node } = this.member;
    socket.on('error', () => socket.destroy());
    await this.#cutLog();
    if (!this.isServing) socket.destroy();
    else
      this.#accept<StandbyInstruction, VersionedReport>(upgrade, (channel) => {
        const checkAgain = serveStandby(channel, this.registrar, (code) => this.#versions.isOutdated(code));
        node.on('tick', checkAgain);
        channel.on('close', () => node.off('tick', checkAgain));
      });
  }

  /**
   * Without the first entry, nobody can replay all history, with other code or on another initial state: a member without
   * a state gets a copy. A cluster of one keeps the entry until another machine comes, as it has no other way to rebuild
   * a damaged state. Never rejects.
   */
  async #cutLog(): Promise<void> {
    const { node, log } = this.member;
    if (log.firstIndex() > 1 || node.appliedIndex === 0) return;
    // A failure ends the member.
    this.#cuttingLog ??= node.snapshot({ keepEntries: node.appliedIndex - 1 }).catch(() => undefined);
    await this.#cuttingLog;
    this.#cuttingLog = null;
  }

  #accept<Sent, Received>(upgrade: Upgrade, serve: (channel: Channel<Sent, Received>) => void): void {
    Channel.accept<Sent, Received>(upgrade, this.#config.secrets, (channel) => {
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
  app: () => NonNullable<ProtocolRange['app']>,
): LocalMember {
  return {
    id,
    clusterId,
    node,
    state,
    config,
    logger: config.logger,
    advice: DEFAULT_ADVICE,
    secrets: config.secrets,
    requiresAuthentication: true,
    header: () => ({ clusterId, memberId: id, raftTerm: node.term, revision: 0 }),
    publishedCode: () => ({ app: app() }),
    changeTable: (name, request, limit) => {
      const { kind, codec }: TableCommand = tableCommands[name];
      return node.propose(encodeEntry(kind, codec.encode(request)), limit) as Promise<TableOutcome>;
    },
    convertError: toClusterError,
  };
}
