/** What an `Autopilot` needs of a Raft node. `RaftNode` of `@understudy/raft-node` fits as it is. */
import type { ReplicationState, SnapshotProgress } from '../view/cluster-view.js';

/** The types of a change, by the numbers of etcd-io/raft. */
export const CHANGE = { addVoter: 0, remove: 1, addLearner: 3 } as const;

export interface MemberChange {
  readonly type: (typeof CHANGE)[keyof typeof CHANGE];
  readonly nodeId: number;
}

/** The leader's view of one member. */
export interface MemberProgress {
  readonly id: number;
  readonly match: number;
  readonly state: ReplicationState;
  readonly snapshot: SnapshotProgress | null;
  /** The time since its last answer; null if there was none. */
  readonly answeredMs: number | null;
  /** The highest round of `rollCall` that it has answered. */
  readonly answeredRound: number;
  /** It has lost entries, and counts in no quorum. */
  readonly recovering: boolean;
  /** 0 unless it has reported that it cannot work. */
  readonly fault: number;
}

export interface LeaderStatus {
  readonly term: number;
  readonly lastIndex: number;
  readonly committedInTerm: boolean;
  /** The member to which leadership is being transferred; 0 for none. */
  readonly transferee: number;
  readonly confIndex: number;
  readonly confState: Readonly<Record<'voters' | 'learners' | 'votersOutgoing', readonly number[]>>;
  /** All members, with the leader. */
  readonly peers: readonly MemberProgress[];
}

export interface AutopilotNode {
  readonly id: number;
  readonly isLeader: boolean;
  readonly electionTimeoutMs: number;
  status(): LeaderStatus;
  /** The other machines. One that is not in the configuration is a standby. */
  peerAddresses(): readonly {
    readonly id: number;
    readonly urls: readonly string[];
    readonly connected: boolean;
    /** It has shut down cleanly, and has not connected since. Missing if the transport cannot tell. */
    readonly hasStopped?: boolean;
  }[];
  /** Sends a heartbeat to all members, and returns its round. */
  rollCall(): number;
  /** The transition 0 is a joint change that ends by itself, if a simple one is not enough. */
  changeMembership(change: { transition: 0; changes: readonly MemberChange[]; context: Uint8Array }): Promise<unknown>;
  transferLeadership(to: number): Promise<unknown>;
}

export interface AutopilotDeps {
  readonly node: AutopilotNode;
  /** `info` gets each change, and `warn` each alarm and each change that has failed. `console` fits. */
  readonly logger: Readonly<Record<'info' | 'warn', (text: string) => void>>;
}
