/**
 * A machine as a voter or a learner. This starts the tasks that every member has, and decides how it ends: it is stopped,
 * it fails, or its cluster rejects it. Each host extends the class with its services and its encodings.
 */

import { withTimeout } from '@understudy/waiting';
import { type Automation, startAutomation } from '../ladder/automation.js';
import { CurrentPolicy } from '../ladder/current-policy.js';
import type { ExecutorDeps, MachineInspector } from '../ladder/executor.js';
import { followOwnMark } from '../ladder/leave-mark.js';
import { followClusterVersion } from '../member/directory-format.js';
import { stallLimitMs } from '../member/health/faults.js';
import { OwnHealth, type WatchedStorage } from '../member/health/own-health.js';
import type { IdentityStatus } from '../member/identity/conflict-reports.js';
import type { OwnAddress } from '../member/identity/own-address.js';
import { isOnlyVoter } from '../member/identity/own-identity.js';
import { RunningCheck } from '../member/identity/running-check.js';
import type { LocalMachine } from '../member/local-machine.js';
import type { LocalMember, TimeLimit } from '../member/local-member.js';
import { publishMember } from '../member/publish-loop.js';
import type { HostState } from '../member/start-member.js';
import { type ClusterMember, memberReport } from '../member/start-member.js';
import type { Tasks } from '../member/tasks.js';
import { bareReport } from '../peers/cluster-memory.js';
import { explainFirstRelease } from '../peers/first-release.js';
import { type MemberRejection, type Rejections, rejectionByState } from '../peers/rejection.js';
import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { Registrar } from '../registry/registrar.js';
import { hasLeft } from '../tables/has-left.js';
import type { Mode, ModeEnd } from './mode.js';

/** How long the leader may take to record a new address, in election timeouts. */
const UPDATE_TIMEOUTS = 5;

/** A member whose node has just started. */
export interface MemberStart<Member> extends Pick<WatchedStorage, 'logProgress'> {
  readonly machine: LocalMachine;
  readonly member: Member;
  readonly tasks: Tasks;
  readonly identity: IdentityStatus;
  readonly address: OwnAddress;
  readonly rejections: Rejections;
}

/** What the tasks need of the host. */
interface TaskDeps<Inspector> extends Pick<ExecutorDeps<Inspector>, 'metrics' | 'replicaSet'> {
  readonly local: LocalMember;
  /** The cluster version of the host's first release, which needs no mark in the directory. */
  readonly firstVersion: number;
  readonly storage: Pick<WatchedStorage, 'state' | 'isFull' | 'onWritable'>;
  readonly newInspector?: (onNews: () => void, registrar: Registrar) => Inspector;
}

/** Why the leader has not removed a member that asks to leave. */
export interface LeaveAnswer {
  readonly text: string;
  /** A retry would not help. */
  readonly isFinal: boolean;
}

/** The cluster rejects this member; its disk has not failed. */
export class MemberRejectedError extends Error {
  override readonly name = 'MemberRejectedError';
}

/** Phases only follow in this order, and any may be skipped. */
type Phase =
  | 'running'
  /** Its own state says that it was removed. */
  | 'leaving'
  | 'stopping'
  | 'failed';

export abstract class MemberMode<
  Member extends ClusterMember<HostState> = ClusterMember<HostState>,
  Inspector extends MachineInspector = MachineInspector,
