/** The handle of a running replica. Every method that waits rejects with ClusterError. */
import type { PolicySettings } from '@understudy/membership';
import type { ReplicaState } from '../state/contracts.js';

export interface CallOptions {
  /** Default: 5 seconds and two election timeouts. Until then, a call waits for a leader. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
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
  setPolicy(settings: PolicySettings, options?: CallOptions): Promise<void>;
  /** Hands this machine's vote to another, leaves the cluster, and stops. The default timeout is a minute. */
  leave(options?: CallOptions): Promise<void>;
  /** Hands over leadership, and closes everything. The machine stays a member. Never rejects. */
  stop(): Promise<void>;
}
