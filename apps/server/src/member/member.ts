/**
 * The parts that all services use: this member's node, its state and its limits, and the header of every answer.
 */

import type { KeptData } from '@understudy/cluster/internal/directory';
import { ClusterError, type LocalMember, type TimeLimit } from '@understudy/cluster/internal/machine';
import {
  commonVersion,
  hasLeft,
  isLearner,
  type PublishedCode,
  type TableCommandName,
  type TableOutcome,
  type TableRequest,
} from '@understudy/cluster/internal/tables';
import type { Problem } from '@understudy/membership';
import { AlarmType as StateAlarm } from '@understudy/mvcc';
import { AlarmAction, AlarmType, etcdErrors, type ResponseHeader, RpcError, StatusCode } from '@understudy/protocol';
import { isMember } from '@understudy/raft-core';
import type { RaftNode } from '@understudy/raft-node';
import type { Call } from '@understudy/rpc-server';
import {
  type ApplyResult,
  bytesNeeded,
  type Command,
  commands,
  encodeEntry,
  type LimitedRequest,
  type Refusal,
  type ReplicatedState,
} from '@understudy/state-machine';
import { ADVICE } from '../config/advice.js';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';
import type { Logger } from '../telemetry/logger.js';
import { SLOW_READ_INDEX_MS } from '../telemetry/member-counts.js';
import type { ServerMetrics } from '../telemetry/metrics.js';
import { ETCD_API_VERSION, SERVER_VERSION } from '../version.js';
import { fromRaft } from './errors.js';
import type { Findings } from './findings.js';
import { LogReplay } from './log-replay.js';
import { MemoryBudget, type MemoryBudgetDeps } from './memory-budget.js';
import { Staleness } from './staleness.js';

const NO_BYTES = new Uint8Array(0);

export interface MemberDeps extends MemoryBudgetDeps {
  readonly id: number;
  readonly clusterId: number;
  readonly config: Config;
  readonly node: RaftNode<ApplyResult, object>;
  readonly state: ReplicatedState;
  readonly metrics: ServerMetrics;
  readonly logger: Logger;
  /** The disk of this member is full. */
  readonly diskFull: () => boolean;
  /** Members that this one cannot reach, with the reason as text. */
  readonly unreachable: () => string[];
  /** The same as fields. */
  readonly peerFaults: Member['peerFaults'];
  readonly findings: Findings;
  readonly keptData: Member['keptData'];
  readonly slowSyncMs: Member['slowSyncMs'];
  readonly hasLearnerRole: Member['hasLearnerRole'];
}

/** After a start, how long reads from the own state wait for the log. */
const REPLAY_TIMEOUT_MS = 5000;

/** For `leaderTerm`, see raft-node's `ProposeOptions`. */
type ProposalCall = Pick<Call, 'timeoutMs' | 'identity'> & { readonly leaderTerm?: number };

/** Options for proposals that no client made. */
const NO_CALL = { timeoutMs: undefined } as const;

export class Member implements LocalMember {
  readonly advice = ADVICE;
  readonly id: number;
  readonly clusterId: number;
  readonly config: Config;
  readonly node: RaftNode<ApplyResult, object>;
  readonly state: ReplicatedState;
  readonly metrics: ServerMetrics;
  readonly logger: Logger;
  /** The age of data that it returns while it does not vote. */
  readonly staleness: Staleness;
  /** The replay of the log after a start. Until it completes, the state is older than the log. */
  readonly replay: LogReplay;
  readonly memory: MemoryBudget;
  readonly diskFull: () => boolean;
  readonly unreachable: () => string[];
  readonly peerFaults: () => readonly { readonly memberId: number; readonly cause: string }[];
  readonly findings: Findings;
  /** The data of former memberships that the cluster may lack. */
  readonly keptData: () => KeptData | null;
  /** The duration of the log's last sync, if the disk is slow. */
  readonly slowSyncMs: () => number | undefined;
  /** The role to report. Unlike `isLearner`, it is also known while the member has no data. */
  readonly hasLearnerRole: () => boolean;
  /** A background task that finds problems in this member adds a function that returns them. */
  readonly watchedProblems: (() => Problem[])[] = [];
  /** See `Environment`. */
  readonly isUnattended?: boolean | undefined;
  /** Why this member, as the leader, does not clear the alarm NOSPACE yet; null if it has found no reason. */
  spaceObstacle: string | null = null;
  /** An alarm about the quota is being raised. */
  #raising: Promise<unknown> | null = null;