> implements Mode
{
  readonly kind = 'peer';
  readonly member: Member;
  readonly registrar: Registrar;
  readonly automation: Automation<TimeLimit, Inspector>;
  readonly #start: MemberStart<Member>;
  readonly #deps: TaskDeps<Inspector>;
  readonly #identityCheck: RunningCheck;
  readonly #isAskedToLeave: () => boolean;
  #phase: Phase = 'running';
  /** The cluster as this member knew it when it learned of its removal. */
  #lastCluster: ClusterReport | null = null;
  readonly #joined = Promise.withResolvers<void>();
  readonly joined = this.#joined.promise;
  readonly #end = Promise.withResolvers<ModeEnd>();
  readonly ended = this.#end.promise;

  constructor(start: MemberStart<Member>, deps: TaskDeps<Inspector>) {
    const { machine, member, tasks, address, identity } = start;
    const { local, newInspector } = deps;
    this.member = member;
    this.#start = start;
    this.#deps = deps;
    const policy = new CurrentPolicy(local);
    this.registrar = tasks.add(new Registrar(local, () => policy.policy));
    this.automation = startAutomation({
      ...deps,
      policy,
      member: local,
      standbys: this.registrar,
      transport: member.transport,
      newInspector: newInspector && ((onNews) => newInspector(onNews, this.registrar)),
    });
    tasks.add(this.automation.executor);
    tasks.add(this.automation.departures);
    tasks.add(this.automation.version);
    this.#isAskedToLeave = followOwnMark(member.state, member.id, member.life.bootCount);
    this.#identityCheck = new RunningCheck(
      {
        ...machine,
        member,
        address,
        status: identity,
        updateUrls: (urls) => this.#updateUrls(urls),
        isLeaving: () => this.#phase === 'leaving',
        standBy: (cluster, reason) => this.#setAside(cluster, reason),
      },
      machine.options,
    );
  }

  /** Asks the leader to remove this member within that time. Null if there is nothing to report. Never rejects. */
  abstract askToLeave(withinMs: number, timeoutMs: number): Promise<LeaveAnswer | null>;
  /** Asks another member, the leader, on the Raft stream: the leader may have moved too. */
  protected abstract askToUpdateUrls(urls: readonly string[], timeoutMs: number): Promise<unknown>;
  /** The member has passed its checks. */
  protected onServing?(): void;
  /** Its own state says that it was removed: it must stop serving, but keeps its vote. */
  protected onLeaving?(): void;
  /** The tasks have stopped, and the node is about to. */
  protected onStopping?(end: ModeEnd): void;
  /** Resolves with the error to report; never rejects. */
  protected onFailed?(error: unknown): Promise<unknown>;
  /** The ports are detached. Resolves when the host's own writes have ended. */
  protected onReleased?(): Promise<void>;
  /** The cluster knows this member with another directory. Resolves with an error to fail with; null to stand by. */
  protected refuseWiped?(): Promise<Error> | null;

  get memberId(): number {
    return this.member.id;
  }

  protected get phase(): Phase {
    return this.#phase;
  }

  protected get isEnding(): boolean {
    return this.#phase === 'stopping' || this.#phase === 'failed';
  }

  /** The member is asked to leave, or was when it was removed: the machine ends then. */
  isAskedToLeave(): boolean {
    return this.#isAskedToLeave();
  }

  /** Begins to serve, unless the cluster rejects this member. To be called once, when the services are attached. */
  async open(): Promise<void> {
    const { machine, tasks, rejections, logProgress } = this.#start;
    const { local, storage, firstVersion } = this.#deps;
    const { id, life, node, state, log } = this.member;
    tasks.add(new OwnHealth(local, { ...storage, disk: machine.disk, log, logProgress }));
    void tasks.add(publishMember(local, this.member, rejections.report)).joined.then(this.#joined.resolve);
    tasks.add(followClusterVersion(local, this.member, firstVersion));
    machine.surveys.add(this.#identityCheck);
    node.on('fatal', (error) => void this.#fail(error));
    state.on('failure', (error) => void this.#fail(error));
    rejections.on('rejection', (why) => this.rejected(why));
    try {
      await tasks.runStartupChecks();
    } catch (error) {
      await this.#fail(error);
      throw error;
    }
    if (rejectionByState(id, life, state) === 'leaving') this.rejected('leaving');
    for (const why of rejections.heard) this.rejected(why);
    if (this.#phase === 'running') this.onServing?.();
  }

  stop(): void {
    void this.end({ kind: 'stopped' });
  }

  /** Ends the mode without a handover. The machine continues. */
  close(): void {
    void this.end({ kind: 'closed' });
  }

  /** Ends the machine, because this member must not run. */
  refuse(cause: Error): void {
    if (!this.isEnding) void this.#fail(new MemberRejectedError(cause.message, { cause }));
  }

  rejected(why: MemberRejection): void {
    const { id, node, state } = this.member;
    // Nobody else can have removed an only voter, so the answer comes from a fork, which the identity check reports.
    if (why === 'removed' && node.isLeader && isOnlyVoter(id, state)) return;
    if (why === 'leaving' || why === 'removed') {
      // Read while the state is open and a leader is known: the standby mode starts with this report.
      this.#lastCluster ??= memberReport(this.member) ?? this.#bareReport;
      const mayVote = !hasLeft(id, state) && !state.confState.learners.includes(id);
      const mayHaveOwnWrites = mayVote && this.member.log.lastIndex() > 0;
      if (why === 'removed') void this.end({ kind: 'removed', cluster: this.#lastCluster, mayHaveOwnWrites });
      else if (this.#phase === 'running') this.#leave();
    } else if (why === 'rolled-back') {
      // It was already opened as an older copy, and refetches.
      if (this.member.log.recovering?.voteProven === false) return;
      const forgotten = 'another member knows of a later state of this data directory';
      void this.end({ kind: 'rolled-back', forgotten });
    } else if (why === 'other-directory') {
      if (!this.isEnding) this.#endAsWiped();
    } else if (why === 'first-release') {
      const [other = 0] = this.member.firstReleasePeers;
      const url = state.members.get(other)?.peerUrls[0] ?? 'another address';
      if (!this.isEnding) void this.#fail(new MemberRejectedError(explainFirstRelease(url)));
    } else if (!this.#isPublished) {
      const { dataDir } = this.#start.machine.options;
      const text = `another process runs on a copy of the data directory ${dataDir}, under the same member id; this one stops. Give it an empty directory and add it as a new member`;
      void this.#fail(new MemberRejectedError(text));
    }
  }

  /** The replicated state has this incarnation as the member: another process with the same id runs on the copy. */
  get #isPublished(): boolean {
    const { id, life: incarnation, state } = this.member;
    return state.members.get(id)?.life?.lifeId === incarnation.lifeId;
  }

  /** The member keeps its vote until another one confirms the removal: see `MemberRejection`. */
  #leave(): void {
    this.#phase = 'leaving';
    this.#start.machine.logger.info(
      'this member was removed from the cluster; it leaves when another member confirms that',
    );
    this.#start.tasks.stop();
    this.onLeaving?.();
  }

  #endAsWiped(): void {
    const refusal = this.refuseWiped?.() ?? null;
    if (refusal === null) {
      this.#setAside(this.#bareReport, 'the cluster knows this member with another data directory');
      return;
    }
    this.#stopTasks('stopping');
    void refusal.then((error) => this.#fail(error));
  }

  get #bareReport(): ClusterReport {
    return bareReport(formatId(this.member.clusterId));
  }

  /** The process continues as a standby. */
  #setAside(cluster: ClusterReport, reason: string): void {
    void this.end({ kind: 'set-aside', cluster, reason });
  }

  #updateUrls(urls: readonly string[]): Promise<unknown> {
    const { id, node } = this.member;
    const timeoutMs = UPDATE_TIMEOUTS * this.#start.machine.options.electionTimeoutMs;
    return node.isLeader
      ? this.automation.commands.update(id, urls, { timeoutMs })
      : this.askToUpdateUrls(urls, timeoutMs);
  }

  /** Only the first call counts. Never rejects. */
  protected async end(end: ModeEnd, whileClosed?: () => Promise<void>): Promise<void> {
    if (this.isEnding) return;
    const { node, state } = this.member;
    const isShutdown = end.kind === 'stopped';
    try {
      const lastSteps = isShutdown ? this.#start.tasks.finish() : null;
      this.#stopTasks('stopping');
      this.onStopping?.(end);
      if (lastSteps !== null) await lastSteps;
      await node.stop({ handOver: isShutdown && state.confState.voters.length > 1 });
      await this.#release();
      await whileClosed?.();
      // A failure during the stop is the outcome, even if `#fail` has not reported it yet.
      if (this.#phase !== 'failed') this.#end.resolve(end);
    } catch (error) {
      await this.#fail(error);
    }
  }

  async #fail(cause: unknown): Promise<void> {
    if (this.#phase === 'failed') return;
    this.#stopTasks('failed');
    const error = (await this.onFailed?.(cause)) ?? cause;
    // A program may start again as soon as the mode has ended, so the directory must be free, unless its disk hangs.
    const closed = Promise.allSettled([this.#release(), this.member.node.stop()]);
    await withTimeout(closed, stallLimitMs(this.#start.machine.options.electionTimeoutMs));
    this.#end.resolve({ kind: 'failed', error });
  }

  #stopTasks(phase: 'stopping' | 'failed'): void {
    const { machine, tasks } = this.#start;
    this.#phase = phase;
    this.#identityCheck.stop();
    machine.surveys.remove(this.#identityCheck);
    tasks.stop();
  }

  async #release(): Promise<void> {
    this.#start.machine.release();
    await Promise.all([this.onReleased?.(), this.member.knownFile.close()]);
  }
}
