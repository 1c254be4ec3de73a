/** The handle of a running replica. Every method that waits rejects with ClusterError. */
import type { PolicySettings } from '@understudy/membership';
import type { ReplicaState } from '../state/contracts.js';
import type { Commands } from '../state/typed/defined-state.js';
import type { QueryResult, ReadonlyState } from './query-result.js';

export interface CallOptions {
  /** Default: 5 seconds and two election timeouts. Until then, a call waits for a leader. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface ProposeOptions extends CallOptions {
  /**
   * Names the command, in up to 128 characters. The call is then retried through failovers, for four default timeouts. If
   * one of your last 50,000 ids is repeated, on any machine, the call returns the first result and applies nothing.
   */
  readonly id?: string;
  /** In the work of `whileLeader`, lets the command take effect even after the leadership has ended. */
  readonly unguarded?: boolean;
}

export interface ReadOptions extends CallOptions {
  /** Reads this member's state without asking the leader. That works without a quorum, and may be stale. */
  readonly local?: boolean;
}

export interface ReadyOptions extends CallOptions {
  /** Also waits until this member's state has been compared, and the leader has confirmed that any one machine may stop. */
  readonly forRollout?: boolean;
}

/** The work of `whileLeader`. `Propose` is the type of the replica's `propose`. */
export type LeaderWork<Propose = unknown> = (leadership: {
  /** Aborted when this machine learns that it no longer leads. */
  readonly signal: AbortSignal;
  /** Higher for each later leader. Pass it to other systems as a fencing number: a paused leader learns of its successor late. */
  readonly term: number;
  /** The replica's `propose`, guarded by this leadership wherever it is called, such as in a listener of a shared emitter. */
  readonly propose: Propose;
}) => unknown;

export interface ReplicaPolicy extends PolicySettings {
  /**
   * Keeps up to `maxLearners` spare machines as learners, so that they can read. A standby is then not ready, and its
   * reads wait. Default: false.
   */
  readonly spareLearners?: boolean;
}

/** A voter has the log and votes; a learner has the log; a standby has neither, and forwards proposals. */
export type Role = 'voter' | 'learner' | 'standby';

/** A machine, as the leader sees it. */
export interface MachineInfo {
  readonly url: string;
  /** Empty until the machine has started. */
  readonly name: string;
  readonly zone: string;
  readonly role: Role;
  readonly isLeader: boolean;
  readonly isReachable: boolean;
}

/** The leader's plan, in sentences for people. */
export interface Explanation {
  /** How many more voters may fail before writes stop. */
  readonly failureTolerance: number;
  /** The state of the cluster, what the leader will do next, and what it waits for. */
  readonly plan: readonly string[];
  /** What this leader has done, the oldest first. */
  readonly decisions: readonly string[];
}

/** What a machine knows of itself, without asking another. */
export interface ReplicaStatus {
  /** Null while it waits to bootstrap, between two roles, and after the end. */
  readonly role: Role | null;
  /** A leader that is cut off notices that only after an election timeout: do not use this as a lock. */
  readonly isLeader: boolean;
  /** Why it is not ready; null if it is. */
  readonly waitsFor: string | null;
  /** The last entry of its log; null unless it is a member. Recover the survivor with the highest term, then index. */
  readonly logEnd: { readonly term: number; readonly index: number } | null;
}

/** The result of a comparison in which the members did not agree. */
export interface StateDifference {
  /** The URLs of the members that agree with no majority. */
  readonly members: readonly string[];
  /** Those of them that serve no reads or results, and do not lead. */
  readonly outvoted: readonly string[];
  /** The last index at which they agreed; 0 if no comparison has found them equal. */
  readonly agreedIndex: number;
  /** False for a state without `digest()`, whose equal copies may be serialized differently. */
  readonly isCertain: boolean;
  readonly text: string;
}

/** The numbers are 0 unless the machine is a member. */
export interface DetailedStatus extends ReplicaStatus {
  /** The URL of the leader; null if none is known. */
  readonly leader: string | null;
  readonly term: number;
  readonly appliedIndex: number;
  /** The entries that this member knows to be committed, and has not applied. */
  readonly lag: number;
  readonly pendingProposals: number;
  /** How long the last save of the state took; null before the first. */
  readonly lastSaveMs: number | null;
  /** The version of the app's rules in force. */
  readonly version: number;
  /** The version of this package's own formats and messages. Once it has risen, the package cannot be downgraded. */
  readonly clusterVersion: number;
  readonly difference: StateDifference | null;
  /** Sentences on values that a restart would change, slow saves, and what is not compared. Absent if there are none. */
  readonly warnings?: readonly string[];
}

/** An operator's commands. They work on every machine, and the leader refuses those that would endanger the quorum. */
export interface Members {
  /** Voters, learners and standbys, sorted by URL. */
  list(options?: CallOptions): Promise<MachineInfo[]>;
  /** Makes the machine at `url` a learner, until `promote`. It may be a standby already, or start later. */
  addLearner(url: string, options?: CallOptions): Promise<void>;
  /** Waits until the learner has caught up, and makes it a voter. */
  promote(url: string, options?: CallOptions): Promise<void>;
  /** Removes a member. If it runs, it becomes a standby that only `addLearner` makes a member again. */
  remove(url: string, options?: CallOptions): Promise<void>;
}