  constructor(deps: MemberDeps) {
    this.id = deps.id;
    this.clusterId = deps.clusterId;
    this.config = deps.config;
    this.node = deps.node;
    this.state = deps.state;
    this.metrics = deps.metrics;
    this.logger = deps.logger;
    const { maxStalenessMs, electionTimeoutMs } = deps.config;
    this.staleness = new Staleness(
      { readBarrier: (timeoutMs) => deps.node.readBarrier({ timeoutMs }), now: () => performance.now() },
      { maxStalenessMs, timeoutMs: electionTimeoutMs },
    );
    this.replay = new LogReplay(deps.node, REPLAY_TIMEOUT_MS);
    this.memory = new MemoryBudget(deps);
    this.diskFull = deps.diskFull;
    this.unreachable = deps.unreachable;
    this.peerFaults = deps.peerFaults;
    this.findings = deps.findings;
    this.keptData = deps.keptData;
    this.hasLearnerRole = deps.hasLearnerRole;
    this.slowSyncMs = deps.slowSyncMs;
    this.isUnattended = deps.isUnattended;
  }

  get secrets(): readonly Uint8Array[] {
    return secretsIn(this.config.clusterSecret);
  }

  get requiresAuthentication(): boolean {
    return this.config.clusterSecret !== null || this.state.mvcc.auth.enabled;
  }

  get isLearner(): boolean {
    return isLearner(this.state.confState, this.id);
  }

  /** A learner that serves all reads and watches. */
  get isReader(): boolean {
    return this.isLearner && this.state.members.get(this.id)?.reader === true;
  }

  /** The state is empty, and the log does not go back far enough to rebuild it. */
  get isStateLost(): boolean {
    return this.state.applied.index === 0 && this.node.status().stateLost;
  }

  /** A new member's state is empty, or is a past one that the log rebuilds, until it has applied its own addition. */
  get lacksData(): boolean {
    return !isMember(this.state.confState, this.id) && !hasLeft(this.id, this.state) && !this.isStateLost;
  }

  /** The keys of this member differ from those of a majority of the voters. */
  get isOutvoted(): boolean {
    return this.state.isOutvoted;
  }

  /** The state has corruption that is not repaired, is outvoted, or is lost. */
  get isCorrupt(): boolean {
    return this.isStateLost || this.isOutvoted || this.state.integrity.status().corruption !== null;
  }

  /** `revision` is that of the answer; by default the current one. */
  header(revision: number = this.state.mvcc.revision): ResponseHeader {
    return { clusterId: this.clusterId, memberId: this.id, revision, raftTerm: this.node.term };
  }

  /** True if every member applies this command, also after a downgrade to its previous release. */
  supports(command: Pick<Command, 'since'>): boolean {
    const { since = 1 } = command;
    if (since === 1) return true;
    // The raise is what brings the cluster to a version, so it asks what the members support instead.
    return since <= (command === commands.raiseVersion ? commonVersion(this.state.members.list()) : this.state.version);
  }

  /** True if there is capacity for this many more bytes, and no alarm is active. */
  hasSpace(bytes: number): boolean {
    const { mvcc } = this.state;
    if (this.diskFull() || mvcc.alarms.active(StateAlarm.noSpace)) return false;
    return mvcc.stats().bytes + bytes <= this.config.quotaBackendBytes && this.memory.hasRoom();
  }

  /** Throws if there is no capacity for this many more bytes; the alarm is raised then, if there is an operator. */
  async demandSpace(bytes: number): Promise<void> {
    if (this.hasSpace(bytes)) return;
    // A full disk affects only this member and clears once space is freed, so it raises no alarm in the cluster.
    if (this.diskFull()) throw RpcError.from(etcdErrors.noSpace);
    if (!this.isUnattended && !this.state.mvcc.alarms.active(StateAlarm.noSpace)) await this.#raiseNoSpace();
    throw RpcError.from(etcdErrors.noSpace);
  }

