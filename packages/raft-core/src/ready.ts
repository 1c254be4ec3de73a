/**
 * What the host must do next. In asynchronous mode (`asyncStorageWrites`), the storage work of a Ready is in its
 * StorageAppend and StorageApply messages, and the host delivers their `responses` when the work is done. In
 * synchronous mode the host does the work and calls `advance()`.
 */
import type { Entry } from './entry.js';
import type { HardState } from './hard-state.js';
import type { Message } from './message.js';
import type { Snapshot } from './snapshot.js';

export const StateType = { Follower: 0, Candidate: 1, Leader: 2, PreCandidate: 3 } as const;
export type StateType = (typeof StateType)[keyof typeof StateType];

export interface SoftState {
  /** The leader's id; 0 if none is known. */
  readonly lead: number;
  readonly state: StateType;
}

export interface ReadState {
  /** The read may be answered from a state that is applied at least to this index. */
  readonly index: number;
  /** The number that was given to `readIndex`. */
  readonly context: number;
}

export interface Ready {
  /** The leader and this member's role; null if unchanged since the last Ready. */
  readonly softState: SoftState | null;
  /** Term, vote and commit index; null if unchanged. In synchronous mode, store them before sending `messages`. */
  readonly hardState: HardState | null;
  readonly readStates: readonly ReadState[];
  /** Entries to append to the log. In synchronous mode, they must be durable before `messages` are sent. */
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | null;
  /** Entries to apply. With `asyncStorageWrites` they are already durable here; otherwise write `entries` first. */
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
  /**
   * Whether there are new entries, or the term or vote has changed. For traces in the notation of etcd-io/raft. It
   * ignores snapshots, so it does not tell the host when to sync.
   */
  readonly mustSync: boolean;
}