/** The basic calls. `startReplica` resolves with a `RunningReplica` or a `TypedReplica`, which have more. */
export interface Replica<State extends ReplicaState = ReplicaState> extends AsyncDisposable {
  readonly url: string;
  readonly members: Members;
  /** Resolves after `stop` or `leave`. Rejects if the replica fails; unless that is handled, Node then exits. */
  readonly ended: Promise<void>;
  status(): ReplicaStatus;
  /** Resolves when this machine is part of a cluster that has a leader. Its default timeout is the longest, eleven days. */
  ready(options?: CallOptions): Promise<void>;
  /** Replicates a command of up to 2 MiB, and resolves with what `apply` returned for it. It is applied at most once. */
  propose(command: Uint8Array, options?: CallOptions): Promise<ReturnType<State['apply']>>;
  /**
   * A linearizable read: calls `query` when the state has everything that was acknowledged before. `query` must not
   * change the state, and must not use it after an `await`. On a standby, this rejects with the code `standby`.
   */
  read<Value>(query: (state: State) => Value, options?: CallOptions): Promise<Value>;
  explain(options?: CallOptions): Promise<Explanation>;
  /** Changes these settings for the whole cluster, and keeps the others. */
  setPolicy(settings: ReplicaPolicy, options?: CallOptions): Promise<void>;
  /**
   * Hands this machine's vote to another, leaves the cluster, and stops. The default timeout is a minute. Rejects with
   * `refused` if the quorum needs this voter and nobody can take its place. Aborting the call withdraws the request.
   */
  leave(options?: CallOptions): Promise<void>;
  /** Hands over leadership, and closes everything. The machine stays a member. Never rejects. */
  stop(): Promise<void>;
}

/** The calls that both kinds of state have in common. */
export interface ReplicaCalls extends Omit<Replica, 'propose' | 'read' | 'status' | 'ready'> {
  status(): DetailedStatus;
  ready(options?: ReadyOptions): Promise<void>;
  /** Takes the arguments that the state requires: see `RunningReplica` and `TypedReplica`. */
  propose(...command: never): Promise<unknown>;
  /**
   * Runs `work` each time that this machine becomes the leader. Its proposals, and those of the timers and callbacks that it
   * starts, take effect only while that leadership stands; later ones reject with `not-leader`. Resolves when the replica
   * has ended or the signal is aborted, and the work has returned. Rejects if the work throws while this machine leads.
   */
  whileLeader(work: LeaderWork<this['propose']>, options?: Pick<CallOptions, 'signal'>): Promise<void>;
  /**
   * Writes everything that was acknowledged before to a file for the option `restoreFrom`, atomically and durably. It is
   * refused where `read` is. The default timeout covers only the wait for a leader.
   */
  backup(file: string, options?: CallOptions): Promise<void>;
}

export interface RunningReplica<State extends ReplicaState = ReplicaState> extends ReplicaCalls {
  /** As in `Replica`. The value is not copied: an object of the state stays live, and must not be changed. */
  read<Value>(query: (state: State) => Value, options?: ReadOptions): Promise<Value>;
  /**
   * Yields a copy of the query's value, now and whenever it has changed. A slow consumer gets only the latest one. It ends
   * with the replica or the signal, and throws what `read` would.
   */
  watch<Value>(query: (state: State) => Value, options?: Pick<CallOptions, 'signal'>): AsyncGenerator<Value, void>;
  /** As in `Replica`. The result is a copy. */
  propose(command: Uint8Array, options?: ProposeOptions): Promise<ReturnType<State['apply']>>;
}

/** A replica of a state from `defineState`. */
export interface TypedReplica<Data, Functions extends Commands<Data>> extends ReplicaCalls {
  /** As in `Replica`. Resolves with a copy of the query's value, so select only what you need. */
  read<Value>(query: (state: ReadonlyState<Data>) => Value, options?: ReadOptions): Promise<QueryResult<Value>>;
  /** As in `RunningReplica`. */
  watch<Value>(
    query: (state: ReadonlyState<Data>) => Value,
    options?: Pick<CallOptions, 'signal'>,
  ): AsyncGenerator<QueryResult<Value>, void>;
  /**
   * Runs the named function on every member, and resolves with a copy of its result. If the function throws, this rejects
   * with the code `refused`. Without an `id`, the call gets an automatic one, so it is always retried and applied once.
   */
  propose<Name extends keyof Functions & string>(
    name: Name,
    ...rest: undefined extends Parameters<Functions[Name]>[1]
      ? [input?: Parameters<Functions[Name]>[1], options?: ProposeOptions]
      : [input: Parameters<Functions[Name]>[1], options?: ProposeOptions]
  ): Promise<ReturnType<Functions[Name]>>;
}