  /** If raising the alarm fails, the next write that needs space tries again. */
  #raiseNoSpace(): Promise<unknown> {
    this.#raising ??= this.raiseAlarm(AlarmType.NOSPACE)
      .catch((error: unknown) => this.logger.warn({ err: error }, 'could not raise the alarm about the quota'))
      .finally(() => {
        this.#raising = null;
      });
    return this.#raising;
  }

  /** Raises an alarm through the log. `memberId` defaults to this member. */
  async raiseAlarm(alarm: AlarmType, memberId: number = this.id): Promise<void> {
    await (alarm === AlarmType.NOSPACE && this.supports(commands.raiseSpaceAlarm)
      ? this.propose(commands.raiseSpaceAlarm, { memberId })
      : this.propose(commands.raiseAlarm, { action: AlarmAction.ACTIVATE, memberId, alarm }));
  }

  /**
   * Replicates a command. Resolves with its result once it is applied here; throws RpcError if it is newer than the
   * cluster, if there is no capacity for it, or if Raft fails. `raw` are the request's bytes as the client sent them,
   * null if they are not the same request. `limited` limits the memory of the result.
   */
  propose<Request extends object, Result extends object>(
    command: Command<Request, Result>,
    request: Request,
    call: ProposalCall = NO_CALL,
    raw: Uint8Array | null = null,
    limited?: LimitedRequest,
  ): Promise<Result | Refusal> {
    if (!this.supports(command)) return Promise.reject(this.#tooNew(command));
    const refusal = this.memory.refusal(command, request);
    if (refusal !== null) return Promise.reject(refusal);
    const bytes = bytesNeeded(command, request);
    if (bytes === 0 || this.hasSpace(bytes)) return this.#replicate(command, request, call, raw, limited);
    return this.demandSpace(bytes).then(() => this.#replicate(command, request, call, raw, limited));
  }

  changeTable<Name extends TableCommandName>(
    name: Name,
    request: TableRequest<Name>,
    limit?: TimeLimit,
  ): Promise<TableOutcome> {
    // The cast is sound: each of these commands takes the request of the same name.
    return this.propose(commands[name] as Command<object, TableOutcome>, request, limit);
  }

  publishedCode(): PublishedCode {
    return { api: ETCD_API_VERSION, release: SERVER_VERSION };
  }

  convertError(error: unknown): RpcError {
    const isUnknown = error instanceof ClusterError && error.code === 'unknown-member';
    return isUnknown ? RpcError.from(etcdErrors.memberNotFound) : fromRaft(error);
  }

  #tooNew({ since }: Pick<Command, 'since'>): RpcError {
    const text = `understudy: this needs cluster version ${since}, and the cluster has ${this.state.version}; "ctl cluster status" says when it is raised`;
    return new RpcError(StatusCode.FAILED_PRECONDITION, text, { outcome: 'not-applied' });
  }

  async #replicate<Request extends object, Result extends object>(
    command: Command<Request, Result>,
    request: Request,
    { identity, timeoutMs, leaderTerm }: ProposalCall,
    raw: Uint8Array | null,
    limited: LimitedRequest | undefined,
  ): Promise<Result | Refusal> {
    const caller = command.permission === null ? undefined : identity;
    const data = raw ?? command.codec.encode(request);
    // An entry ends with its request.
    const prefix = encodeEntry(command, NO_BYTES, caller);
    const local = limited ?? (command.reusesRequest === true ? request : undefined);
    const options = { timeoutMs, leaderTerm, prefix, local };
    const { operations } = this.metrics;
    const beganMs = performance.now();
    try {
      const result = (await this.node.propose(data, options)) as Result | Refusal;
      operations.proposed(command, result, beganMs);
      return result;
    } catch (error) {
      operations.proposed(command, null, beganMs);
      this.metrics.proposalsFailed.inc();
      throw fromRaft(error);
    }
  }

  /** After it, the local state contains everything that was acknowledged before the call. */
  async readBarrier(call: Call): Promise<void> {
    const { counts } = this.metrics;
    const began = performance.now();
    try {
      await this.node.readBarrier({ timeoutMs: call.timeoutMs });
    } catch (error) {
      counts.failedReadIndexes += 1;
      throw fromRaft(error);
    } finally {
      if (performance.now() - began >= SLOW_READ_INDEX_MS) counts.slowReadIndexes += 1;
    }
  }
}
